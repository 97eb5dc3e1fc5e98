/**
 * Watches the system calls of a process whose disk other hosts use too, for signs that it matters
 * that the simulator runs the synchronous calls of a step atomically.
 */
import { posix } from "node:path";
import { orNull } from "../../base/values.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { SystemCall } from "./call.ts";
import { File } from "./file.ts";
import type { Inode } from "./inode.ts";
import { FS_CONSTANTS, isWriting } from "./open-flags.ts";
import { type Access, CallHistory, OverlapWatch } from "./overlaps.ts";
import { listingOf, type PathLock, type PathUse, reportPathRaces, withState } from "./path-uses.ts";
import type { PathOrFd, System } from "./system.ts";

/** What the hosts of one disk have done in a run. */
interface DiskActivity {
  readonly uses: PathUse[];
  readonly calls: CallHistory;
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
  /** Tells most contents apart, in all runs. It is empty if the path is missing. */
  readonly state: string;
}

/** A synchronous call of the current step. */
interface EarlierCall {
  readonly operation: number;
  readonly locks: readonly PathLock[];
}

const heldSince = (earlier: EarlierCall, locks: readonly PathLock[]): PathLock[] =>
  earlier.locks.filter((lock) => locks.includes(lock));

/** How many of the last bytes of a file stand for its contents. */
const STATE_BYTES = 256;
const NEWLINE = 10;

const stateOf = (inode: Inode | undefined): string => {
  if (!(inode instanceof File)) return inode === undefined ? "" : "present";
  return `${inode.size} ${inode.view().subarray(-STATE_BYTES).toString("latin1")}`;
};

const IGNORED = /^(?:close|closedir|fsync|fdatasync)$/;
const FOLLOWS_NO_LINK = /^(?:l\w+|symlink|readlink|unlink|rename|rmdir|mkdir)$/;
const SETS_ATTRIBUTE = /(?:chmod|chown|utimes?)$/;
const LISTS = /^(?:scandir|readdir)$/;
/** How many of its latest exclusive creations can count as the locks of a process. */
const MAX_LOCKS = 8;
/** How many of the latest reads of a step can count as its reason to write another path. */
const MAX_REASONS = 16;

export class SharedDiskWatch {
  readonly #system: System;
  readonly #activity: DiskActivity;
  readonly #overlaps: OverlapWatch;
  #locks: (PathLock & { readonly inode: Inode | null; readonly step: number })[] = [];
  #step = -1;
  /** The first synchronous read of each path in the current step. A listing has a final slash. */
  readonly #reads = new Map<string, EarlierCall>();
  #reasons: Place[] = [];
  /** The paths that the current step has written, and the state of each before. */
  readonly #written = new Map<string, string>();
  /** The paths that the current step has removed or written in place, and so may not be done with. */
  readonly #unfinished = new Map<string, EarlierCall & { readonly endsLine: boolean }>();
  /** The files that the current step has created or truncated. */
  readonly #emptied = new Set<string>();
  /** When the slow calls of the current step would really end. */
  #stalledUntil = 0;

  /** @param disk identifies the disk in all runs. */
  constructor(system: System, disk: string) {
    this.#system = system;
    this.#activity = system.incarnation.run
      .extension(createActivities)
      .getOrInsertComputed(disk, () => ({
        uses: [],
        calls: new CallHistory(),
        earlyWrites: new Map(),
      }));
    const { calls, uses } = this.#activity;
    this.#overlaps = new OverlapWatch(system.incarnation, calls, uses);
  }

  /** Notes that the next synchronous call is slow. */
  stall(delay: number): void {
    this.#enterStep();
    this.#stalledUntil = this.#system.incarnation.run.now + delay;
  }

