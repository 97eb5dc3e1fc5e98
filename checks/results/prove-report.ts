/** The public options and reports of `prove`, and of `bounds --for-all`. */
import { Schema as S } from "../../models/language/schema.ts";
import {
  count,
  type Decoded,
  described,
  Finite,
  NonNegative,
  optional,
  recordOf,
  struct,
  Text,
  Texts,
} from "./fields.ts";
import type { CheckOptions } from "./check-options.ts";
import { type CheckReport, reportFields, subjectFields } from "./report.ts";
import { roundingFields } from "./rounding-report.ts";

/** Selects the variant of a model that is to be proved for all numbers of nodes and faults. */
export interface FamilyOptions extends Pick<
  CheckOptions,
  "scenario" | "bug" | "parameters" | "properties"
> {
  /** Formulas in n and t that override the model's vote thresholds of the same names. */
  readonly thresholds?: Readonly<Record<string, string>>;
  /**
   * For `prove` only: reads n, t, f and the thresholds as amounts of stake, and proves invariants for
   * every way of dividing n whole units among validators.
   */
  readonly stake?: boolean;
}

/**
 * The options of `prove` and `resilience`: what to prove, under which condition, and for how long
 * to try.
 * @category Fault tolerance and proofs
 */
export interface ProveOptions extends FamilyOptions, Pick<CheckOptions, "signal" | "timeout"> {
  /**
   * A condition to assume, such as `n > 3t`, on the numbers of nodes (n), tolerated faults (t) and
   * actual faults (f). For `prove` it replaces the model's `resilience`.
   */
  readonly assume?: string;
  /** For `prove` only: proves the given number of rounds, and does not try any number of rounds. */
  readonly bounded?: boolean;
  /** Called when a stage of the proof begins, with a text such as "extracting the automaton". */
  readonly onStage?: (stage: string) => void;
}

const sizeFields = {
  /** The number of nodes. */
  n: described(count, "The number of nodes."),
  /** The number of faults for which the thresholds are set. */
  t: described(count, "The number of faults for which the thresholds are set."),
  /** The number of traitors, or the most nodes that crash. */
  f: described(count, "The number of traitors, or the most nodes that crash."),
  /** The most loyal nodes that crash. Only a scenario with both traitors and crashes has it. */
  c: optional(count, "The most loyal nodes that crash, if there are both traitors and crashes."),
};
/**
 * The size of a system: `n` nodes that are configured to tolerate `t` faults, of which `f` fail.
 * @category Fault tolerance and proofs
 */
export interface FaultSize extends Decoded<typeof sizeFields> {}
const Size = struct<FaultSize>(sizeFields, "Size");

const Check = struct<CheckReport>(reportFields, "Check");

const AllRounds = S.Union(
  S.Struct({
    status: S.Literal("proved"),
    lemmas: Texts,
    fixed: optional(
      S.Record({ key: S.String, value: Finite }),
      "The other parameters that limit rounds or integer fields. The proof covers only these values.",
    ),
  }),
  S.Struct({
    status: S.Literal("unsupported", "failed", "stopped", "internal-error"),
    reason: S.String,
  }),
  S.Struct({
    status: S.Literal("violated"),
    reason: described(S.String, "Why the induction has failed."),
    parameter: described(S.String, "The parameter that bounds the rounds."),
    rounds: described(count, "Its value in a violating run, which the rules have replayed."),
    size: Size,
    violation: described(Check, "That run, as a report of check."),
  }),
);
/** The result of extending the proof of an invariant to any number of rounds. */
export type AllRoundsProof = typeof AllRounds.Type;

const propertyProofFields = {
  name: S.String,
  kind: S.String,
  /**
   * The result for the property. A reachability goal (`sometimes`) is `met` or `not-met`, and any
   * other property is `proved` or `violated`.
   */
  status: S.Literal("proved", "violated", "met", "not-met", "unknown"),
  /**
   * The system sizes (n, t, f) that demonstrate the status: the smallest size that violates the
   * property, the sizes at which a reachability goal is met, or a size at which it cannot be met.
   */
  sizes: described(
    S.Array(Size),
    "The least size that violates it, or the sizes of its witnesses.",
  ),
  /**
   * Why the status is `unknown`, or why the reported size of a violation may not be the smallest.
   */
  reason: Text,
  notReplayed: optional(S.String, "Why the rules have not confirmed the solver's violation."),
  /** If the status is `unknown`: a size at which the solver could not exclude a violation. */
  suspected: optional(
    S.Struct({ size: Size, parameters: subjectFields.parameters }),
    "A size at which a violation was neither excluded nor found, with the model's parameters there.",
  ),
  allRounds: optional(
    AllRounds,
    "Whether an invariant that is proved for the given rounds holds in any number of rounds.",
  ),
};
/** The result of `prove` for one property. */
export interface PropertyProof extends Decoded<typeof propertyProofFields> {}

