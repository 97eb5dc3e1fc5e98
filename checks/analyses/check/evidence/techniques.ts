/**
 * What each *technique* preserves: each method, reduction, and simplification of the semantics. A
 * technique that adds runs cannot be trusted when it finds a run, and a technique that omits runs
 * cannot be trusted when it finds none. A new technique does not compile until it has a row, and a
 * new kind of obligation until each row that tells kinds apart has considered it.
 */
import type { Tables } from "../../../engine/states/tables.ts";
import { isInterruptible } from "../../../model/faults/file-crashes.ts";
import type { Instance } from "../../../model/instance.ts";
import { type Assumption, assume } from "../../../results/assumptions.ts";
import { REDUCTIONS, type Reduction } from "../../../results/constants.ts";
import type { Method } from "../../../results/report.ts";
import type { ObligationKind, RunAnswer } from "./obligations.ts";

export type Technique =
  | Method
  | Reduction
  | "reduce"
  | "obsolete"
  | "versions"
  | "faults"
  | "timeUnit"
  | "timerLimits"
  | "connections"
  | "copies"
  | "roundOrder"
  | "induction"
  | "opaqueRounds"
  | "foldedCertificates"
  | "sampledSizes"
  | "boundedProof";

/**
 * When an answer that was obtained with a technique counts:
 * - `always`: the technique preserves it, or the engine aborts the search as soon as it might not;
 * - `if-confirmed`: after a replay or a verification, which the ledger must be told of;
 * - `never`: the technique cannot give this answer.
 */
type Trust = "always" | "if-confirmed" | "never";

type TrustByAnswer = Readonly<Record<RunAnswer, Trust>>;

const EXACT: TrustByAnswer = { run: "always", "no-run": "always" };
const CONFIRM_RUN: TrustByAnswer = { run: "if-confirmed", "no-run": "always" };
const CONFIRM_NO_RUN: TrustByAnswer = { run: "always", "no-run": "if-confirmed" };
const CONFIRM_BOTH: TrustByAnswer = { run: "if-confirmed", "no-run": "if-confirmed" };
const ONLY_RUN: TrustByAnswer = { run: "always", "no-run": "never" };
const UNSUPPORTED: TrustByAnswer = { run: "never", "no-run": "never" };

/** The kinds of obligation that need evidence. The scenario alone decides the others. */
export type EvidencedKind = Exclude<ObligationKind, "joint-step" | "observed-node" | "loyal-nodes">;

type BoundedKind = Exclude<EvidencedKind, "all-rounds">;

interface TechniqueRules {
  /** A single entry means that the technique treats every kind of obligation in the same way. */
  readonly preserves: TrustByAnswer | Readonly<Record<BoundedKind, TrustByAnswer>>;
  /** Set if `preserves` also applies to `all-rounds`, of which other techniques say nothing. */
  readonly coversAllRounds?: true;
  /** What an answer assumes until it is confirmed. Without this field, such an answer is ignored. */
  readonly unconfirmed?: Assumption;
}

const PREMISE_OF_INDUCTION: TechniqueRules = { preserves: CONFIRM_NO_RUN, coversAllRounds: true };

