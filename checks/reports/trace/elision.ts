/** Selects the steps of a world's trace that tell its story in a terminal. */
import { isFault, type WorldStep, type WorldTrace } from "../../results/world-trace.ts";

/** A trace is filled up to about this many lines, if it has no more that must be shown. */
const MAX_LINES = 28;
/** The usual room for the text of a step, in columns. */
export const LINE = 68;
const LAST_STEPS = 4;
/** Of the steps with notes, and of those with changes, only this many of the latest must be shown. */
const MAX_NOTABLE = 16;
/** A step that recurs more often than this is routine, like a heartbeat. */
const MAX_REPEATS = 4;

/** The steps on each side of a deviation that are shown even if they are routine. */
const CONTEXT = 2;

const HANDSHAKE = /^(?:connect \S+|connected|FIN|end of body)$/;

/** Returns the zero-based indices of the steps to show. */
export const shownSteps = ({ steps, why }: WorldTrace): ReadonlySet<number> => {
  const all = [...steps.keys()];
  const where = (is: (step: WorldStep) => boolean): number[] => all.filter((at) => is(steps[at]!));
  const deviating = where((step) => step.deviations.length > 0 || isFault(step.event));
  const pivots = [
    ...deviating,
    ...where(isRecovery),
    ...where(({ observed }) => observed !== undefined).slice(-MAX_NOTABLE),
    ...all.slice(-1),
  ];
  const noted = where(({ notes }) => notes.length > 0).slice(-MAX_NOTABLE);
  const last = where((step) => !isHandshake(step)).slice(-LAST_STEPS);
  const shown = new Set([...pivots, ...noted, ...last, ...timersBehind(steps)]);

  const past = new Set(why?.past);
  const repeats = new Map<string, number>();
  for (const step of steps) repeats.set(shapeOf(step), (repeats.get(shapeOf(step)) ?? 0) + 1);
  const causes = new Set([...shown].map((at) => (steps[at]!.cause ?? 0) - 1));
  const linesOf = (some: Iterable<number>): number =>
    [...some].reduce((sum, at) => sum + Math.ceil(steps[at]!.text.length / LINE), 0);
  const isShort = linesOf(where((step) => !isHandshake(step))) <= MAX_LINES;
  const isTelling = (at: number): boolean =>
    isShort ||
    deviating.some((one) => Math.abs(one - at) <= CONTEXT) ||
    (past.has(at + 1) && (causes.has(at) || repeats.get(shapeOf(steps[at]!))! <= MAX_REPEATS));
  const distanceOf = (at: number): number =>
    causes.has(at) ? 0 : Math.min(...pivots.map((pivot) => Math.abs(pivot - at)));
  const others = where((step) => !isHandshake(step))
    .filter((at) => !shown.has(at) && isTelling(at))
    .map((at) => ({ at, distance: distanceOf(at) }))
    .toSorted((a, b) => a.distance - b.distance || b.at - a.at);
  for (const { at } of others) if (linesOf([...shown, at]) <= MAX_LINES) shown.add(at);
  // A single step takes no more room than the line that would stand for it.
  const isThere = (at: number): boolean => shown.has(at) || steps[at] === undefined;
  return new Set(all.filter((at) => shown.has(at) || (isThere(at - 1) && isThere(at + 1))));
};

/** The latest timers in the chain of causes of the last step, such as those of its retries. */
const timersBehind = (steps: readonly WorldStep[]): readonly number[] => {
  const timers: number[] = [];
  for (
    let at = steps.length - 1;
    at >= 0 && timers.length < LAST_STEPS;
    at = (steps[at]!.cause ?? 0) - 1
  )
    if (steps[at]!.event === "timer") timers.push(at);
  return timers;
};

const isRecovery = ({ event, action }: WorldStep): boolean =>
  action === "restart" || event === "resume" || event === "heal" || event === "exit";

/** Whether a step only opens or closes a connection. */
export const isHandshake = ({ event, message }: WorldStep): boolean =>
  event === "message" && HANDSHAKE.test(message?.tag ?? "");

const shapeOf = ({ text, node, from }: WorldStep): string =>
  `${node} ${from} ${text.replaceAll(/\d+/g, "")}`;