const crossCheckFields = {
  size: Size,
  states: count,
  /** Whether the explicit-state search was exhaustive; false if it reached its state limit. */
  complete: S.Boolean,
};
/** An explicit-state search at one system size, which was run to confirm the solver's results. */
export interface CrossCheck extends Decoded<typeof crossCheckFields> {}

const sampledFields = {
  property: described(Text, "The property that rests on it; null if all do."),
  /**
   * The name of the model's function, such as `replica.Vote`, `initial.replica` or
   * `property agreement`.
   */
  part: S.String,
  place: described(Text, "The file and line that a proof cannot follow; null if unknown."),
  reason: described(S.String, "What that line does, and the supported form."),
};
/**
 * A function of the model that the prover cannot analyse for all system sizes, and has therefore
 * only tested at a few sizes.
 */
export interface Sampled extends Decoded<typeof sampledFields> {}

/**
 * The report field that lists the functions of the model that were only tested at a few system
 * sizes. A pass that depends on such a function is not a proof.
 */
export const SampledParts = optional(
  S.Array(struct<Sampled>(sampledFields, "Sampled")),
  "The functions that were only compared at sample sizes. A pass that rests on one is no proof. " +
    "Absent if there are none.",
);

const familyFields = {
  ...subjectFields,
  /** The values of the model's parameters that stay fixed while n, t and f vary. */
  parameters: subjectFields.parameters,
  faults: S.Literal("byzantine", "crash", "crash-mid-step", "none"),
  network: optional(
    S.String,
    'The scenario\'s network, or "any" if what is proved also holds when messages are lost, ' +
      "repeated or reordered, and when nodes stop. Absent for synchronous rounds.",
  ),
  scenarioFaults: optional(
    Texts,
    "The scenario's faults, if it has more than those that f counts.",
  ),
  rounds: optional(recordOf(Finite), "The rounds that the verdict covers, such as { views: 4 }."),
  values: optional(count, "The number of values between which nodes choose in those rounds."),
  anyLeaders: optional(S.Literal(true), "What is proved holds whichever node leads each round."),
  searchedSizes: optional(
    S.Array(Size),
    "The sizes that a search has settled, with the scenario's network and with leaders in rotation.",
  ),
  unreachedRounds: optional(
    recordOf(S.Array(Finite)),
    "The rounds that no run reaches at any size, such as { views: [2, 3] }. There may be more.",
  ),
  unexercised: reportFields.unexercised,
  warnings: optional(
    Texts,
    "Probable errors in the model, which a search at a small size has found.",
  ),
  /** The entries of `warnings` as data. Absent if there are none. */
  warned: reportFields.warned,
  /** The caveats that keep the verdict from passing. A report with this field is no pass. */
  refused: reportFields.refused,
  leftOut: optional(
    Texts,
    "The properties that the model's proof leaves out, which are not proved.",
  ),
  /** True if sizes and thresholds are amounts of stake, in any distribution; otherwise absent. */
  stake: optional(
    S.Boolean,
    "True if sizes and thresholds are amounts of stake, in any distribution.",
  ),
  /** How up to c loyal nodes crash. Only a scenario with both traitors and crashes has it. */
  crashes: optional(
    S.Literal("crash", "crash-mid-step"),
    "How up to c loyal nodes crash, if there are both traitors and crashes.",
  ),
  /** The constraints on n, t and f that every valid instance of the model satisfies. */
  domain: Texts,
  thresholds: recordOf(S.String),
  /** The size of the threshold automaton; null if a limit stopped its extraction. */
  automaton: S.NullOr(S.Struct({ locations: count, moves: count, synchronous: S.Boolean })),
  /** Assumptions that were tested but not proved. Each completes the phrase "assuming that". */
  assumptions: described(Texts, 'Tested, but not proved; each completes "assuming that".'),
  assumed: reportFields.assumed,
  sampled: SampledParts,
  crossChecks: S.Array(struct<CrossCheck>(crossCheckFields, "CrossCheck")),
  queries: count,
  seconds: NonNegative,
  stopped: S.NullOr(S.Literal("time", "interrupt")),
  ...roundingFields,
};
/**
 * The fields common to the reports of `prove` and `bounds --for-all`, which both cover all sizes of
 * a model.
 */
