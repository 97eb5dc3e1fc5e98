/** Groups the entries of a log into the steps of a trace. */
import type { Entry } from "../kernel/log.ts";

/** The indices of some entries of one host. The first names the step. */
export type Group = readonly [number, ...number[]];

/**
 * An immediate joins the latest step of its host, and the answer to a disk call joins that call.
 * @param isNotable whether an entry shows something. It then joins only the step just before it, so
 * that all that a trace shows is in its true order.
 */
export const fold = (
  entries: readonly Entry[],
  isNotable: (at: number) => boolean,
): readonly Group[] => {
  const groups: [number, ...number[]][] = [];
  const groupOf: number[] = [];
  /** For each host, its latest step unless a fault has followed. */
  const latest = new Map<string | null, number>();
  for (const [at, entry] of entries.entries()) {
    const { kind, host, origin } = entry;
    const cause = isAnswer(entries, entry) ? groupOf[origin!.cause] : undefined;
    const group = latest.has(host) ? (kind === "immediate" ? latest.get(host) : cause) : undefined;
    const joins = group !== undefined && (group === groups.length - 1 || !isNotable(at));
    if (joins) groups[group]!.push(at);
    groupOf.push(joins ? group : groups.push([at]) - 1);
    if (origin === null) latest.delete(host);
    else if (!joins) latest.set(host, groups.length - 1);
  }
  return groups;
};

export const isAnswer = (entries: readonly Entry[], { kind, origin, label }: Entry): boolean => {
  const call = entries[origin?.cause ?? -1];
  return kind === "disk" && call?.kind === "disk" && label.startsWith(call.label);
};
