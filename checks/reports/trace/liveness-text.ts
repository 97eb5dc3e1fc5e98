/** Explains liveness counterexamples (lassos, unreachable goals); shared by terminal and HTML. */
import { listed } from "../../base/text.ts";
import type { Counterexample, UnreachableGoalReport } from "../../results/trace.ts";
import { sentenceOf } from "./steps-text.ts";

/** Maximum number of rules, and of steps, to list when explaining an unreachable goal. */
const MAX_LISTED = 4;

const ESCAPES = {
  fault: "the goal is now reachable only through a fault",
  lie: "the goal is now reachable only through a traitor's message",
  none: "the goal is now unreachable",
  unknown: "the goal is now unreachable by protocol steps",
};

/** Describes the cycle of a lasso, or why a goal is unreachable; empty for other traces. */
export const livenessTexts = ({ steps, loop, trap }: Counterexample): readonly string[] => {
  if (loop !== undefined) return [loopText(loop, steps.length)];
  if (trap === undefined) return [];
  const { goesOn, wayOut, escape = "unknown" } = trap;
  const others = goesOn.length - MAX_LISTED + 1;
  const rules = others > 1 ? [...goesOn.slice(0, MAX_LISTED - 1), `${others} others`] : goesOn;
  const still =
    goesOn.length === 0 ? "" : `, though these rules can fire forever: ${listed(rules)}`;
  return [`${ESCAPES[escape]}${still}`, ...(wayOut === null ? [] : [lastPathText(wayOut)])];
};

const loopText = (loop: number, steps: number): string => {
  if (loop === steps)
    return steps === 0
      ? "fairness forces no step, so the run may stutter forever in the initial state"
      : `after step ${steps} fairness forces no further step, so the run may stutter forever`;
  if (loop + 1 === steps) return `step ${steps} repeats forever`;
  const between = loop + 2 === steps ? "and" : "to";
  return `steps ${loop + 1} ${between} ${steps} repeat forever`;
};

const lastPathText = ({ after, steps }: NonNullable<UnreachableGoalReport["wayOut"]>): string => {
  const when = after === 0 ? "at the start" : `after step ${after}`;
  if (steps.length === 0) return `${when} the goal still held`;
  const sentences = steps.slice(0, MAX_LISTED).map(sentenceOf).join(", then ");
  const left = steps.length - MAX_LISTED;
  const more = left > 0 ? `, and ${left} more` : "";
  return `${when} the goal was still reachable: ${sentences}${more}`;
};
