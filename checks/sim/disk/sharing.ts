/**
 * Watches the system calls of a process whose disk other hosts use too, for signs that it matters
 * that the simulator runs the synchronous calls of a step atomically.
 */
import { posix } from "node:path";
import { getOrCreate } from "../../base/collections.ts";
import { orNull } from "../../base/values.ts";
import type { Run } from "../kernel/interfaces.ts";
import { LATENCY } from "../kernel/time.ts";
import type { SystemCall } from "./call.ts";
import type { Inode } from "./inode.ts";
import { FS_CONSTANTS, isWriting } from "./open-flags.ts";
import { type PathLock, type PathUse, reportPathRaces, shareLock } from "./path-uses.ts";
import type { PathOrFd, System } from "./system.ts";

interface Access {
  readonly host: string;
  readonly time: number;
  readonly locks: readonly PathLock[];
}

/** What the hosts of one disk have done in a run. */
interface DiskActivity {
  readonly uses: PathUse[];
  /** For each path, the latest attempt of each host to open it for reading. */
  readonly readers: Map<string, Map<string, Access>>;
  /** The writes that have taken effect at once although the disk was slow, with their real end. */
  readonly earlyWrites: Map<string, { readonly host: string; readonly end: number }>;
}

const createActivities = (run: Run): Map<string, DiskActivity> => {
  const activities = new Map<string, DiskActivity>();
  run.onEnd.push(() => {
    for (const [disk, { uses }] of activities) reportPathRaces(run, disk, uses);
  });
  return activities;
};

/** A path without symbolic links, and its inode before a call. */
interface Place {
  readonly path: string;
  readonly inode: Inode | undefined;
}

interface Read {
  readonly wasPresent: boolean;
  readonly operation: number;
  readonly locks: readonly PathLock[];
}

const IGNORED = /^(?:close|closedir|fsync|fdatasync)$/;
const FOLLOWS_NO_LINK = /^(?:l\w+|symlink|readlink|unlink|rename|rmdir|mkdir)$/;
const LISTS = /^(?:scandir|readdir)$/;
/** How many of its latest exclusive creations can count as the locks of a process. */
const MAX_LOCKS = 8;
/** How many of the latest missing paths of a step can count as its reason to create another. */
const MAX_MISSING = 8;

export class SharedDiskWatch {
  readonly #system: System;
  readonly #activity: DiskActivity;
  #locks: (PathLock & { readonly inode: Inode | null; readonly step: number })[] = [];
  #step = -1;
  /** The first synchronous read of each path in the current step. A listing has a final slash. */
  readonly #reads = new Map<string, Read>();
  #missing: string[] = [];
  /** The paths that the current step has written, and whether each was present before. */
  readonly #written = new Map<string, boolean>();
  /** The files that the current step has created or truncated. */
  readonly #emptied = new Set<string>();
  /** When the slow calls of the current step would really end. */
  #stalledUntil = 0;

