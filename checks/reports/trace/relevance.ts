/** Relates the steps of a world's trace to its outcome, by the paths and keys that they access. */
import type { WorldStep } from "../../results/world-trace.ts";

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
export const requestsOf = (steps: readonly WorldStep[]): readonly (number | null)[] => {
  const requests: (number | null)[] = [];
  for (const { event, node, from, cause } of steps) {
    const at = (cause ?? 0) - 1;
    const isBack = event === "message" && steps[at]?.from === node && steps[at].node === from;
    // What follows a response is a new request.
    requests.push(isBack && requests[at] === null ? at : null);
  }
  return requests;
};

export interface Relevance {
  /**
   * For each step: 0 if it changes what the outcome accesses, 1 if it reads that, 2 if it changes
   * something else, 3 if it reads that. A step that accesses nothing, like a timer, has 0.
   */
  readonly ranks: readonly number[];
  /** For each host and each path that the outcome accesses, the latest step that changes it. */
  readonly latestChanges: readonly number[];
  /** Whether a note is a synchronous disk call that changes what the outcome accesses. */
  readonly isRelatedChange: (note: string) => boolean;
}

/** @param outcome the indices of the steps in which the violation shows. */
export const relevanceOf = (steps: readonly WorldStep[], outcome: readonly number[]): Relevance => {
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
    ranks: accesses.map((some) => (some.length === 0 ? 0 : Math.min(...some.map(rankOf)))),
    latestChanges: [...new Set(latest.values())].toSorted((a, b) => a - b),
    isRelatedChange: (note) => diskAccess(note).some((access) => rankOf(access) === 0),
  };
};