  /**
   * Records a system call that is about to run. Returns the function to call once it has ended.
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
      const isUnchanged = (call.keepsContents || call.isIdempotent) && target.inode !== undefined;
      const isChange = hasSucceeded && effect !== "reads" && !isUnchanged;
      const used = LISTS.test(name) ? { ...target, path: posix.join(target.path, "/") } : target;
      const places = dest === null ? [used] : [used, dest];
      const access = this.#overlaps.nextAccess(operation, locks);

      for (const { path } of places) this.#overlaps.add("uses", path, access);
      if (isOpen && !isWriting(flags)) this.#overlaps.add("opens to read", target.path, access);
      const needsPath = (effect === "reads" && name !== "access") || name === "copyfile";
      if (hasSucceeded && needsPath && typeof call.target === "string")
        this.#noteReliance(target.path, access);
      if (name === "copyfile") this.#noteRead(target, operation, locks);

      if (!hasSucceeded) for (const place of changed) this.#noteRead(place, operation, locks);
      else if (isChange) {
        if (call.isExclusive) this.#acquire(changed[0]!.path);
        const allLocks = call.isExclusive ? this.#heldLocks() : locks;
        for (const place of changed) this.#noteChange(call, place, { ...access, locks: allLocks });
        for (const place of changed) this.#noteWrite(call, place, operation, allLocks);
      } else if (effect === "reads" && !isWriting(flags)) this.#noteRead(used, operation, locks);

      if (isOpen && hasSucceeded && (!target.inode || flags & FS_CONSTANTS.O_TRUNC))
        this.#emptied.add(target.path);
      if (name === "copyfile" && hasSucceeded) this.#emptied.add(dest!.path);
      const isSignal = isChange && !SETS_ATTRIBUTE.test(name);
      for (const place of places)
        this.#overlaps.finish(place.path, access, isSignal && changed.includes(place));
    };
  }

  #enterStep(): void {
    const { steps } = this.#system.incarnation.run;
    if (steps === this.#step) return;
    this.#step = steps;
    this.#stalledUntil = 0;
    this.#reasons = [];
    for (const ofStep of [this.#reads, this.#written, this.#unfinished, this.#emptied])
      ofStep.clear();
  }

  #placeOf(target: PathOrFd, followsLast: boolean): Place {
    const path = this.#system.resolve(this.#system.pathOf(target));
    const place = orNull(() => this.#system.volume.locate(path, followsLast));
    const inode = place?.inode;
    return { path: place ? place.directory.path + place.name : path, inode, state: stateOf(inode) };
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

  #noteRead(place: Place, operation: number | null, locks: readonly PathLock[]): void {
    if (operation === null || this.#reads.has(place.path)) return;
    this.#reads.set(place.path, { operation, locks });
    this.#reasons = [...this.#reasons.slice(1 - MAX_REASONS), place];
  }

  #noteWrite(
    call: SystemCall,
    place: Place,
    operation: number | null,
    locks: readonly PathLock[],
  ): void {
    const { path, inode } = place;
    const host = this.#system.incarnation.machine.name;
    const state = this.#written.getOrInsertComputed(path, () => place.state);
    const wasPresent = state !== "";
    const { uses } = this.#activity;
    uses.push({ host, path, wasPresent, readPath: null, locks });
    this.#checkForEarlyWrite(path);
    if (/^(?:unlink|rmdir|rename)$/.test(call.name))
      for (const lock of this.#locks)
        if (lock.path === path && lock.step === this.#step) lock.isBrief = true;
    if (operation === null || call.isIdempotent) return;

    /** Records that the write of `written` may rest on the read of `source`. */
    const addDependency = (source: string, readPath: string, written: string): void => {
      const read = this.#reads.get(source);
      if (read === undefined || read.operation === operation) return;
      uses.push({ host, path: written, wasPresent, readPath, locks: heldSince(read, locks) });
    };
    const listing = listingOf(path);
    addDependency(this.#reads.has(path) ? path : listing, path, path);
    if (inode === undefined) addDependency(listing, listing, listing);
    for (const reason of this.#reasons)
      if (reason.path !== path)
        addDependency(reason.path, withState(reason.path, reason.state), withState(path, state));
  }

  #noteReliance(path: string, access: Access): void {
    const { operation, locks } = access;
    const read = this.#reads.get(path) ?? this.#reads.get(listingOf(path));
    if (operation === null || read === undefined || read.operation === operation) return;
    if (!this.#written.has(path))
      this.#overlaps.add("relies", path, { ...access, locks: heldSince(read, locks) });
  }

  #noteChange({ name, effect }: SystemCall, { path, inode }: Place, access: Access): void {
    const { operation, locks } = access;
    const result = this.#placeOf(path, false).inode;
    const isWrite = name === "write" || (name === "copyfile" && effect === "grows");
    if (isWrite && this.#emptied.has(path)) this.#overlaps.add("fills", path, access);
    if (result === undefined) this.#overlaps.add("removes", path, access);
    const isOwnLock = locks.some((lock) => lock.path === path);
    if (operation === null || isOwnLock || SETS_ATTRIBUTE.test(name)) return;

    if (inode !== undefined) this.#overlaps.add("updates", path, access);
    const earlier = this.#unfinished.get(path);
    // Whole lines may be written one by one, as in a log.
    if (earlier && earlier.operation !== operation && !(isWrite && earlier.endsLine))
      this.#overlaps.add("completes", path, { ...access, locks: heldSince(earlier, locks) });
    const endsLine = result instanceof File && result.view().at(-1) === NEWLINE;
    if (result === undefined || isWrite || name === "ftruncate")
      this.#unfinished.set(path, { operation, locks, endsLine });
    else if (name === "rename") this.#unfinished.delete(path);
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
