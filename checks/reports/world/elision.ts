/**
 * Selects which steps of a simulator trace to print, since real code takes far more steps than fit
 * on a screen. The selection is a heuristic, and affects only the terminal output.
 *
 * Essential steps are always shown: faults and other deviations from the fault-free run,
 * recoveries, recent changes of the observed state, and the last few steps. The remaining lines go
 * to the most relevant other steps. Noise, such as handshakes, does not compete for them.
 */
import { isInjectedEvent } from "../../results/constants.ts";
import { FRAMING_LABELS } from "../../results/world-labels.ts";
import type { StepDiskCall, WorldStep, WorldTrace } from "../../results/world-report.ts";
import { REDIS_HANDSHAKE } from "../../sim/trace/sessions.ts";
import { bareLabelOf } from "./actors.ts";
import { relevanceOf, requestsOf } from "./relevance.ts";

/**
 * The line budget of a printed trace. Essential steps, such as faults, are always shown; other
 * steps are added until the trace has about this many lines.
 */
const MAX_LINES = 28;
/**
 * The line budget for a trace that involves a real database server. It is larger than usual, since
 * a race shows only in the order of many statements.
 */
const MAX_LINES_WITH_SERVER = 48;
/** The typical number of terminal columns available for the text of a step. */
export const STEP_TEXT_WIDTH = 68;
const LAST_STEPS = 4;
const MAX_NOTES = 6;
/**
 * A shortened trace always keeps the last `MAX_NOTABLE` steps that change a value which the
 * violated property reads. It keeps as many of the last steps that have notes, such as a host's
 * output.
 */
const MAX_NOTABLE = 16;
/** A step that recurs more often than this counts as routine, like a heartbeat, and is elided. */
const MAX_REPEATS = 4;

/**
 * When a trace is shortened, this many steps before and after a fault or a delay may be shown even
 * if they recur often, as heartbeats do.
 */
const CONTEXT_STEPS = 2;

/**
 * The rank of each kind of database step when a trace is shortened; lower ranks are kept first. So
 * a statement that changes data is preferred to a read. All other steps get their ranks, on the
 * same scale, from `relevanceOf`.
 */
const SESSION_RANKS = { change: 0, read: 1, result: 2, routine: 3, handshake: 3 };

/**
 * Returns the zero-based indices of the steps to show, each with those of its notes to show. Notes
 * are the lines of detail below a step: the host's output and its synchronous disk calls.
 */
export const shownSteps = ({
  steps,
  why,
  untested,
  setUp = 0,
}: WorldTrace): ReadonlyMap<number, readonly string[]> => {
  const all = [...steps.keys()].slice(setUp);
  const indicesWhere = (predicate: (step: WorldStep) => boolean): number[] =>
    all.filter((at) => predicate(steps[at]!));
  const roles = steps.map(({ session }) => session?.role ?? null);
  const noise = noiseOf(steps);
  const meaningful = all.filter((at) => !noise.has(at));

  // Collect the steps that are shown however long the output becomes.
  const deviating = indicesWhere(
    (step) => step.deviations.length > 0 || isInjectedEvent(step.event),
  );
  const changing = indicesWhere(({ observed }) => observed !== undefined).slice(-MAX_NOTABLE);
  const chain = causalChain(steps);
  const outcome = [...changing, ...chain.filter((at) => !noise.has(at)).slice(0, LAST_STEPS)];
  const { ranks, latestChanges, isRelatedChange } = relevanceOf(steps, outcome);
  const keySteps = [
    ...deviating,
    ...indicesWhere(isRecovery),
    ...changing,
    ...latestChanges.slice(-LAST_STEPS * 2),
    ...all.slice(-1),
  ];
  const noted = indicesWhere(({ notes }) => notes.length > 0).slice(-MAX_NOTABLE);
  // Show the timers in the causal chain of the last step, since they often reveal retries.
  const timers = chain.filter((at) => steps[at]!.event === "timer").slice(0, LAST_STEPS);
  const shown = new Set([...keySteps, ...noted, ...meaningful.slice(-LAST_STEPS), ...timers]);

  // Fill the remaining lines with further steps. Prefer the most relevant (lowest `rank`), then
  // those closest to a fault or another of the `keySteps`, then the latest.
  const past = new Set(why?.past).difference(new Set(untested));
  const similarSteps = Map.groupBy(steps, similarityKey);
  const causes = new Set([...shown].map((at) => (steps[at]!.cause ?? 0) - 1));
  const linesOf = (indices: Iterable<number>): number =>
    [...indices].reduce((sum, at) => sum + Math.ceil(steps[at]!.text.length / STEP_TEXT_WIDTH), 0);
  const lineBudget = roles.some(Boolean) ? MAX_LINES_WITH_SERVER : MAX_LINES;
  const isShort = linesOf(meaningful) <= lineBudget;
  const isRelevant = (at: number): boolean =>
    isShort ||
    roles[at] !== null ||
    deviating.some((deviation) => Math.abs(deviation - at) <= CONTEXT_STEPS) ||
    ((why === null || past.has(at + 1)) &&
      (causes.has(at) || similarSteps.get(similarityKey(steps[at]!))!.length <= MAX_REPEATS));
  const distanceOf = (at: number): number =>
    causes.has(at) ? 0 : Math.min(...keySteps.map((pivot) => Math.abs(pivot - at)));
  const rankOf = (at: number): number =>
    roles[at] === null ? ranks[at]! : SESSION_RANKS[roles[at]!];
  const others = meaningful
    .filter((at) => !shown.has(at) && isRelevant(at))
    .map((at) => ({ at, rank: causes.has(at) ? 0 : rankOf(at), distance: distanceOf(at) }))
    .toSorted((a, b) => a.rank - b.rank || a.distance - b.distance || b.at - a.at);
  for (const { at } of others) if (linesOf([...shown, at]) <= lineBudget) shown.add(at);

  // Never elide a single step: the line "1 step left out" would take as much space as the step.
  const isShownOrOutside = (at: number): boolean => shown.has(at) || steps[at] === undefined;
  return new Map(
    all
      .filter((at) => shown.has(at) || (isShownOrOutside(at - 1) && isShownOrOutside(at + 1)))
      .map((at) => [at, shownNotes(steps[at]!, isRelatedChange)]),
  );
};

