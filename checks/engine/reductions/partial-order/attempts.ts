/**
 * Runs a search with partial-order reduction. Models do not declare which steps are independent, so
 * the search infers that optimistically from the local states seen so far. For example, it may
 * infer that a server always ignores a vote of an old term, and drop such votes.
 *
 * If a later state refutes an inference, the search withdraws it and begins a new attempt on the
 * same memos. Only an attempt that ends with all inferences verified has the verdict of the full
 * search. If no reduction is left, the caller is asked to search in full.
 */
import { InvalidModel } from "../../../base/errors.ts";
import type { Platform } from "../../../base/host/host.ts";
import type { CheckedProperty } from "../../../model/properties/checked-property.ts";
import { NotReducible } from "../../../model/reductions.ts";
import type { SearchHooks } from "../../search/hooks.ts";
import type { SearchRunOptions, SearchSettings } from "../../search/settings.ts";
import type { Tables } from "../../states/tables.ts";
import { TooManyLocalSteps } from "../deferral/local-steps.ts";
import {
  type Applicability,
  applicabilityOf,
  dropReductions,
  withoutDeferral,
} from "./applicability.ts";
import { RefutedClaim } from "./claims.ts";
import {
  assertInboxUnread,
  type InferenceState,
  createInferenceState,
  verifyClaims,
} from "./inference-state.ts";
import { dropSlowReductions } from "./payoff.ts";
import { ReducedSearch } from "./reduced-search.ts";
import { forgetFirings, mayHaveSpuriousRuns, maySeeSpuriousEnd } from "./spurious-runs.ts";
import { EndlessUrgentSteps } from "./urgent-steps.ts";

interface ReducedSearchSetup {
  readonly properties: readonly CheckedProperty[];
  /** Returns the limits for a search that starts now. */
  readonly settingsNow: () => SearchSettings;
  readonly host: Platform;
  readonly runOptions: SearchRunOptions;
  /**
   * Whether the search may choose the partial-order reductions that are fastest. It may then
   * postpone steps that no other node can notice (`deferred-steps.ts`), and turn off reductions
   * that cost more than they save. If false, it does neither. The number of states is then
   * predictable, so a scenario can declare it.
   */
  readonly mayChoose: boolean;
  /** Calls `search.run` with the given hooks. */
  readonly run: (search: ReducedSearch, hooks: SearchHooks) => Promise<void>;
}

type ReducedOutcome =
  | { readonly kind: "searched"; readonly search: ReducedSearch }
  | {
      readonly kind: "needs-full-search";
      readonly reason: string;
      readonly canReuseMemos: boolean;
    };

/** How an attempt at a reduced search has ended. Every kind but `verified` causes a new attempt. */
type AttemptOutcome =
  | { readonly kind: "verified" }
  | { readonly kind: "inference-refuted" }
  | { readonly kind: "reduction-dropped"; readonly remaining: Applicability };

/**
 * Searches with the partial-order reductions that apply to the model and its properties. Asks for a
 * full search if they all turn out to be unsound, or to cost more than they save.
 */
export const searchReduced = async (
  tables: Tables,
  setup: ReducedSearchSetup,
): Promise<ReducedOutcome> => {
  const { properties, mayChoose } = setup;
  const applicability = applicabilityOf(tables.instance, properties, mayChoose);
  const mayBeSpurious = mayHaveSpuriousRuns(tables.instance, applicability);

  try {
    const search = await searchUntilVerified(
      createInferenceState(tables, properties, applicability),
      setup,
    );
    return { kind: "searched", search };
  } catch (error) {
    forgetFirings(tables, properties);

    // The model has thrown, but perhaps only because of the reduction. The reduced search may have
    // produced a state, an end of a run or an empty inbox that the model cannot reach. It also
    // evaluates postponed steps ahead of the BFS order, where a plain search might stop at a
    // violation first. So search again without the reduction.
    const mayBeMisled =
      mayBeSpurious ||
      tables.observed.dependsOnInbox ||
      properties.some((property) => maySeeSpuriousEnd(property, applicability));
    if (error instanceof InvalidModel && (mayBeMisled || applicability.defers)) {
      const reason = `the reduced search met an error of ${error.rule}`;
      return { kind: "needs-full-search", reason, canReuseMemos: false };
    }

    if (!(error instanceof NotReducible) || error.reduction !== "reduce") throw error;
    // If the reduced search may have reached states that the model cannot reach, discard its
    // memoised rule calls. The next search tests its own reductions on all memoised calls, and
    // impossible calls would mislead that test.
    return { kind: "needs-full-search", reason: error.message, canReuseMemos: !mayBeSpurious };
  }
};

