/**
 * Finds the races of synchronous calls on a shared disk. The simulator runs a step atomically, so
 * it cannot try such a race, and leaves the verdict open.
 *
 * The table spans a search, since one run rarely shows both sides: of two hosts that test for a lock
 * file, only the first writes it. As in the lockset algorithm, uses under a common lock do not race.
 */
import { posix } from "node:path";
import type { Run } from "../kernel/interfaces.ts";

/** A path that a host has created exclusively, as with the flag `wx`. */
export interface PathLock {
  readonly path: string;
  /** Whether one step has created and removed it, so that no run can test a host that finds it. */
  isBrief: boolean;
}

export interface PathUse {
  readonly host: string;
  /** The path that is written. With a final slash, it stands for any new entry of a directory. */
  readonly path: string;
  readonly wasPresent: boolean;
  /**
   * The path that the same step has read before its write, or null. If that is not `path` itself,
   * both names include the state of their file (`withState`).
   */
  readonly readPath: string | null;
  readonly locks: readonly PathLock[];
}

/**
 * Names a path together with what a step has found there. Two steps that each write what the other
 * has read race only if they start from the same contents; otherwise, they take turns.
 */
export const withState = (path: string, state: string): string => `${path}\0${state}`;

/** The name under which the listing of a path's directory is recorded. */
export const listingOf = (path: string): string => posix.join(posix.dirname(path), "/");

export const shareLock = (left: readonly PathLock[], right: readonly PathLock[]): boolean =>
  left.some(({ path }) => right.some((lock) => lock.path === path));

/** Whether `other` could change what `use` has read, before `use` writes. */
const canIntervene = (use: PathUse, other: PathUse): boolean => {
  if (use.host === other.host || use.readPath !== other.path) return false;
  const isMutual = other.readPath === use.path;
  const isOnSameState = use.path === other.path && use.wasPresent === other.wasPresent;
  return (isMutual || isOnSameState) && !shareLock(use.locks, other.locks);
};

/** Names with random parts would fill the table, so it forgets the oldest paths beyond this many. */
const MAX_PATHS = 10_000;
/** Likewise, it forgets the oldest uses of a path beyond this many. */
const MAX_USES = 100;

const dropOldest = (map: Map<string, unknown>, limit: number): void => {
  for (const key of map.keys()) {
    if (map.size <= limit) return;
    map.delete(key);
  }
};

/** The uses of one disk in all runs of a search. */
class UseTable {
  /** The first path on which a race was found. Reports name only that one. */
  racyPath: string | null = null;
  readonly #uses = new Map<string, Map<string, PathUse>>();

  addRun(uses: readonly PathUse[]): void {
    for (const use of uses) {
      if (this.racyPath !== null) return;
      this.#add({ ...use, locks: use.locks.filter(({ isBrief }) => !isBrief) });
    }
    dropOldest(this.#uses, MAX_PATHS);
  }

  #add(use: PathUse): void {
    const { host, path, wasPresent, readPath, locks } = use;
    const key = JSON.stringify([host, wasPresent, readPath, locks.map((lock) => lock.path)]);
    const known = this.#uses.getOrInsertComputed(path, () => new Map());
    if (known.has(key)) return;
    known.set(key, use);

    for (const other of this.#uses.get(readPath ?? path)?.values() ?? [])
      if (canIntervene(use, other) || canIntervene(other, use))
        this.racyPath = (readPath ?? path).split("\0", 1)[0]!;
    dropOldest(known, MAX_USES);
  }
}

const tables = new WeakMap<object, Map<string, UseTable>>();

/**
 * Adds the uses of a finished run, and records an assumption if the search has shown a race.
 * @param disk identifies the disk in all runs.
 */
export const reportPathRaces = (run: Run, disk: string, uses: readonly PathUse[]): void => {
  const ofSearch = tables.getOrInsertComputed(run.search, () => new Map());
  const table: UseTable = ofSearch.getOrInsertComputed(disk, () => new UseTable());
  table.addRun(uses);
  if (table.racyPath !== null) run.assume({ kind: "disk-race", path: table.racyPath }, "pass");
};