/**
 * Shortens a step's notes, the lines of detail below it. Keeps the first two, the last four, and
 * the latest relevant note between them. The omitted notes are replaced by a count.
 */
const shownNotes = (
  { notes, diskCalls = [] }: WorldStep,
  isRelevant: (call: StepDiskCall) => boolean,
): readonly string[] => {
  const middle = notes.slice(2, 2 - MAX_NOTES);
  const relevant = new Set(diskCalls.filter(isRelevant).map(({ note }) => note));
  const at = middle.findLastIndex((_, index) => relevant.has(index + 2));
  const inner =
    at < 0
      ? elide(middle)
      : [...elide(middle.slice(0, at)), middle[at]!, ...elide(middle.slice(at + 1))];
  return notes.toSpliced(2, middle.length, ...inner);
};

const elide = (notes: readonly string[]): readonly string[] =>
  notes.length > 1 ? [`… ${notes.length} more`] : notes;

/** Follows the `cause` links back from the last step. Returns step indices, latest first. */
export const causalChain = (steps: readonly WorldStep[]): readonly number[] => {
  const chain: number[] = [];
  for (let at = steps.length - 1; at >= 0; at = (steps[at]!.cause ?? 0) - 1) chain.push(at);
  return chain;
};

export const isRecovery = ({ event, action }: WorldStep): boolean =>
  action === "restart" || event === "resume" || event === "heal" || event === "exit";

const tagOf = ({ event, message }: WorldStep): string =>
  event === "message" ? (message?.tag ?? "") : "";

/** Returns for each step whether the step only opens or closes a connection. */
export const handshakesOf = (steps: readonly WorldStep[]): readonly boolean[] =>
  requestsOf(steps).map(
    (request, at) =>
      steps[at]!.session?.role === "handshake" ||
      steps[at]!.segment !== undefined ||
      tagOf(steps[at]!) === FRAMING_LABELS.lastChunk ||
      REDIS_HANDSHAKE.test(tagOf(steps[request ?? at]!)),
  );

/** Whether a step is an asynchronous disk call inside `node_modules`. */
export const accessesPackage = ({ event, diskCalls }: WorldStep): boolean =>
  event === "disk" &&
  diskCalls?.[0]?.paths.some((path) => path.includes("/node_modules/")) === true;

/**
 * Returns the indices of the steps that rarely explain a failure: handshakes, routine database
 * statements, Redis script calls that fail with NOSCRIPT, and disk access inside `node_modules`.
 */
const noiseOf = (steps: readonly WorldStep[]): ReadonlySet<number> => {
  const handshakes = handshakesOf(steps);
  return new Set(
    steps.flatMap((step, at) => {
      if (bareLabelOf(step).startsWith("NOSCRIPT ")) return [(step.cause ?? 0) - 1, at];
      return handshakes[at]! || step.session?.role === "routine" || accessesPackage(step)
        ? [at]
        : [];
    }),
  );
};

const similarityKey = ({ text, node, from }: WorldStep): string =>
  `${node} ${from} ${text.replaceAll(/\d+/g, "")}`;