/**
 * Repeats the search with partial-order reduction until it has verified all its guesses about which
 * steps are independent or have no effect. The loop terminates because each failed attempt
 * withdraws a guess or a reduction.
 */
const searchUntilVerified = async (
  initial: InferenceState,
  setup: ReducedSearchSetup,
): Promise<ReducedSearch> => {
  const { properties, settingsNow, host } = setup;
  const { tables } = initial;
  const since = host.now();
  let inferred = initial;
  let wastedTransitions = 0;

  for (;;) {
    const search = new ReducedSearch(inferred, properties, settingsNow(), host, host.now() - since);
    const outcome = await runAttempt(search, inferred, wastedTransitions, setup);
    if (outcome.kind === "verified") return search;

    if (mayHaveSpuriousRuns(tables.instance, inferred.applicability))
      forgetFirings(tables, properties);

    if (outcome.kind === "inference-refuted") wastedTransitions += search.generated;
    else {
      inferred = createInferenceState(tables, properties, outcome.remaining);
      // Reset the count of wasted work, so that the work lost to the dropped reduction does not
      // make the remaining reductions look too slow.
      wastedTransitions = 0;
    }
  }
};

/**
 * Runs one reduced search, and turns the exceptions that unwind its inner loop into an outcome.
 * @param wastedTransitions the work of earlier, refuted attempts with the same reductions.
 * @throws NotReducible if no partial-order reduction is left to try.
 */
const runAttempt = async (
  search: ReducedSearch,
  inferred: InferenceState,
  wastedTransitions: number,
  { properties, runOptions, mayChoose, run }: ReducedSearchSetup,
): Promise<AttemptOutcome> => {
  let remaining: Applicability | null = null;
  const atDoubling = async (): Promise<boolean> => {
    // Look for cycles only each time the number of expanded states has grown eightfold. All earlier
    // cycle searches together then cost a seventh of the latest.
    if (Math.log2(search.found.expanded) % 3 === 0) await search.verifyLiveness(runOptions);
    remaining = dropSlowReductions(inferred, properties, search, wastedTransitions);
    return remaining !== null;
  };

  try {
    await run(search, mayChoose ? { atDoubling } : {});
    if (remaining === null) {
      await verifyAttempt(inferred, search, runOptions);
      return { kind: "verified" };
    }
  } catch (error) {
    if (error instanceof EndlessUrgentSteps)
      remaining = dropCommutingDeliveries(inferred.applicability);
    else if (error instanceof TooManyLocalSteps)
      remaining = withoutDeferral(inferred.tables.instance, properties, error.message);
    else if (!(error instanceof RefutedClaim)) throw error;
    else if (mayChoose)
      remaining = dropSlowReductions(
        inferred,
        properties,
        search,
        wastedTransitions + search.generated,
      );
  }

  return remaining === null
    ? { kind: "inference-refuted" }
    : { kind: "reduction-dropped", remaining };
};

/**
 * After a search with partial-order reduction has ended, verifies its guesses about which steps are
 * independent or have no effect.
 * @throws RefutedClaim or NotReducible if its results may differ from those of the full search.
 */
const verifyAttempt = async (
  inferred: InferenceState,
  search: ReducedSearch,
  runOptions: SearchRunOptions,
): Promise<void> => {
  const { stopped, monitor, states, tables, applicability } = search;
  if (stopped === null || monitor.hasSeenEnough) verifyClaims(inferred, states);
  else {
    // The search has hit a limit, so it cannot start again. It has deleted messages that seemed to
    // have no effect. If that guess was wrong, a state may wrongly have looked like the end of a
    // run, and with delays whole runs may be impossible. Discard what the search has found there.
    const doubtful = [...monitor.settled.keys()].filter(
      (property) =>
        maySeeSpuriousEnd(property, applicability) ||
        mayHaveSpuriousRuns(tables.instance, applicability),
    );
    if (doubtful.length > 0 && !inferred.dead.verify(states))
      for (const property of doubtful) monitor.settled.delete(property);
  }

  assertInboxUnread(inferred);
  await search.verifyLiveness(runOptions);
};

/**
 * Turns off `commutingDeliveries`, the reduction that delivers a message immediately if the order
 * of delivery does not matter. This is the usual cure if the search's immediate steps never end, as
 * when each delivery sends another such message.
 * @throws NotReducible if that reduction was not in use, or no other reduction remains.
 */
const dropCommutingDeliveries = (applicability: Applicability): Applicability => {
  const reason = "messages keep causing each other";
  if (applicability.messages.commutingDeliveries.size === 0)
    throw new NotReducible("reduce", reason);
  return dropReductions(applicability, ["commutingDeliveries"], reason);
};
