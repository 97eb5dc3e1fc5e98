/** Indexes the appends and reads of one list, and infers its version order. */
import type { History } from "./history.ts";
import { type Name, type Prefix, type Step, whole } from "./steps.ts";
import { type Writes, writesOf } from "./writes.ts";

export interface List extends Writes {
  readonly reads: readonly Read[];
  /** The longest read of the list. In a correct history every other read is a prefix of it. */
  readonly longest: Prefix;
  readonly longestBy: number;
  /** The version order: the longest read, without garbage, aborted or duplicate elements. */
  readonly versions: readonly Step[];
  /** The position of each element in the list's version order. */
  readonly positionOf: ReadonlyMap<Name | null, number>;
}

export interface Read extends Prefix {
  readonly by: number;
  /** The last element that was read; undefined for an empty list. */
  readonly last: Name | undefined;
  /** Whether this read is a prefix of the longest read of the list. */
  readonly isPrefix: boolean;
  /**
   * Whether the reading transaction itself appended the last element it read; such a read implies
   * no dependency.
   */
  readonly isOwn: boolean;
}

export const listOf = (history: History, key: number): List => {
  const { name, steps, writeOf, lastOf } = writesOf(history, key);
  const { longest: elements, longestBy } = history.keys[key]!;
  const versions: Step[] = [];
  const positionOf = new Map<Name | null, number>();
  for (const element of elements) {
    const append = writeOf.get(element);
    const isInvalid = append === undefined || history.outcomes[append.by] === "aborted";
    if (isInvalid || positionOf.has(element)) continue;
    positionOf.set(element, versions.length);
    versions.push(append);
  }
  const reads = steps
    .filter(({ isWrite }) => !isWrite)
    .map(({ by, source, length }): Read => {
      history.poll();
      const last = length === 0 ? undefined : source[length - 1];
      const isOwn = last !== undefined && writeOf.get(last)?.by === by;
      return { by, source, length, last, isOwn, isPrefix: haveSameStart(source, elements, length) };
    });
  const longest = whole(elements);
  return { name, steps, writeOf, lastOf, reads, longest, longestBy, versions, positionOf };
};

export const haveSameStart = (
  one: readonly Name[],
  other: readonly Name[],
  length: number,
): boolean => {
  if (one !== other) for (let at = 0; at < length; at++) if (one[at] !== other[at]) return false;
  return true;
};