export interface FamilyReport extends Decoded<typeof familyFields> {}

const Vacuity = optional(Texts, "The properties that no run triggers or evaluates, one line each.");

export const proveReportFields = {
  ...familyFields,
  /**
   * The condition on n, t and f under which the properties were checked, such as `n > 3t`; null if
   * there is none. It includes those constraints on the model's valid sizes (the field `domain`)
   * that restrict it further.
   */
  condition: Text,
  /** The overall result. Only `proved` is a pass. */
  verdict: S.Literal("proved", "violated", "vacuous", "unknown"),
  vacuity: Vacuity,
  /** The result of the proof for each property. */
  properties: S.Array(struct<PropertyProof>(propertyProofFields, "PropertyProof")),
  /** The violation at the smallest failing system size, as a report of `check`; null if none. */
  violation: described(S.NullOr(Check), "The violation at the least size, as a report of check."),
  violationWithFaults: optional(
    Size,
    "If that size has t = 0: the least size with t >= 1 found to violate the same property.",
  ),
};
/**
 * The result of `prove`: for each property, whether it holds for all numbers of nodes and faults.
 * @category Fault tolerance and proofs
 */
export interface ProveReport extends FamilyReport, Decoded<typeof proveReportFields> {}

const resilienceFields = {
  name: S.String,
  /**
   * How the property depends on the number of nodes:
   * - `always`: it holds at every size;
   * - `bounded`: it holds under `condition`;
   * - `unbounded`: it fails however many nodes there are.
   */
  status: S.Literal("always", "bounded", "unbounded", "unknown"),
  condition: Text,
  /**
   * The sizes at which the property is shown to fail, such as `n = 3t for every t >= 1`, which
   * proves the bound `n > 3t` tight.
   */
  fails: Text,
  /**
   * A system size at which the property is violated. The violation was confirmed by a replay on the
   * model, unless `reason` says otherwise.
   */
  example: optional(Size),
  /** Why the status is `unknown`, or a bound is not shown to be tight. */
  reason: Text,
};
/** The weakest resilience condition, such as `n > 3t`, under which one property holds. */
export interface PropertyResilience extends Decoded<typeof resilienceFields> {}
const Resilience = struct<PropertyResilience>(resilienceFields, "PropertyResilience");

export const resilienceReportFields = {
  ...familyFields,
  /**
   * A condition on n, t and f that was assumed throughout, because the user gave it or the model is
   * only valid under it; null if there is none.
   */
  given: Text,
  /** The overall result. Only `proved` is a pass. */
  verdict: S.Literal("proved", "violated", "vacuous", "unknown"),
  /** The condition under which all properties hold; null if they need none, or none is known. */
  condition: Text,
  /**
   * Whether `condition` is tight: for every t, some property fails at the largest n that the
   * condition excludes.
   */
  tight: S.Boolean,
  safetyOnly: optional(
    S.Literal(true),
    "Progress was not examined, and may need more nodes than condition asks for.",
  ),
  vacuity: Vacuity,
  /**
   * The resilience condition that the model declares, and whether it implies the derived
   * `condition`. Null if the model declares none.
   */
  declared: S.NullOr(
    S.Struct({
      condition: S.String,
      suffices: S.NullOr(S.Boolean),
      failures: optional(
        S.Array(S.Struct({ name: S.String, size: Size })),
        "The least size found to fail and, if that has t = 0, the least with t >= 1.",
      ),
    }),
  ),
  /** How many nodes each property needs. */
  properties: S.Array(Resilience),
  availability: optional(
    Resilience,
    "How many nodes are needed for those that do not fail to form each quorum. It is part of " +
      "condition where liveness is not proved, and does not imply liveness.",
  ),
  violation: optional(Check, "The run at the last of declared.failures, as a report of check."),
  witnesses: S.Array(struct<PropertyProof>(propertyProofFields, "PropertyProof")),
};
/**
 * The result of `resilience` and of `bounds --for-all`: how many nodes each property needs for t
 * faults.
 * @category Fault tolerance and proofs
 */
export interface ResilienceReport extends FamilyReport, Decoded<typeof resilienceReportFields> {}