  /** @param disk identifies the disk in all runs. */
  constructor(system: System, disk: string) {
    this.#system = system;
    this.#activity = getOrCreate(system.incarnation.run.extension(createActivities), disk, () => ({
      uses: [],
      readers: new Map(),
      earlyWrites: new Map(),
    }));
  }

  /** Notes that the next synchronous call is slow. */
  stall(delay: number): void {
    this.#enterStep();
    this.#stalledUntil = this.#system.incarnation.run.now + delay;
  }

  /**
   * Call this before a system call, and its result after it.
   * @param operation numbers the synchronous `fs` function that makes the call; null if it is
   * asynchronous. What a function reads for its own purposes, as `rmSync` does, is no race.
   */
  observe(call: SystemCall, operation: number | null): (hasSucceeded: boolean) => void {
    const { name, effect, flags = 0 } = call;
    if (IGNORED.test(name)) return () => {};
    this.#enterStep();
    const follows = !FOLLOWS_NO_LINK.test(name);
    const target = this.#placeOf(call.target, follows);
    const dest = call.dest === undefined ? null : this.#placeOf(call.dest, follows);
    const changed = name === "rename" ? [target, dest!] : [dest ?? target];
    const locks = this.#heldLocks();

    return (hasSucceeded) => {
      const isOpen = name === "open";
      if (isOpen && !isWriting(flags)) this.#noteReader(target.path, locks);
      if (name === "copyfile") this.#noteRead(target, operation, locks);

      const isUnchanged = (call.keepsContents || call.isIdempotent) && target.inode !== undefined;
      if (!hasSucceeded) for (const place of changed) this.#noteRead(place, operation, locks);
      else if (effect !== "reads" && !isUnchanged) {
        if (call.isExclusive) this.#acquire(changed[0]!.path);
        const allLocks = call.isExclusive ? this.#heldLocks() : locks;
        for (const place of changed) this.#noteWrite(call, place, operation, allLocks);
      } else if (LISTS.test(name))
        this.#noteRead({ ...target, path: posix.join(target.path, "/") }, operation, locks);
      else if (effect === "reads" && !isWriting(flags)) this.#noteRead(target, operation, locks);

      if (isOpen && hasSucceeded && (!target.inode || flags & FS_CONSTANTS.O_TRUNC))
        this.#emptied.add(target.path);
    };
  }

  #enterStep(): void {
    const { steps } = this.#system.incarnation.run;
    if (steps === this.#step) return;
    this.#step = steps;
    this.#stalledUntil = 0;
    this.#missing = [];
    for (const ofStep of [this.#reads, this.#written, this.#emptied]) ofStep.clear();
  }

  #placeOf(target: PathOrFd, followsLast: boolean): Place {
    const path = this.#system.resolve(this.#system.pathOf(target));
    const place = orNull(() => this.#system.volume.locate(path, followsLast));
    return { path: place ? place.directory.path + place.name : path, inode: place?.inode };
  }

  #acquire(path: string): void {
    const inode = this.#system.volume.lookUp(path, false);
    const lock = { path, inode, step: this.#step, isBrief: false };
    this.#locks = [...this.#locks.slice(1 - MAX_LOCKS), lock];
  }

  #heldLocks(): readonly PathLock[] {
    const { volume } = this.#system;
    this.#locks = this.#locks.filter(({ path, inode }) => volume.lookUp(path, false) === inode);
    return this.#locks;
  }

  #noteReader(path: string, locks: readonly PathLock[]): void {
    const { run, machine } = this.#system.incarnation;
    const readers = getOrCreate(this.#activity.readers, path, () => new Map());
    readers.set(machine.name, { host: machine.name, time: run.now, locks });
  }

  #noteRead({ path, inode }: Place, operation: number | null, locks: readonly PathLock[]): void {
    if (operation === null || this.#reads.has(path)) return;
    this.#reads.set(path, { wasPresent: inode !== undefined, operation, locks });
    if (inode === undefined) this.#missing = [...this.#missing.slice(1 - MAX_MISSING), path];
  }

  #noteWrite(
    call: SystemCall,
    { path, inode }: Place,
    operation: number | null,
    locks: readonly PathLock[],
  ): void {
    const host = this.#system.incarnation.machine.name;
    const wasPresent = getOrCreate(this.#written, path, () => inode !== undefined);
    const { uses } = this.#activity;
    uses.push({ host, path, wasPresent, readPath: null, locks });
    if (call.name === "write" && this.#emptied.has(path)) this.#checkForReader(path, locks);
    this.#checkForEarlyWrite(path);
    if (/^(?:unlink|rmdir|rename)$/.test(call.name))
      for (const lock of this.#locks)
        if (lock.path === path && lock.step === this.#step) lock.isBrief = true;
    if (operation === null || call.isIdempotent) return;

    /** Records that the write of `written` may rest on the read of `source`. */
    const addDependency = (source: string, readPath: string, written: string): void => {
      const read = this.#reads.get(source);
      if (read === undefined || read.operation === operation) return;
      const held = read.locks.filter((lock) => locks.includes(lock));
      uses.push({ host, path: written, wasPresent, readPath, locks: held });
    };
    const listing = posix.join(posix.dirname(path), "/");
    addDependency(this.#reads.has(path) ? path : listing, path, path);
    if (inode !== undefined) return;
    addDependency(listing, listing, listing);
    for (const missing of this.#missing) addDependency(missing, missing, path);
  }

  /** A host that has opened the file too recently to have told anyone could have found it empty. */
  #checkForReader(path: string, locks: readonly PathLock[]): void {
    const { run, machine } = this.#system.incarnation;
    for (const reader of this.#activity.readers.get(path)?.values() ?? []) {
      const isConcurrent = reader.host !== machine.name && run.now - reader.time < LATENCY;
      if (isConcurrent && !shareLock(reader.locks, locks))
        run.assume({ kind: "half-written-file", path }, "pass");
    }
  }

  #checkForEarlyWrite(path: string): void {
    const { run, machine } = this.#system.incarnation;
    const { earlyWrites } = this.#activity;
    const early = earlyWrites.get(path);
    if (early !== undefined && early.host !== machine.name && run.now < early.end)
      run.assume({ kind: "overtaken-write", path }, "pass");
    if (this.#stalledUntil > run.now)
      earlyWrites.set(path, { host: machine.name, end: this.#stalledUntil });
  }
}

/** Returns null if the process has its disk to itself. */
export const watchIfShared = (system: System): SharedDiskWatch | null => {
  const hosts = system.incarnation.machine.colocated();
  return hosts.length > 1 ? new SharedDiskWatch(system, hosts[0]!.name) : null;
};
