/**
 * Decides whether reductions pay. It counts work instead of time, so that a search has the same
 * states on every machine. The thresholds separate the cases in the catalogue and the benchmark.
 */
import type { Inferred } from "./inferred.ts";
import type { ReducedSearch } from "./reduced-search.ts";

/**
 * The number of expanded states at which a search decides for good. Most time until then goes into
 * memos, which the full search takes over.
 */
const TRIAL = 2 ** 14;
/** Deferring pays if a state stands for so many on average; urgent steps, if they change this share. */
const MIN_PRODUCT = 2;
const MIN_URGENT = 1 / 16;

/** Inference is worth any cost if urgent steps change this share of the successors. */
const DECISIVE = 1 / 3;
/** Otherwise it may cost this many transitions, and this share of the search. */
const MAX_INFERENCE = { transitions: 2 ** 14, share: 1 / 8 };
/** The cost of a rule call, in transitions. */
const RULE_CALL = 8;

/** Whether a search has finished its trial, and saves less than its slower steps and threads cost. */
export const isInVain = ({ effect }: Inferred, { found, deferred }: ReducedSearch): boolean =>
  found.expanded === TRIAL &&
  effect.changed <= MIN_URGENT * effect.successors &&
  (deferred?.meanProduct ?? 1) < MIN_PRODUCT;

/** @param abandoned the transitions of the attempts that were refuted. */
export const isInferenceTooCostly = (
  { tables, probe, dead, confluent, effect }: Inferred,
  { generated }: ReducedSearch,
  abandoned: number,
): boolean => {
  if (dead.isOff && confluent.isOff) return false;
  if (effect.changed >= DECISIVE * effect.successors) return false;
  const cost = abandoned + RULE_CALL * probe.tables.steps.repeats.runs;
  const search = generated + RULE_CALL * tables.steps.repeats.runs;
  return cost > MAX_INFERENCE.transitions + MAX_INFERENCE.share * search;
};
