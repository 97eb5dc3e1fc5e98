/**
 * Verifies after a search that the reductions `lossy` and `countsVotes` have preserved the verdict
 * of the unreduced model. A reduction that may not have is rejected, so that the check falls back.
 * A reduction that could be verified only in part becomes an assumption of the verdict.
 */
import { distinctBy } from "../../base/collections.ts";
import { violatingRunOf } from "../../engine/liveness/counterexample.ts";
import { confirmPath } from "../../engine/reductions/votes/confirm-path.ts";
import { verifyCountedVotes } from "../../engine/reductions/votes/counted-votes.ts";
import { verifyLossy } from "../../engine/reductions/lossy.ts";
import {
  findVoteGuard,
  voteGuardError,
  guardWarning,
} from "../../engine/reductions/votes/vote-guards.ts";
import { dependsOnProgress } from "../../engine/reductions/votes/vote-simulation.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { runRequiredPass } from "../../engine/search/graph-passes.ts";
import type { MessageType } from "../../model/instance.ts";
import { type CheckedProperty, isViolation } from "../../model/properties/checked-property.ts";
import { NotReducible } from "../../model/reductions.ts";
import { warn } from "../../model/warnings.ts";
import { type Assumption, assume, partlyVerified } from "../../results/assumptions.ts";
import { confirmExercised } from "./confirm-exercised.ts";
import { BUDGETS_ARE_USED, confirmUsage } from "./confirm-usage.ts";
import type { Confirmation } from "./evidence/ledger.ts";
import { isPropertyObligation } from "./evidence/obligations.ts";
import { type RejectedReduction, rejectReduction } from "./fallback.ts";
import type { LivenessOutcome } from "./search-evidence.ts";
import { type CheckTask, runOptionsOf } from "./task.ts";

interface Findings extends CheckTask {
  readonly search: CheckingSearch;
  readonly liveness: readonly LivenessOutcome[];
  /**
   * A type of vote whose rule fires on a quorum, but does not store the votes that arrive before
   * then; null if there is none. Single deliveries never add up to that quorum. So the rule works
   * only with the reduction `countsVotes`, which delivers a whole quorum in one step.
   */
  readonly guard: MessageType | null;
}

interface Accepted {
  readonly kind: "accepted";
  readonly confirmations: readonly Confirmation[];
  /** What the verdict assumes besides the assumptions of `confirmations`. */
  readonly assumptions: readonly Assumption[];
}

type Soundness = Accepted | RejectedReduction;

const accept = (...confirmations: readonly Confirmation[]): Accepted => ({
  kind: "accepted",
  confirmations,
  assumptions: [],
});

/**
 * After a search, verifies that the reductions `lossy` and `countsVotes` have changed no property's
 * result. Either accepts them and lists what is merely assumed, or names the reduction to turn off.
 * @throws InvalidModel if `countsVotes` must be turned off, but a rule relies on it to deliver a
 * whole quorum of votes at once.
 */
export const verifyReductions = async (
  task: CheckTask,
  search: CheckingSearch,
  liveness: readonly LivenessOutcome[],
): Promise<Soundness> => {
  const { tables } = search;
  const guard = tables.instance.scenario.countsVotes === true ? findVoteGuard(tables) : null;
  const findings = { ...task, search, liveness, guard };

  const soundness = await verifyDeliveries(findings).catch((error: unknown) => {
    if (!(error instanceof NotReducible)) throw error;
    return rejectReduction(error.reduction, error.message);
  });
  const rejection = soundness.kind === "rejected" ? soundness : findHiddenViolation(findings);
  if (rejection === null) return soundness;

  const reached = task.properties.filter((property) => isReached(findings, property));
  const isNeeded = guard !== null && rejection.reduction === "countsVotes";
  return {
    ...rejection,
    reached,
    ...(isNeeded && { errorUnlessUnsafe: voteGuardError(guard, rejection.reason) }),
  };
};

/** Whether a run has violated a property, or met a witness. */
export const isReached = (
  { search, liveness }: Pick<Findings, "search" | "liveness">,
  property: CheckedProperty,
): boolean =>
  search.monitor.settled.has(property) ||
  liveness.some(
    (outcome) => outcome.property === property && outcome.result?.status === "violated",
  );

/**
 * Rejects a reduction that turns out to have hidden a safety violation, which is possible if it was
 * only partly verified. Some liveness properties need an extra search without a reduction. If such
 * a search finds a safety violation that the complete main search missed, the reduction is to
 * blame.
 * @throws InvalidModel if an extra search turned off `countsVotes`, although a rule works only if a
 * whole quorum arrives in one step.
 */
const findHiddenViolation = ({ search, liveness, guard }: Findings): RejectedReduction | null => {
  for (const { search: second, fallbacks } of liveness) {
    const single = fallbacks.find(({ reduction }) => reduction === "countsVotes");
    if (guard !== null && single !== undefined)
      throw voteGuardError(guard, `property ${single.property}: ${single.reason}`);

    const missed = [...second.monitor.settled.keys()].find(
      (property) => isViolation(property) && !search.monitor.settled.has(property),
    );
    if (missed !== undefined && search.isComplete && fallbacks[0] !== undefined)
      return rejectReduction(fallbacks[0].reduction, `it hides a violation of ${missed.name}`);
  }
  return null;
};

/**
 * Verifies `lossy` and `countsVotes`, the reductions that change how messages are delivered.
 * @throws NotReducible if the engine finds a run that one of them adds or hides.
 */
