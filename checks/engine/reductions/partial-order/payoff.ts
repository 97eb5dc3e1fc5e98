/**
 * Decides whether reductions pay. It counts work instead of time, so that a search has the same
 * states on every machine. The thresholds separate the cases in the catalogue and the benchmark.
 */
import { NotReducible } from "../../../model/reductions.ts";
import { URGENT } from "../../../results/constants.ts";
import type { DeferredSteps } from "../deferral/deferred-steps.ts";
import { type Applicability, givingUp } from "./applicability.ts";
import type { Inferred } from "./inferred.ts";
import type { ReducedSearch } from "./reduced-search.ts";

/**
 * A search is on trial whenever its expanded states have doubled, between these numbers. Most time
 * until then goes into memos, which the next search takes over.
 */
const TRIALS = { first: 2 ** 11, last: 2 ** 14 };
/** Deferring pays if a state stands for so many on average. Before the last trial, growth will do. */
const MIN_PRODUCT = 2.5;
const MIN_GROWTH = 1.05;
/** Products overlap. They may take so many visits, and so many for each new view or transition. */
const MAX_OVERLAP = { visits: 2 ** 16, each: 16 };
/** Urgent steps pay if they change this share of the successors. */
const MIN_URGENT = 1 / 16;

/** Inference is worth any cost if urgent steps change this share of the successors. */
const DECISIVE = 1 / 3;
/** Otherwise it may cost this many transitions, and this share of the search. */
const MAX_INFERENCE = { transitions: 2 ** 12, share: 1 / 8 };
/** The cost of a rule call, in transitions. */
const RULE_CALL = 8;

const TOO_FEW = "it saves too few states to pay";

/**
 * Returns the reductions to start again with; null if all pay.
 * @param abandoned the transitions of the attempts that were given up.
 * @throws NotReducible if none pays.
 */
export const reconsidered = (
  inferred: Inferred,
  search: ReducedSearch,
  abandoned: number,
): Applicability | null => {
  const { applicability, effect } = inferred;
  const { found, deferred } = search;
  if (isInferenceTooCostly(inferred, search, abandoned)) {
    const reason = "the inference costs more than it saves";
    return givingUp(applicability, ["deadMessages", "commutingDeliveries"], reason);
  }
  const isUrgentWeak = effect.changed <= MIN_URGENT * effect.successors;
  const isWeak =
    deferred === null
      ? found.expanded === TRIALS.last && isUrgentWeak
      : isDeferralWeak(deferred) || overlapsTooMuch(deferred, search);
  if (isWeak && isUrgentWeak) throw new NotReducible("reduce", TOO_FEW);
  if (isWeak) return givingUp(applicability, ["deferredSteps"], TOO_FEW);
  const isIdle = found.expanded === TRIALS.first && effect.successors > 0 && effect.changed === 0;
  return isIdle ? givingUp(applicability, URGENT, TOO_FEW) : null;
};

const isDeferralWeak = ({ meanProducts }: DeferredSteps): boolean => {
  const states = 2 ** (meanProducts.length - 1);
  const [before = 0, now = 0] = meanProducts.slice(-2);
  if (states < TRIALS.first || states > TRIALS.last || now >= MIN_PRODUCT) return false;
  return states === TRIALS.last || now < MIN_GROWTH * before;
};

const overlapsTooMuch = (
  { monitor: { visits } }: DeferredSteps,
  { found, generated }: ReducedSearch,
): boolean =>
  found.expanded <= TRIALS.last &&
  visits.all > MAX_OVERLAP.visits + MAX_OVERLAP.each * (visits.fresh + generated);

const isInferenceTooCostly = (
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
