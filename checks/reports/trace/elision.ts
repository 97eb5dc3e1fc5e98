/** Selects the steps of a world's trace that are relevant enough for a terminal. */
import { groupedBy } from "../../base/collections.ts";
import { isInjectedEvent } from "../../results/constants.ts";
import type { WorldStep, WorldTrace } from "../../results/world-report.ts";
import { REDIS_HANDSHAKE, type SessionRoles, sessionRoles } from "./sessions.ts";

/** A trace is filled up to about this many lines, if it has no more that must be shown. */
const MAX_LINES = 28;
/** With a real server it has more room, since a race shows only in the order of many statements. */
const MAX_LINES_WITH_SERVER = 48;
/** The usual room for the text of a step, in columns. */
export const LINE = 68;
const LAST_STEPS = 4;
const MAX_NOTES = 6;
/** Of the steps with notes, and of those with changes, only this many of the latest must be shown. */
const MAX_NOTABLE = 16;
/** A step that recurs more often than this is routine, like a heartbeat. */
const MAX_REPEATS = 4;

/** The steps on each side of a deviation that are shown even if they are routine. */
const CONTEXT = 2;

/** On the scale of `relevanceOf`. Without room for all, the statements that write go first. */
const SESSION_RANKS = { change: 0, read: 1, result: 2, routine: 3, handshake: 3 };

const HANDSHAKE = /^(?:connect \S+|connected|FIN|end of body)$/;

/** Returns the zero-based indices of the steps to show, each with the notes to show. */
export const shownSteps = ({ steps, why }: WorldTrace): ReadonlyMap<number, readonly string[]> => {
  const all = [...steps.keys()];
  const where = (is: (step: WorldStep) => boolean): number[] => all.filter((at) => is(steps[at]!));
  const roles = sessionRoles(steps);
  const noise = noiseOf(steps, roles);
  const signal = all.filter((at) => !noise.has(at));
  const deviating = where((step) => step.deviations.length > 0 || isInjectedEvent(step.event));
  const changing = where(({ observed }) => observed !== undefined).slice(-MAX_NOTABLE);
  const chain = chainOf(steps);
  const outcome = [...changing, ...chain.filter((at) => !noise.has(at)).slice(0, LAST_STEPS)];
  const { ranks, latestChanges, isRelatedChange } = relevanceOf(steps, outcome);
  const pivots = [
    ...deviating,
    ...where(isRecovery),
    ...changing,
    ...latestChanges.slice(-LAST_STEPS * 2),
    ...all.slice(-1),
  ];
  const noted = where(({ notes }) => notes.length > 0).slice(-MAX_NOTABLE);
  // The timers that lead to the last step are often those of its retries.
  const timers = chain.filter((at) => steps[at]!.event === "timer").slice(0, LAST_STEPS);
  const shown = new Set([...pivots, ...noted, ...signal.slice(-LAST_STEPS), ...timers]);

  const past = new Set(why?.past);
  const alike = groupedBy(steps, shapeOf);
  const causes = new Set([...shown].map((at) => (steps[at]!.cause ?? 0) - 1));
  const linesOf = (some: Iterable<number>): number =>
    [...some].reduce((sum, at) => sum + Math.ceil(steps[at]!.text.length / LINE), 0);
  const room = roles.some(Boolean) ? MAX_LINES_WITH_SERVER : MAX_LINES;
  const isShort = linesOf(signal) <= room;
  const isRelevant = (at: number): boolean =>
    isShort ||
    roles[at] !== null ||
    deviating.some((one) => Math.abs(one - at) <= CONTEXT) ||
    (past.has(at + 1) && (causes.has(at) || alike.get(shapeOf(steps[at]!))!.length <= MAX_REPEATS));
  const distanceOf = (at: number): number =>
    causes.has(at) ? 0 : Math.min(...pivots.map((pivot) => Math.abs(pivot - at)));
  const rankOf = (at: number): number =>
    roles[at] === null ? ranks[at]! : SESSION_RANKS[roles[at]!];
  const others = signal
    .filter((at) => !shown.has(at) && isRelevant(at))
    .map((at) => ({ at, rank: causes.has(at) ? 0 : rankOf(at), distance: distanceOf(at) }))
    .toSorted((a, b) => a.rank - b.rank || a.distance - b.distance || b.at - a.at);
  for (const { at } of others) if (linesOf([...shown, at]) <= room) shown.add(at);
  // A single step takes no more room than the line that would stand for it.
  const isThere = (at: number): boolean => shown.has(at) || steps[at] === undefined;
  return new Map(
    all
      .filter((at) => shown.has(at) || (isThere(at - 1) && isThere(at + 1)))
      .map((at) => [at, shownNotes(steps[at]!.notes, isRelatedChange)]),
  );
};

/** Of many notes the first two, the last ones, and the latest relevant one in between. */
const shownNotes = (
  notes: readonly string[],
  isRelevant: (note: string) => boolean,
): readonly string[] => {
  const middle = notes.slice(2, 2 - MAX_NOTES);
  const at = middle.findLastIndex(isRelevant);
  const inner =
    at < 0
      ? elide(middle)
      : [...elide(middle.slice(0, at)), middle[at]!, ...elide(middle.slice(at + 1))];
  return notes.toSpliced(2, middle.length, ...inner);
};

const elide = (notes: readonly string[]): readonly string[] =>
  notes.length > 1 ? [`… ${notes.length} more`] : notes;

/** The last step, its cause, the cause of that, and so on. */
const chainOf = (steps: readonly WorldStep[]): readonly number[] => {
  const chain: number[] = [];
  for (let at = steps.length - 1; at >= 0; at = (steps[at]!.cause ?? 0) - 1) chain.push(at);
  return chain;
};

