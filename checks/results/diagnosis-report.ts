/** The public report of `diagnose`, which says why a check has not finished. */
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
import { CounterexampleSchema } from "./trace.ts";

const growingFields = {
  /**
   * What grows: a field of a node or of the history, the versions of a store, the number of
   * messages in flight (`channel`), or a field of a message (`payload`).
   */
  kind: S.Literal("counter", "list", "set", "map", "text", "version", "channel", "payload"),
  /** A field such as `bank.calls` or `history.log`, a message's tag, or a field of a message. */
  name: S.String,
  /** Its value or size before the first iteration of the cycle. A field of a map's values is summed. */
  from: NonNegative,
  /** Its value or size after the last iteration that was run. */
  to: NonNegative,
  /** Present if it is a copy of a store's version, such as a node's field of `StoreVersion`. */
  holdsVersion: optional(S.Literal(true), "It is a field that holds a copy of a store's version."),
};
/** A quantity that a cycle of steps increases. */
export interface GrowingPart extends Decoded<typeof growingFields> {}

const growthFields = {
  /**
   * How sure it is that the growth never ends:
   * - `unbounded`: an iteration changes nothing but to add messages, so it can be repeated forever;
   * - `likely`: no end was found, but rules are opaque, and one may stop the cycle later;
   * - `large`: the growth ends, but only after many iterations.
   */
  evidence: described(
    S.Literal("unbounded", "likely", "large"),
    "unbounded: certainly infinite; likely: no end was found; large: it ends after many turns.",
  ),
  parts: S.Array(struct<GrowingPart>(growingFields)),
  /** How often the interpreter has repeated the cycle. */
  turns: count,
  /** If the evidence is `large`, about how many iterations are possible; otherwise null. */
  endsAfter: described(S.NullOr(NonNegative), "For large: about how many turns are possible."),
  /** A run from an initial state, which ends with one iteration of the cycle. */
  run: CounterexampleSchema,
  /** The number of steps of `run` before the cycle. */
  cycleStart: described(count, "The number of steps of the run before the cycle."),
  /** The field of the scenario that bounds the growth; null if only a rule can bound it. */
  boundedBy: S.NullOr(S.Literal("limits", "faults", "caps", "within")),
};
/** A cycle of steps that can be repeated, and reaches a new state with each iteration. */
export interface Growth extends Decoded<typeof growthFields> {}

const errorAheadFields = {
  /** The rule that fails, such as `server.Timeout`. */
  rule: S.String,
  /** The field that leaves its schema, if that is the error. */
  field: Text,
  message: S.String,
  /** The length of the run after which the rule fails. It need not be the shortest. */
  steps: count,
};
/** An error of the model beyond the states that were searched, such as a counter that overflows. */
export interface ErrorAhead extends Decoded<typeof errorAheadFields> {}

const trialFields = {
  /** Lines to put into the scenario. Each replaces the field of its name, if there is one. */
  lines: described(Texts, "Lines of the scenario; each replaces the field of its name."),
  /** The names that `lines` need to import from `strategos/model`; absent if none. */
  imports: optional(Texts, "The names that the lines need to import from strategos/model."),
  /** The parameters that differ from those of the unfinished check. */
  parameters: recordOf(Finite),
  /** The verdict of a check with these changes; null if no such check has finished. */
  verdict: described(
    S.NullOr(S.Literal("holds-within-bounds", "violated", "vacuous")),
    "The verdict of a trial search with these changes; null if none has finished.",
  ),
  /** The property that the trial violates, if any. */
  property: Text,
  /** The states of the trial. Without a verdict, it is an estimate, or null if there is none. */
  states: described(S.NullOr(NonNegative), "Without a verdict, an estimate or null."),
};
/** A smaller variant of the scenario, and what is known about its check. */
export interface SmallerScenario extends Decoded<typeof trialFields> {}
const Smaller = S.NullOr(struct<SmallerScenario>(trialFields, "SmallerScenario"));

const costFields = {
  /** The place in the scenario, such as `parameters.nodes`, `faults.drop` or `limits.Retry`. */
  name: S.String,
  /** The value in the unfinished check. */
  value: count,
  /** The two values that were compared last. */
  from: count,
  to: count,
  /** By how much the step from `from` to `to` has multiplied the states. */
  factor: NonNegative,
  /** Whether the larger trial did not finish, so that the real factor is greater. */
  isLowerBound: S.Boolean,
  /** An estimate of the factor between the smallest value and `value`. Costs are sorted by it. */
  estimatedTotal: NonNegative,
};
/** How much one number of the scenario multiplies the states, as measured by trial searches. */
export interface Cost extends Decoded<typeof costFields> {}

const diagnosisFields = {
  /**
   * The cycles that make the search infinite or large. Each remains if those before it are bounded.
   * An empty list does not prove that the search is finite.
   */
  growth: S.Array(struct<Growth>(growthFields)),
  /** An error that a run has met. The complete search would end with it, or with a violation. */
  errorAhead: S.NullOr(struct<ErrorAhead>(errorAheadFields)),
  /** The scenario with a bound on each growth; null if there is nothing that it can bound. */
  bounded: Smaller,
  /** The numbers of the scenario that were measured, the most expensive first. */
  costs: S.Array(struct<Cost>(costFields)),
  /** The largest scenario that a trial has finished within the limits of the check. */
  largest: Smaller,
  /** A still larger scenario that should finish by the measured factors, but was not tried. */
  estimated: Smaller,
  /** A smaller scenario in which a trial has found a violation. */
  violation: Smaller,
  /**
   * Whether time, memory or an error ended the diagnosis early. Its findings then depend on the
   * machine.
   */
  isCutShort: S.Boolean,
};
/**
 * Why a check has not finished, and which smaller scenario would.
 * @category Checking a model
 */
export interface Diagnosis extends Decoded<typeof diagnosisFields> {}
export const DiagnosisSchema = struct<Diagnosis>(diagnosisFields, "Diagnosis");