const verifyDeliveries = async (findings: Findings): Promise<Soundness> => {
  const { search, properties, options, liveness, guard } = findings;
  const { lossy, countsVotes } = search.tables.instance.scenario;
  if (lossy !== true && countsVotes !== true) return accept();

  const searches = [search, ...liveness.map((outcome) => outcome.search)];
  if (searches.some(({ tables }) => tables.observed.dependsOnInbox))
    return rejectReduction(lossy ? "lossy" : "countsVotes", "an observation reads inboxEmpty");

  const reliesOnCompleteness =
    search.isComplete && !properties.every((property) => isReached(findings, property));
  // Even if every witness is met, a verdict other than a violation is about all runs.
  verifyLossy(search, reliesOnCompleteness || (search.isComplete && !properties.some(isViolation)));
  if (countsVotes !== true)
    return accept({ technique: "lossy", answer: "run" }, { technique: "lossy", answer: "no-run" });

  const isConfirmed = confirmRuns(findings);
  const depth = {
    needsProgress: guard === null && dependsOnProgress(properties),
    isExhaustive: options.verifyReductions === true,
    // The verification has a work limit that grows with the number of stored states. If `fastest`
    // has added symmetry, each stored state stands for up to `orbit` states, so the limit is scaled
    // by that factor. Otherwise `fastest` could cut the verification short, which would add an
    // assumption to the verdict.
    orbit: options.fastest === true ? (search.tables.symmetry?.order ?? 1) : 1,
  };
  const isVerified =
    !reliesOnCompleteness ||
    (options.verifyReductions !== "never" &&
      (await runRequiredPass(search, runOptionsOf(findings), (isOver) =>
        verifyCountedVotes(search, properties, depth, isOver),
      )));
  const technique = "countsVotes";
  if (guard === null) {
    const assumes = isVerified === true ? [] : [partlyVerified(assume("only-counting"))];
    const passes = await confirmPasses(findings);
    const confirmations: readonly Confirmation[] = [
      { technique, answer: "no-run", assumes },
      {
        technique,
        answer: "run",
        covers: (obligation) => isConfirmed && isPropertyObligation(obligation),
      },
      ...passes.confirmations,
    ];
    return { ...passes, confirmations };
  }

  warn(search.tables.instance.parameters, guard.rule, guardWarning(guard));
  // `guard` is a type of vote whose rule expects a whole quorum at once, and stores no single
  // votes. The verification delivers votes one by one, so it never sees what follows that quorum.
  // The verdict therefore needs an assumption, unless it rests only on runs that were replayed with
  // single votes.
  const assumes = isConfirmed && !reliesOnCompleteness ? [] : [assume("votes-as-guards")];
  return accept({ technique, answer: "run", assumes }, { technique, answer: "no-run", assumes });
};

/**
 * Confirms the counterexamples and witnesses of a search that delivered whole quorums at once
 * (`countsVotes`), by replaying them with single votes. Returns true if all replay. Returns false
 * if a replay fails, but a rule needs `countsVotes`, so that the check cannot do without it.
 * @throws NotReducible if a replay fails in any other case.
 */
const confirmRuns = ({ search, liveness, guard }: Findings): boolean => {
  const { tables, monitor } = search;
  try {
    for (const property of monitor.settled.keys())
      confirmPath(tables, property, search.pathSettling(property));
    for (const { property, search: other, result } of liveness) {
      if (result?.status !== "violated") continue;
      const { path, loop } = violatingRunOf(other, result);
      confirmPath(other.tables, property, path, loop);
    }
    return true;
  } catch (error) {
    if (guard !== null && error instanceof NotReducible && error.reduction === "countsVotes")
      return false;
    throw error;
  }
};

/**
 * Confirms that a pass is not vacuous if votes arrive one by one. Does nothing where vacuity has no
 * effect on the verdict: beside a violation, and in a check that seeks a goal or continues a trace.
 * @throws NotReducible if only runs that `countsVotes` adds exercise a property, budget or rule.
 */
const confirmPasses = async (findings: Findings): Promise<Accepted> => {
  const deciding = findings.properties.filter(({ decides }) => decides);
  const isViolated = deciding.some(
    (property) => isViolation(property) && isReached(findings, property),
  );
  if (isViolated || (findings.options.from ?? findings.options.seek) !== undefined) return accept();

  // An `atQuiescence` property is vacuous if no quiescent state is reachable. That does not depend
  // on its predicate, so it suffices to confirm one property of this kind.
  const distinct = distinctBy(deciding, (property) =>
    property.definition.kind === "atQuiescence" ? null : property,
  );
  const confirmations: Confirmation[] = [];
  for (const property of distinct) {
    const outcome = findings.liveness.find((candidate) => candidate.property === property);
    const { search } = outcome ?? findings;
    if (!search.isComplete || outcome?.result?.status === "never-due") continue;

    confirmations.push({
      technique: "countsVotes",
      answer: "run",
      covers: ({ kind, name }) =>
        property.definition.kind === "atQuiescence"
          ? kind === "quiescence"
          : name === property.name && (kind === "trigger" || kind === "refinement-step"),
      assumes: await confirmExercised(findings, search, property),
    });
  }

  const { search } = findings;
  if (!search.isComplete) return accept(...confirmations);

  const assumptions = await confirmUsage(findings, search.tables, search);
  if (assumptions !== null) return { ...accept(...confirmations, BUDGETS_ARE_USED), assumptions };
  search.budget.stop("interrupt");
  return accept(...confirmations);
};
