/**
 * Verifies a pass that rests on a simplified semantics, such as time in whole units, by a second
 * search that includes the omitted runs. That search confirms the pass, refutes it, or leaves the
 * simplification as an assumption. A pass reports the state counts of the first search, so that the
 * counts which a scenario expects do not depend on the second.
 */
import { InvalidModel, OutsideSchema } from "../../base/errors.ts";
import { grouped, listed } from "../../base/text.ts";
import { picked } from "../../base/values.ts";
import type { Instance } from "../../model/instance.ts";
import { type Assumption, listAssumptions, withVerification } from "../../results/assumptions.ts";
import type { Fallback } from "../../results/report.ts";
import { assuming, assumedBy } from "./caveats.ts";
import { withEarlierFallback } from "./fallback.ts";
import {
  type InstanceResult,
  isCompleteWithoutViolation,
  witnessesMissedBy,
  asInterrupted,
} from "./result.ts";
import { type CheckContext, type CheckTask, limitedTo } from "./task.ts";

interface SecondSearch {
  /** The instance to search, which includes the runs that the first search has left out. */
  readonly instance: Instance;
  /** The entry for the report's `fallbacks` if only the second search finds a violation. */
  readonly fallback?: Fallback;
  /** What the pass assumes if the second search is incomplete. */
  readonly assumption: Assumption;
  /** The states that the search may store, however small the first one was. Default: `MIN_STATES`. */
  readonly minStates?: number;
  readonly onSearched?: CheckTask["observers"]["onSearched"];
}

/**
 * The outcome of verifying a result by a second search, with the result to report:
 * - `refuted`: the second search has found a violation, which is `result`;
 * - `confirmed`: it has explored all its `states` without a violation, so the first result stands;
 * - `assumed`: it was skipped or incomplete, so whatever holds in the first result rests on an
 *   assumption.
 */
export type SecondSearchOutcome =
  | { readonly kind: "refuted" | "assumed"; readonly result: InstanceResult }
  | {
      readonly kind: "confirmed";
      readonly result: InstanceResult;
      readonly states: number;
      /** Whether `result` has an assumption that the first search's result did not have. */
      readonly assumesMore: boolean;
    };

type Verifier = CheckContext & Pick<CheckTask, "options" | "observers">;

export type Extras = Pick<SecondSearch, "minStates" | "onSearched">;

/** A second search may store this many states, or twice as many as the first if that is more. */
const MIN_STATES = 50_000;

export const verifyBySecondSearch = async (
  first: InstanceResult,
  { instance, fallback, assumption, ...extras }: SecondSearch,
  verifier: Verifier,
): Promise<SecondSearchOutcome> => {
  if (!isCompleteWithoutViolation(first) || verifier.options.from !== undefined)
    return leaveAssumed(first, assumption);

  const second = await runSecondSearch(first, instance, verifier, extras);
  const seconds = verifier.deadline.elapsedSeconds;
  const kept = { ...first, seconds };
  if (second instanceof Error)
    return leaveAssumed(kept, withVerification(assumption, "invalid-model", second.message));

  if (second.verdict === "violated") {
    const violation = fallback === undefined ? second : withEarlierFallback(second, fallback);
    return { kind: "refuted", result: { ...violation, seconds } };
  }

  if (second.stopped === "interrupt") return leaveAssumed(asInterrupted(kept), assumption);
  if (!isCompleteWithoutViolation(second))
    return leaveAssumed(kept, withReachedLimit(assumption, second));

  const added = [...listAssumptions(assumedBy(second), assumedBy(first))];
  const missed = witnessesMissedBy(first, second);
  if (missed.length > 0) added.push(withVerification(assumption, "witness-met", listed(missed)));

  const result = added.reduce(assuming, kept);
  return { kind: "confirmed", result, states: second.states, assumesMore: added.length > 0 };
};

/** Whether the scenario lists an assumption in `accepts`, so that a run without it is no failure. */
export const isAccepted = ({ scenario }: Instance, { kind }: Assumption): boolean =>
  scenario.accepts?.includes(kind) === true;

const leaveAssumed = (result: InstanceResult, assumption: Assumption): SecondSearchOutcome => ({
  kind: "assumed",
  result: assuming(result, assumption),
});

/** Adds to an assumption the limit that has stopped the search which should have verified it. */
export const withReachedLimit = (
  assumption: Assumption,
  { stopped, states }: Pick<InstanceResult, "stopped" | "states">,
): Assumption => {
  if (stopped === null) return assumption;
  return stopped === "states"
    ? withVerification(assumption, "state-limit", grouped(states))
    : withVerification(assumption, "stopped", stopped);
};

/**
 * Verifies the pass `first` by checking `instance`, a variant of the scenario with more runs, such
 * as runs with finer time steps. An error in the model is returned, not thrown. The model may be
 * fine: an added run can overflow a field whose range was chosen for the original scenario.
 */
export const runSecondSearch = (
  first: InstanceResult,
  instance: Instance,
  verifier: Verifier,
  extras: Extras = {},
): Promise<InstanceResult | Error> =>
  verifier
    .checkVariant({ instance, ...secondSearchSetup(first, verifier, extras) })
    .catch((error: unknown) => {
      if (error instanceof InvalidModel || error instanceof OutsideSchema) return error;
      throw error;
    });

/**
 * Sets up a search that verifies the result `first`. The search reports only its progress. It gets a
 * state limit, unless the user has asked for exhaustive verification (`verifyReductions: true`).
 */
export const secondSearchSetup = (
  first: Pick<InstanceResult, "states">,
  verifier: Verifier,
  { minStates = MIN_STATES, onSearched }: Extras = {},
): Pick<CheckTask, "options" | "observers" | "limits"> => {
  const { options, observers } = verifier;
  const allowance =
    options.verifyReductions === true ? Infinity : Math.max(minStates, 2 * first.states);
  return {
    options,
    observers: { ...picked(observers, "onProgress"), ...(onSearched && { onSearched }) },
    limits: limitedTo(verifier, allowance),
  };
};