export const TECHNIQUES: Readonly<Record<Technique, TechniqueRules>> = {
  search: { preserves: EXACT },

  // Composition computes with the declared recursion, which only the catalogue's rules are known to
  // follow. A replay confirms a violation.
  composition: {
    preserves: {
      validity: CONFIRM_BOTH,
      invariant: CONFIRM_BOTH,
      step: CONFIRM_BOTH,
      terminal: CONFIRM_BOTH,
      liveness: CONFIRM_BOTH,
      witness: CONFIRM_BOTH,
      trigger: CONFIRM_BOTH,
      quiescence: CONFIRM_BOTH,
      budget: UNSUPPORTED,
      activity: UNSUPPORTED,
      "refinement-step": UNSUPPORTED,
      truncation: CONFIRM_BOTH,
    },
    unconfirmed: assume("recursion"),
  },

  // An abstraction adds runs. If all of them end, so does every real run, in a quiescent state.
  abstraction: {
    preserves: {
      validity: CONFIRM_RUN,
      invariant: CONFIRM_RUN,
      step: UNSUPPORTED,
      terminal: CONFIRM_RUN,
      liveness: CONFIRM_RUN,
      witness: CONFIRM_RUN,
      trigger: ONLY_RUN,
      quiescence: ONLY_RUN,
      budget: UNSUPPORTED,
      activity: UNSUPPORTED,
      "refinement-step": UNSUPPORTED,
      truncation: CONFIRM_RUN,
    },
  },

  // The runs of this method come from the engine. Its proofs count once the checker accepts them.
  lemmas: {
    preserves: {
      validity: CONFIRM_NO_RUN,
      invariant: CONFIRM_NO_RUN,
      step: CONFIRM_NO_RUN,
      terminal: UNSUPPORTED,
      liveness: UNSUPPORTED,
      witness: CONFIRM_NO_RUN,
      trigger: UNSUPPORTED,
      quiescence: UNSUPPORTED,
      budget: ONLY_RUN,
      activity: ONLY_RUN,
      "refinement-step": UNSUPPORTED,
      truncation: UNSUPPORTED,
    },
  },

  // Random runs say nothing about the runs that they have missed.
  simulation: { preserves: ONLY_RUN },

  // The prover reports only exact runs. Its proofs count once searches at small sizes agree.
  proof: {
    preserves: {
      validity: CONFIRM_NO_RUN,
      invariant: CONFIRM_NO_RUN,
      step: CONFIRM_NO_RUN,
      terminal: CONFIRM_NO_RUN,
      liveness: CONFIRM_NO_RUN,
      witness: CONFIRM_NO_RUN,
      trigger: CONFIRM_NO_RUN,
      quiescence: CONFIRM_NO_RUN,
      budget: UNSUPPORTED,
      activity: UNSUPPORTED,
      "refinement-step": UNSUPPORTED,
      truncation: UNSUPPORTED,
    },
  },

  // Symmetry omits runs if a function of the model tells nodes apart.
  symmetric: { preserves: CONFIRM_NO_RUN },

  // This reduction omits the states between two votes. It adds runs that count a quorum twice, but
  // these cannot affect a run's first step. An added truncation only leaves a property undecided.
  countsVotes: {
    preserves: {
      validity: CONFIRM_BOTH,
      invariant: CONFIRM_BOTH,
      step: CONFIRM_BOTH,
      terminal: CONFIRM_BOTH,
      liveness: CONFIRM_BOTH,
      witness: CONFIRM_BOTH,
      trigger: CONFIRM_BOTH,
      quiescence: CONFIRM_BOTH,
      budget: CONFIRM_BOTH,
      activity: CONFIRM_NO_RUN,
      "refinement-step": CONFIRM_BOTH,
      truncation: CONFIRM_NO_RUN,
    },
  },

  // A lost message stays in flight, and an obsolete message does not. A model may notice either.
  lossy: { preserves: CONFIRM_BOTH },
  obsolete: { preserves: CONFIRM_BOTH },

  // Partial-order reduction preserves what properties observe. But it may, for example, discard the
  // only message that a fault could have dropped.
  reduce: {
    preserves: {
      validity: EXACT,
      invariant: EXACT,
      step: EXACT,
      terminal: EXACT,
      liveness: EXACT,
      witness: EXACT,
      trigger: ONLY_RUN,
      quiescence: CONFIRM_NO_RUN,
      budget: CONFIRM_NO_RUN,
      activity: CONFIRM_NO_RUN,
      "refinement-step": CONFIRM_NO_RUN,
      truncation: EXACT,
    },
  },

  // Ranks omit runs if a function of the model does more with versions than copy and compare them.
  versions: { preserves: CONFIRM_NO_RUN },

  // The semantics omits some crashes within file operations, and some attacks on certificates.
  faults: { preserves: CONFIRM_NO_RUN },

  // A second search with the omitted runs confirms these three, once the first has a verdict.
  timeUnit: { preserves: CONFIRM_NO_RUN, unconfirmed: assume("time-unit", "discrete steps") },
  timerLimits: { preserves: CONFIRM_NO_RUN, unconfirmed: assume("limit-ends-runs", "a timer") },
  connections: { preserves: CONFIRM_NO_RUN, unconfirmed: assume("connection-defaults") },

  // In rounds, a search counts many copies of a message as few, and orders inboxes and turns.
  copies: { preserves: CONFIRM_NO_RUN, unconfirmed: assume("few-copies") },
  roundOrder: { preserves: CONFIRM_NO_RUN, unconfirmed: assume("inbox-order") },

  // `proofs/prove/all-rounds/evidence.ts` says what confirms each of these.
  induction: PREMISE_OF_INDUCTION,
  opaqueRounds: PREMISE_OF_INDUCTION,
  foldedCertificates: PREMISE_OF_INDUCTION,
  sampledSizes: PREMISE_OF_INDUCTION,
  boundedProof: PREMISE_OF_INDUCTION,
};

export const trustIn = (technique: Technique, kind: EvidencedKind, answer: RunAnswer): Trust => {
  const { preserves, coversAllRounds } = TECHNIQUES[technique];
  if (kind === "all-rounds")
    return coversAllRounds && "run" in preserves ? preserves[answer] : "never";
  return ("run" in preserves ? preserves : preserves[kind])[answer];
};

/** Lists the simplifications in the semantics of a scenario, which every method inherits. */
export const simplificationsOf = (instance: Instance): readonly Technique[] => {
  const { nodes, signatures, time, inRounds } = instance;
  const hasOmittedFaults = nodes.some(isInterruptible) || signatures.certificates.length > 0;
  return [
    ...(hasOmittedFaults ? (["faults"] as const) : []),
    ...(time === null ? [] : (["timeUnit", "timerLimits"] as const)),
    ...(inRounds ? (["copies", "roundOrder"] as const) : (["connections"] as const)),
  ];
};

/** Lists the reductions that apply to every run on these tables. */
export const reductionsOfTables = (tables: Tables): readonly Technique[] => {
  const { instance, symmetry, obsolete, versions } = tables;
  const isUsed: Record<Reduction | "obsolete" | "versions", boolean> = {
    symmetric: symmetry !== null,
    countsVotes: instance.scenario.countsVotes === true,
    lossy: instance.scenario.lossy === true,
    obsolete: obsolete.hasDropped,
    versions: versions !== null,
  };
  return ([...REDUCTIONS, "obsolete", "versions"] as const).filter((name) => isUsed[name]);
};
