/** Groups the entries of a log into the steps of a trace. */
import type { Entry } from "../kernel/log.ts";

/** The indices of some entries of one host. The first names the step. */
export type Group = readonly [number, ...number[]];

/**
 * An immediate joins the latest step of its host, or the disk call that it answers.
 * @param isNotable whether an entry shows something. To keep all that a trace shows in its true
 * order, such an entry passes no step but other disk calls, and none at all if it has notes.
 */
export const fold = (
  entries: readonly Entry[],
  isNotable: (at: number) => boolean,
): readonly Group[] => {
  const groups: [number, ...number[]][] = [];
  const groupOf: number[] = [];
  /** For each host, its latest step unless a fault has followed. */
  const latest = new Map<string | null, number>();
  /** The latest step that a notable entry must not pass. */
  let barrier = 0;
  for (const [at, entry] of entries.entries()) {
    const { kind, host, origin, notes } = entry;
    const own = kind === "immediate" ? latest.get(host) : undefined;
    const group = own !== undefined && isAnswer(entries, entry) ? groupOf[origin!.cause] : own;
    const isStrict = notes.length > 0 || at === entries.length - 1;
    const earliest = isStrict ? groups.length - 1 : isNotable(at) ? barrier : 0;
    const joins = group !== undefined && group >= earliest;
    if (joins) groups[group]!.push(at);
    groupOf.push(joins ? group : groups.push([at]) - 1);
    if (isNotable(at) || (!joins && kind !== "disk")) barrier = Math.max(barrier, groupOf[at]!);
    if (origin === null) latest.delete(host);
    else if (!joins) latest.set(host, groups.length - 1);
  }
  return groups;
};

/** Whether an entry is the callback of a disk call. */
export const isAnswer = (entries: readonly Entry[], { kind, origin }: Entry): boolean =>
  kind === "immediate" && entries[origin?.cause ?? -1]?.kind === "disk";

/** The notes of a disk call are its result, which belongs to its label. */
export const notesOf = ({ kind, notes }: Entry): readonly string[] =>
  kind === "disk" ? [] : notes;
