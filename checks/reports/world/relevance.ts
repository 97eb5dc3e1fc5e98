/**
 * Ranks the steps of a simulator trace by how likely they are to explain its violation. A step is
 * relevant if it accesses a file or key that the violating steps also access. Keys are guessed
 * from the text of requests, which is good enough for choosing what to print.
 */
import type { StepDiskCall, WorldStep } from "../../results/world-report.ts";

/** What a file system call or a network request reads or writes. */
interface Access {
  /** The paths of a file system call, or the arguments of a request that may be keys. */
  readonly names: readonly string[];
  readonly isChange: boolean;
}

const READ_REQUEST = /(?:^|\.)(?:[hm]?get|head|read|list|exists|p?ttl)/i;
/**
 * Matches the words of a request that may be keys of a store, such as `user:7` in `GET user:7`. A
 * word needs a letter, since a number is seldom a key. Quoted text with spaces is matched as a
 * whole, so that the caller can discard it.
 */
const WORD = /"[^"]* [^"]*"|[\w/.:@-]*[a-z][\w/.:@-]*/gi;

const diskAccess = ({ paths, isChange }: StepDiskCall): Access => ({ names: paths, isChange });

const requestAccess = (label: string): Access => {
  const [verb = "", ...words] = label.match(WORD) ?? [];
  return {
    names: words.filter((word) => !word.includes(" ")),
    isChange: !READ_REQUEST.test(verb),
  };
};

/** Returns for each step the index of the request that it responds to; null for other steps. */
export const requestsOf = (steps: readonly WorldStep[]): readonly (number | null)[] => {
  const requests: (number | null)[] = [];
  for (const { event, node, from, cause } of steps) {
    const index = (cause ?? 0) - 1;
    const isReply =
      event === "message" && steps[index]?.from === node && steps[index].node === from;
    // A message back to the sender of its cause is a response, unless the cause is itself a
    // response. So in an exchange A to B, B to A, A to B, the third message is a new request.
    requests.push(isReply && requests[index] === null ? index : null);
  }
  return requests;
};

/**
 * Relates each step to the violation, by the files and keys that both access.
 * @param outcome the indices of the steps in which the violation becomes visible.
 */
export const relevanceOf = (steps: readonly WorldStep[], outcome: readonly number[]) => {
  const requests = requestsOf(steps);
  const onDisk = steps.map(({ diskCalls = [] }) => diskCalls.map(diskAccess));
  // A response is treated as accessing the same keys as its request.
  const accesses = steps.map(({ event }, index) =>
    event === "message"
      ? [requestAccess(steps[requests[index] ?? index]!.message?.tag ?? ""), ...onDisk[index]!]
      : onDisk[index]!,
  );

  const outcomeNames = [
    ...new Set(outcome.flatMap((index) => accesses[index]!.flatMap(({ names }) => names))),
  ];
  const isRelated = (name: string): boolean =>
    outcomeNames.some((outcomeName) => outcomeName === name || outcomeName.startsWith(`${name}/`));
  const rankOf = ({ names, isChange }: Access): number =>
    (names.some(isRelated) ? 0 : 2) + (isChange ? 0 : 1);

  const latest = new Map<string, number>();
  for (const [index, calls] of onDisk.entries())
    for (const name of calls.flatMap(({ names, isChange }) => (isChange ? names : [])))
      if (outcomeNames.includes(name)) latest.set(`${steps[index]!.node} ${name}`, index);

  return {
    /**
     * The rank of each step; lower is more relevant. A write to a file or key that is involved in
     * the violation has rank 0, and a read has rank 1. Other writes have rank 2, and other reads
     * rank 3. A step that accesses nothing, such as a timer, cannot be shown to be unrelated, and
     * has rank 0.
     */
    ranks: accesses.map((stepAccesses) =>
      stepAccesses.length === 0 ? 0 : Math.min(...stepAccesses.map(rankOf)),
    ),
    /**
     * The indices of the steps in which a host last wrote a file that the violating steps access.
     * There is one such step for each host and file.
     */
    latestChanges: [...new Set(latest.values())].toSorted((a, b) => a - b),
    /** Whether a disk call writes to a file that is involved in the violation. */
    isRelatedChange: (call: StepDiskCall) => rankOf(diskAccess(call)) === 0,
  };
};
