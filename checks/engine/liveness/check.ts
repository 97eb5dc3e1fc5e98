/** Checks liveness properties and `alwaysPossible` on the state graph, after the search. */
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Search } from "../search/search.ts";
import { truncationReason, limitedCycleReason, type LivenessResult } from "./result.ts";
import { findFairComponents } from "./fair-cycles.ts";
import { buildLasso } from "./lasso.ts";
import { LimitBlockedActions } from "./limit-blocked.ts";
import { Mark, LivenessMarks } from "./marks.ts";
import type { IsOver } from "./sweeps.ts";
import { checkAlwaysPossible } from "./always-possible.ts";
import { follow } from "../../semantics/traces/counterexample.ts";
import { obligationAfter } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";

/** @throws Interrupted if the time or memory limit is reached. */
export const checkLivenessProperty = async (
  search: Search,
  property: CheckedProperty,
  isOver: IsOver,
): Promise<LivenessResult> => {
  const { lossy, countsVotes } = search.tables.instance.scenario;
  const isPossibility = property.definition.kind === "alwaysPossible";
  const result = await (isPossibility ? checkAlwaysPossible : checkFairRuns)(
    search,
    property,
    isOver,
  );
  // The `lossy` and `countsVotes` reductions keep lost or consumed messages in flight, which can
  // add spurious paths to the goal.
  if (result.status !== "holds" && result.status !== "undecided") return result;
  if (lossy === true) return inconclusive("lossy", property);
  const isExact = result.status === "holds" && !isPossibility;
  return countsVotes === true && !isExact ? inconclusive("countsVotes", property) : result;
};

const inconclusive = (
  reduction: keyof typeof DEPENDS_ON,
  { name }: CheckedProperty,
): LivenessResult => {
  const fallback = { reduction, property: name, reason: DEPENDS_ON[reduction] };
  return { status: "inconclusive", fallback };
};

const DEPENDS_ON = {
  symmetric: "fairness distinguishes symmetric nodes",
  lossy: "it depends on which messages are lost",
  countsVotes: "it depends on which votes are still in flight",
} as const;

/**
 * When a search starts at the end of a trace: whether that trace triggered the liveness property
 * and has not met its goal since. Undefined if the search began in the initial states.
 */
const isPendingAfterTrace = (
  { continuesTrace, found, tables }: Search,
  property: CheckedProperty,
): boolean | undefined => {
  if (!continuesTrace) return undefined;
  const interpreter = new Interpreter(tables.instance, tables.history.isKept, tables.envelopes);
  const worlds = follow(interpreter, found.pathTo(0)).map(({ world }) => world);
  return obligationAfter(interpreter, property, worlds).isPending;
};

/**
 * Checks a liveness property under weak fairness. It is violated if a fair run keeps an obligation
 * pending forever: by stuttering in a state in which no fair action is enabled, or on a fair cycle.
 *
 * The properties have fixed forms (<>P, []<>P, P ~> Q), so marks on states replace the product with
 * a tableau that TLC builds.
 */
const checkFairRuns = async (
  search: Search,
  property: CheckedProperty,
  isOver: IsOver,
): Promise<LivenessResult> => {
  const { found, tables } = search;
  const marks = new LivenessMarks(found, tables, property, isPendingAfterTrace(search, property));
  // <>P is trivially satisfied here: it needs no trigger, so P already held in the trace at whose
  // end the search started.
  if (!marks.isEverTriggered)
    return { status: property.definition.kind === "eventually" ? "holds" : "never-due" };
  await marks.trimAcyclic(isOver);
  if (!marks.hasAny(Mark.reachesCycle | Mark.canStutter | Mark.truncated))
    return { status: "holds" };
  await marks.propagateObligations(isOver);
  const hasPending = (mark: number): boolean => marks.find(mark | Mark.obligated) >= 0;
  // Symmetry reduction does not preserve fairness, so the reduced graph is conclusive only if it
  // has no potential counterexample, fair or not.
  if (tables.symmetry !== null)
    return [Mark.reachesCycle, Mark.canStutter, Mark.truncated].some(hasPending)
      ? inconclusive("symmetric", property)
      : { status: "holds" };

  const limited = new LimitBlockedActions(tables, true);
  const components = await findFairComponents(search, marks, limited, isOver);
  const canStutter = (row: number): boolean =>
    marks.has(row, Mark.canStutter | Mark.obligated) &&
    limited.actions(found.columns(row)).length === 0;
  if (marks.find(Mark.canStutter | Mark.obligated, canStutter) >= 0 || components.fair.length > 0) {
    const lasso = await buildLasso(
      search,
      marks,
      { canStutter, components: components.fair, limited },
      isOver,
    );
    return { status: "violated", row: lasso.prefix.at(-1)!, lasso };
  }
  const [loop] = components.limited;
  if (loop !== undefined)
    return { status: "undecided", reason: limitedCycleReason(search, limited, loop) };
  const truncation = [Mark.truncated, Mark.canStutter].find(hasPending);
  if (truncation !== undefined)
    return {
      status: "undecided",
      reason: truncationReason(found, limited, marks.find(truncation | Mark.obligated)),
    };
  // The `countsVotes` reduction delivers a quorum of votes in one action. A cycle that is unfair to
  // that action may still be fair to each single delivery.
  return tables.instance.scenario.countsVotes === true && hasPending(Mark.reachesCycle)
    ? inconclusive("countsVotes", property)
    : { status: "holds" };
};
