/** Judges promises about whole runs, once a search has found all states. */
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

/** @throws Interrupted if a limit is reached. */
export const judgePromise = async (
  search: Search,
  claim: Claim,
  isOver: IsOver,
): Promise<Answer> => {
  const { lossy, countsVotes } = search.tables.instance.scenario;
  const isPossibility = claim.property.kind === "alwaysPossible";
  const answer = await (isPossibility ? judgePossible : judgeRuns)(search, claim, isOver);
  // Both reductions keep messages in flight that may be gone, and so may offer a way to the goal.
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

/** Undefined unless the search continues a trace. */
const isOwedAfterTrace = ({ goesOn, found, tables }: Search, claim: Claim): boolean | undefined => {
  if (!goesOn) return undefined;
  const interpreter = new Interpreter(tables.instance, tables.history.isKept, tables.envelopes);
  const worlds = follow(interpreter, found.pathTo(0)).map(({ world }) => world);
  return obligationAfter(interpreter, claim, worlds).isOwed;
};

/**
 * A liveness property is violated if it is pending where a fair run can stay for ever: in a state
 * without a required step, or on a fair cycle.
 */
const judgeRuns = async (search: Search, claim: Claim, isOver: IsOver): Promise<Answer> => {
  const { found, tables } = search;
  const pending = new Pending(found, tables, claim, isOwedAfterTrace(search, claim));
  // An `eventually` is always triggered, unless the trace before the search has met its goal.
  if (!pending.isEverDue)
    return { status: claim.property.kind === "eventually" ? "holds" : "never-due" };
  await pending.findEndless(isOver);
  if (!pending.hasAny(Mark.endless | Mark.still | Mark.open)) return { status: "holds" };
  await pending.findOwed(isOver);
  const isOwed = (mark: number): boolean => pending.find(mark | Mark.owed) >= 0;
  // Fairness is not symmetric; without a candidate run the reduced graph suffices.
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
  // A cycle that starves a count of votes may be fair to each single vote.
  return tables.instance.scenario.countsVotes === true && isOwed(Mark.endless)
    ? inconclusive("countsVotes", claim)
    : { status: "holds" };
};
