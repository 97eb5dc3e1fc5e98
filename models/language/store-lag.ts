/**
 * The past that a lagging member of a store may show to a transaction. The store keeps the earlier
 * states of each key apart, so it tells by their versions which of them can have existed together.
 */
import { equal } from "./collections.ts";
import { type Entry, entryOf, type Snapshot, type StoreState, valueAt } from "./store-state.ts";

interface PastEntry extends Entry {
  readonly key: unknown;
  /** The number of later states of the key. */
  readonly behind: number;
  /** The next version of the key, by which this state had ended; absent if it has none. */
  readonly next: number | undefined;
}

const pastOf = (state: StoreState, key: unknown): readonly PastEntry[] =>
  [...(valueAt(state["~older"], key) ?? []), entryOf(state, key)].map((entry, at, all) => ({
    ...entry,
    key,
    behind: all.length - 1 - at,
    next: all.slice(at + 1).find(({ version }) => version !== undefined)?.version,
  }));

const isBefore = ({ next }: PastEntry, { version }: PastEntry): boolean =>
  next !== undefined && version !== undefined && next <= version;

/**
 * The revision to report with stale entries. It precedes every change that has replaced one of them,
 * so a watch from this revision delivers those changes.
 */
const revisionOf = (state: StoreState, entries: readonly PastEntry[]): number => {
  const versions = entries.flatMap(({ version }) => version ?? []);
  if (versions.length > 0) return Math.max(...versions);
  const creation = Math.min(...entries.map(({ next = Infinity }) => next));
  return state["~log"]?.find(({ revision }) => revision === creation)?.previous ?? 0;
};

const snapshotOf = (state: StoreState, entries: readonly PastEntry[]): Snapshot => {
  const present = entries.filter(({ value }) => value !== undefined);
  const values = new Map(present.map(({ key, value }) => [key, value]));
  if (state.revision === undefined) return { values };
  const versions = new Map(present.map(({ key, version }) => [key, version!]));
  return { values, versions, revision: revisionOf(state, entries) };
};

/** The earlier snapshots of some keys in which the stalest key is `behind` writes behind. */
export const staleSnapshots = (
  state: StoreState,
  keys: readonly unknown[],
  behind: number,
): readonly Snapshot[] => {
  const distinctKeys = keys.filter(
    (key, at) => keys.findIndex((other) => equal(other, key)) === at,
  );
  let combinations: readonly (readonly PastEntry[])[] = [[]];
  for (const key of distinctKeys)
    combinations = combinations.flatMap((chosen) =>
      pastOf(state, key)
        .filter(
          (entry) => !chosen.some((other) => isBefore(entry, other) || isBefore(other, entry)),
        )
        .map((entry) => [...chosen, entry]),
    );
  return combinations
    .filter((entries) => Math.max(...entries.map((entry) => entry.behind)) === behind)
    .map((entries) => snapshotOf(state, entries));
};
