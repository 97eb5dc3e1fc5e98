/** Sentences about what follows a trace for ever, shared by terminal and page. */
import { sentenceOf } from "./steps-text.ts";
import { listed } from "../text/listed.ts";
import type { Counterexample, Trap } from "../../results/trace.ts";

/** Maximum number of rules, and of steps, to list. */
const MAX_LISTED = 4;

const ESCAPES = {
  fault: "only a fault could lead there now",
  lie: "only a traitor could lead there now",
  none: "nothing leads there now",
  unknown: "no step of the protocol leads there now",
};

/** Says how a run goes on for ever, or why a goal is out of reach; nothing for other traces. */
export const endlessTexts = ({ steps, loop, trap }: Counterexample): readonly string[] => {
  if (loop !== undefined) return [loopText(loop, steps.length)];
  if (trap === undefined) return [];
  const { goesOn, wayOut, escape = "unknown" } = trap;
  const others = goesOn.length > MAX_LISTED ? [`${goesOn.length - MAX_LISTED + 1} others`] : [];
  const rules = [...goesOn.slice(0, others.length > 0 ? MAX_LISTED - 1 : MAX_LISTED), ...others];
  const still = goesOn.length === 0 ? "" : `, though this may go on for ever: ${listed(rules)}`;
  return [`${ESCAPES[escape]}${still}`, ...(wayOut === null ? [] : [wayOutText(wayOut)])];
};

const loopText = (loop: number, steps: number): string => {
  if (loop === steps)
    return steps === 0
      ? "nothing has to happen at all, so it may stay like this for ever"
      : `after step ${steps} nothing more has to happen, so it may stay like this for ever`;
  if (loop + 1 === steps) return `step ${steps} repeats for ever`;
  const between = loop + 2 === steps ? "and" : "to";
  return `steps ${loop + 1} ${between} ${steps} repeat for ever`;
};

const wayOutText = ({ after, steps }: NonNullable<Trap["wayOut"]>): string => {
  const when = after === 0 ? "at the start" : `after step ${after}`;
  if (steps.length === 0) return `${when} it was still so`;
  const told = steps.slice(0, MAX_LISTED).map(sentenceOf).join(", then ");
  const left = steps.length - MAX_LISTED;
  const more = left > 0 ? `, and ${left} more` : "";
  return `${when} there was still a way: ${told}${more}`;
};
