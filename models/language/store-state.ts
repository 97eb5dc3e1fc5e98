/** The state of a store, and the one function that changes its keys. */
import { equal, ownKey, put, remove } from "./collections.ts";
import type { NodeId } from "./protocol-values.ts";
import type { DeclaredStore } from "./store-names.ts";
import { nextVersion } from "./store-version.ts";

/** The state of one key. It has no value if it is absent. */
export interface Entry {
  readonly value?: unknown;
  readonly version?: number;
}

/** A key with its new value, or without a value if it is deleted. */
export interface Change {
  readonly key: unknown;
  readonly value?: unknown;
}

/** The changes that one operation has made. */
export interface Commit {
  /** The store's revision before these changes. */
  readonly previous?: number;
  /** The revision after them. A compaction removes it, so that no watch resumes from before. */
  readonly revision?: number;
  readonly changes: readonly (Change & { readonly before: Entry })[];
}

/** What identifies a watch. */
export interface Watcher {
  readonly client: NodeId;
  readonly prefix?: unknown;
}

export interface Watch extends Watcher {
  readonly id?: unknown;
  /** How often the client had restarted when it asked. After a restart it ignores the watch. */
  readonly "~restarts": number;
}

/** An operation of an `ordered` store that is still in flight after its `Failed`. */
export interface LateEffect {
  /** A number that distinguishes this operation from the other late ones of its client. */
  readonly serial: number;
  /** Whether the store has served a later request of the client, so that it has no effect. */
  readonly isOvertaken: boolean;
}

/** Keys with their values. It has no versions and no revision if the store compares values. */
export interface Snapshot {
  readonly values: ReadonlyMap<unknown, unknown>;
  /** Without a `revision`, a version outlives its key's deletion, so that it never recurs. */
  readonly versions?: ReadonlyMap<unknown, number>;
  /** Only for a store in `stores`: the version that its last change has issued. */
  readonly revision?: number;
}

/** The checker hides from users the fields whose names begin with `~`. */
export interface StoreState extends Snapshot {
  readonly watches?: ReadonlySet<Watch>;
  /** The keys that may expire; absent if there are none. */
  readonly expiring?: ReadonlySet<unknown>;
  /** For an `ordered` store, the late effects of each client, oldest first. */
  readonly "~late"?: ReadonlyMap<NodeId, readonly LateEffect[]>;
  /** The earlier states of each key, oldest first, for stale reads. */
  readonly "~older"?: ReadonlyMap<unknown, readonly Entry[]>;
  /** The last commits, oldest first, for stale listings and for watches that start in the past. */
  readonly "~log"?: readonly Commit[];
  /** The watchers for which a `BreakWatch` is in flight. It outlasts its watch, and is reused. */
  readonly "~breakable"?: ReadonlySet<Watcher>;
}

export const storeState = (
  { compare, isNamed, firstVersion: revision }: DeclaredStore,
  entries: Iterable<readonly unknown[]>,
): StoreState => {
  const values = new Map([...entries].map(([key, value]) => [key, value]));
  if (compare === "value") return { values };
  const versions = new Map([...values.keys()].map((key) => [key, revision]));
  return { values, versions, ...(isNamed && { revision }) };
};

export const valueAt = <T>(map: ReadonlyMap<unknown, T> | undefined, key: unknown): T | undefined =>
  map?.get(ownKey(map, key));

export const entryOf = ({ values, versions }: Snapshot, key: unknown): Entry => {
  const [value, version] = [valueAt(values, key), valueAt(versions, key)];
  return value === undefined ? {} : { value, ...(version !== undefined && { version }) };
};

/** Returns the part of a snapshot whose keys satisfy a predicate. */
export const snapshotWhere = (
  { values, versions, revision }: Snapshot,
  isShown: (key: unknown) => boolean,
): Snapshot => ({
  values: new Map([...values].filter(([key]) => isShown(key))),
  ...(versions && { versions: new Map([...versions].filter(([key]) => isShown(key))) }),
  ...(revision !== undefined && { revision }),
});

/** The last `count` items of a list. */
export const lastOf = <T>(items: readonly T[] = [], count = 0): readonly T[] =>
  count === 0 ? [] : items.slice(-count);

const withEntry = <T extends Snapshot>(state: T, key: unknown, { value, version }: Entry): T => {
  const { values, versions, revision } = state;
  if (value !== undefined)
    return {
      ...state,
      values: put(values, key, value),
      ...(versions && { versions: put(versions, key, version) }),
    };
  return {
    ...state,
    values: remove(values, key),
    ...(versions && revision !== undefined && { versions: remove(versions, key) }),
  };
};

/** The keys as they were `count` commits ago; null if the log is shorter. */
export const snapshotBefore = (state: StoreState, count: number): Snapshot | null => {
  const undone = lastOf(state["~log"], count);
  if (undone.length < count) return null;
  let snapshot: Snapshot = state;
  for (const { previous, changes } of undone.toReversed()) {
    for (const { key, before } of changes) snapshot = withEntry(snapshot, key, before);
    if (previous !== undefined) snapshot = { ...snapshot, revision: previous };
  }
  return snapshot;
};

/** How much of its past a store must remember in a scenario. */
export interface Retention {
  /** The number of earlier states of each key. */
  readonly entries: number;
  readonly commits: number;
}

/**
 * Applies changes of distinct keys atomically. The deletion of an absent key is no change.
 * @returns the next state, and the commit; null if nothing has changed.
 */
export const commit = (
  state: StoreState,
  wanted: readonly Change[],
  retention: Retention,
): readonly [StoreState, Commit | null] => {
  const changes = wanted
    .map((change) => ({ ...change, before: entryOf(state, change.key) }))
    .filter(({ value, before }) => value !== undefined || before.value !== undefined);
  if (changes.length === 0) return [state, null];

  const { revision: previous } = state;
  const made: Commit =
    previous === undefined ? { changes } : { previous, revision: nextVersion(previous), changes };
  let next = made.revision === undefined ? state : { ...state, revision: made.revision };
  for (const { key, value, before } of changes) {
    const version = made.revision ?? nextVersion(valueAt(state.versions, key));
    next = withOlder(withEntry(next, key, { value, version }), key, before, retention.entries);
  }
  if (retention.commits === 0) return [next, made];

  const { "~log": log = [] } = state;
  const extended = isCompacting(state)
    ? [...log.slice(0, -1), { ...log.at(-1)!, changes }]
    : [...log, made];
  return [{ ...next, "~log": lastOf(extended, retention.commits) }, made];
};

/** Whether a compaction will remove the next commit. The log then ends with an entry without changes. */
export const isCompacting = (state: StoreState): boolean =>
  state["~log"]?.at(-1)?.changes.length === 0;

const withOlder = (state: StoreState, key: unknown, before: Entry, kept: number): StoreState => {
  if (kept === 0 || equal(before, entryOf(state, key))) return state;
  const { "~older": older = new Map<unknown, readonly Entry[]>() } = state;
  const entries = lastOf([...(valueAt(older, key) ?? []), before], kept);
  return { ...state, "~older": put(older, key, entries) };
};