const isRecovery = ({ event, action }: WorldStep): boolean =>
  action === "restart" || event === "resume" || event === "heal" || event === "exit";

const tagOf = ({ event, message }: WorldStep): string =>
  event === "message" ? (message?.tag ?? "") : "";

/** For each step, whether it only opens or closes a connection. */
export const handshakesOf = (
  steps: readonly WorldStep[],
  roles: SessionRoles,
): readonly boolean[] =>
  requestsOf(steps).map(
    (request, at) =>
      roles[at] === "handshake" ||
      HANDSHAKE.test(tagOf(steps[at]!)) ||
      REDIS_HANDSHAKE.test(tagOf(steps[request ?? at]!)),
  );

/** Handshakes, calls of scripts that Redis has yet to load, and packages that read their own files. */
const noiseOf = (steps: readonly WorldStep[], roles: SessionRoles): ReadonlySet<number> => {
  const handshakes = handshakesOf(steps, roles);
  return new Set(
    steps.flatMap((step, at) => {
      if (/^(?:#\d+ )?NOSCRIPT /.test(tagOf(step))) return [(step.cause ?? 0) - 1, at];
      const isOfPackage = step.event === "disk" && step.text.includes("/node_modules/");
      return handshakes[at]! || roles[at] === "routine" || isOfPackage ? [at] : [];
    }),
  );
};

const shapeOf = ({ text, node, from }: WorldStep): string =>
  `${node} ${from} ${text.replaceAll(/\d+/g, "")}`;

// Relates the steps of a world's trace to its outcome, by the paths and keys that they access.

/** A disk call or a request, as its label describes it. */
interface Access {
  /** The paths of a call, or the arguments of a request. */
  readonly names: readonly string[];
  readonly isChange: boolean;
}

const DISK_CALL = /^([a-z]+) (\S+?)(?: to (\S+?))?:?(?: |$)/;
const DISK_READ = /^(?:[fl]?stat|access|(?:open|read|close|scan)(?:dir)?|readlink|realpath)$/;
const DISK_CHANGE =
  /^(?:open \S+ \(w|(?:write|rename|(?:un|sym)?link|(?:mk|rm)dir|copyfile|ftruncate|f(?:data)?sync|[fl]?(?:chmod|utime)) )/;
const FAILURE = /: E[A-Z]+$/;
const READ_REQUEST = /(?:^|\.)(?:[hm]?get|head|read|list|exists|p?ttl)/i;
/** A word with a letter, since a number is seldom a key. Quoted text with spaces is none either. */
const WORD = /"[^"]* [^"]*"|[\w/.:@-]*[a-z][\w/.:@-]*/gi;

const diskAccess = (label: string): readonly Access[] => {
  const [, call = "", ...paths] = DISK_CALL.exec(label) ?? [];
  if (!DISK_READ.test(call) && !DISK_CHANGE.test(label)) return [];
  const isChange = DISK_CHANGE.test(label) && !FAILURE.test(label);
  return [{ names: paths.filter(Boolean), isChange }];
};

const requestAccess = (label: string): Access => {
  const [verb = "", ...words] = label.match(WORD) ?? [];
  return {
    names: words.filter((word) => !word.includes(" ")),
    isChange: !READ_REQUEST.test(verb),
  };
};

/** For each step, the index of the request to which it is the response; null if it is none. */
const requestsOf = (steps: readonly WorldStep[]): readonly (number | null)[] => {
  const requests: (number | null)[] = [];
  for (const { event, node, from, cause } of steps) {
    const at = (cause ?? 0) - 1;
    const isBack = event === "message" && steps[at]?.from === node && steps[at].node === from;
    // What follows a response is a new request.
    requests.push(isBack && requests[at] === null ? at : null);
  }
  return requests;
};

/** @param outcome the indices of the steps in which the violation shows. */
const relevanceOf = (steps: readonly WorldStep[], outcome: readonly number[]) => {
  const requests = requestsOf(steps);
  const onDisk = steps.map(({ event, node, text, notes }) =>
    [...(event === "disk" ? [text.slice(`${node}: `.length)] : []), ...notes].flatMap(diskAccess),
  );
  // A response counts as its request does.
  const accesses = steps.map(({ event }, at) =>
    event === "message"
      ? [requestAccess(steps[requests[at] ?? at]!.message?.tag ?? ""), ...onDisk[at]!]
      : onDisk[at]!,
  );
  const focus = [...new Set(outcome.flatMap((at) => accesses[at]!.flatMap(({ names }) => names)))];
  const isRelated = (name: string): boolean =>
    focus.some((one) => one === name || one.startsWith(`${name}/`));
  const rankOf = ({ names, isChange }: Access): number =>
    (names.some(isRelated) ? 0 : 2) + (isChange ? 0 : 1);
  const latest = new Map<string, number>();
  for (const [at, calls] of onDisk.entries())
    for (const name of calls.flatMap(({ names, isChange }) => (isChange ? names : [])))
      if (focus.includes(name)) latest.set(`${steps[at]!.node} ${name}`, at);
  return {
    /**
     * For each step: 0 if it changes what the outcome accesses, 1 if it reads that, 2 if it changes
     * something else, 3 if it reads that. A step that accesses nothing, like a timer, has 0.
     */
    ranks: accesses.map((some) => (some.length === 0 ? 0 : Math.min(...some.map(rankOf)))),
    /** For each host and each path that the outcome accesses, the latest step that changes it. */
    latestChanges: [...new Set(latest.values())].toSorted((a, b) => a - b),
    /** Whether a note is a synchronous disk call that changes what the outcome accesses. */
    isRelatedChange: (note: string) => diskAccess(note).some((access) => rankOf(access) === 0),
  };
};
