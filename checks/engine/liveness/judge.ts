/** Checks liveness properties and `alwaysPossible` on the state graph, after the search. */
import type { Claim } from "../../model/properties/claims.ts";
import type { Search } from "../search/search.ts";
import { reasonOf, reasonOfLoop, type Answer } from "./answer.ts";
import { loopsOf } from "./fair-loops.ts";
import { lassoTo } from "./lasso.ts";
import { Limited } from "./limited.ts";
import { Mark, Pending } from "./pending.ts";
import type { IsOver } from "./sweeps.ts";
import { judgePossible } from "./traps.ts";
import type { Fallback } from "../../results/report.ts";
import { follow } from "../../semantics/traces/counterexample.ts";
import { obligationAfter } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";

/** @throws Interrupted if the time or memory limit is reached. */
export const judgePromise = async (
  search: Search,
  claim: Claim,
  isOver: IsOver,
): Promise<Answer> => {
  const { lossy, countsVotes } = search.tables.instance.scenario;
  const isPossibility = claim.property.kind === "alwaysPossible";
  const answer = await (isPossibility ? judgePossible : judgeRuns)(search, claim, isOver);
  // The `lossy` and `countsVotes` reductions keep lost or consumed messages in flight, which can
  // add spurious paths to the goal.
  if (answer.status !== "holds" && answer.status !== "undecided") return answer;
  if (lossy === true) return inconclusive("lossy", claim);
  const isExact = answer.status === "holds" && !isPossibility;
  return countsVotes === true && !isExact ? inconclusive("countsVotes", claim) : answer;
};

const inconclusive = (reduction: keyof typeof DEPENDS_ON, { name }: Claim): Answer => {
  const fallback: Fallback = { reduction, property: name, reason: DEPENDS_ON[reduction] };
  return { status: "inconclusive", fallback };
};

const DEPENDS_ON = {
  symmetric: "fairness distinguishes symmetric nodes",
  lossy: "it depends on which messages are lost",
  countsVotes: "it depends on which votes are still in flight",
} as const;

/**
 * Whether the trace that the search continues has left the liveness obligation pending; undefined
 * if the search began in the initial states.
 */
const isOwedAfterTrace = ({ goesOn, found, tables }: Search, claim: Claim): boolean | undefined => {
  if (!goesOn) return undefined;
  const interpreter = new Interpreter(tables.instance, tables.history.isKept, tables.envelopes);
  const worlds = follow(interpreter, found.pathTo(0)).map(({ world }) => world);
  return obligationAfter(interpreter, claim, worlds).isOwed;
};

/**
 * Checks a liveness property under weak fairness. It is violated if a fair run keeps an obligation
 * pending forever: by stuttering in a state in which no fair action is enabled, or on a fair cycle.
 *
 * The properties have fixed forms (<>P, []<>P, P ~> Q), so marks on states replace the product with
 * a tableau that TLC builds.
 */
const judgeRuns = async (search: Search, claim: Claim, isOver: IsOver): Promise<Answer> => {
  const { found, tables } = search;
  const pending = new Pending(found, tables, claim, isOwedAfterTrace(search, claim));
  // An `eventually` is always triggered, unless the trace that the search continues met its goal.
  if (!pending.isEverDue)
    return { status: claim.property.kind === "eventually" ? "holds" : "never-due" };
  await pending.findEndless(isOver);
  if (!pending.hasAny(Mark.endless | Mark.still | Mark.open)) return { status: "holds" };
  await pending.findOwed(isOver);
  const isOwed = (mark: number): boolean => pending.find(mark | Mark.owed) >= 0;
  // Fairness is not symmetric, so the symmetry-reduced graph decides only if it has no candidate
  // counterexample at all.
  if (tables.symmetry !== null)
    return [Mark.endless, Mark.still, Mark.open].some(isOwed)
      ? inconclusive("symmetric", claim)
      : { status: "holds" };

  const limited = new Limited(tables, true);
  const loops = await loopsOf(search, pending, limited, isOver);
  const staysAt = (row: number): boolean =>
    pending.has(row, Mark.still | Mark.owed) && limited.in(found.columns(row)).length === 0;
  if (pending.find(Mark.still | Mark.owed, staysAt) >= 0 || loops.fair.length > 0) {
    const lasso = await lassoTo(search, pending, { staysAt, loops: loops.fair, limited }, isOver);
    return { status: "violated", row: lasso.stem.at(-1)!, lasso };
  }
  const [loop] = loops.limited;
  if (loop !== undefined)
    return { status: "undecided", reason: reasonOfLoop(search, limited, loop) };
  const cut = [Mark.open, Mark.still].find(isOwed);
  if (cut !== undefined)
    return { status: "undecided", reason: reasonOf(found, limited, pending.find(cut | Mark.owed)) };
  // A cycle that starves a merged vote-counting action may be fair to each single vote delivery.
  return tables.instance.scenario.countsVotes === true && isOwed(Mark.endless)
    ? inconclusive("countsVotes", claim)
    : { status: "holds" };
};
