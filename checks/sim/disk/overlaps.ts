/**
 * Finds the calls of two hosts that could overlap on a real disk: they are too close in time for a
 * message to have passed, and neither a lock nor another file orders them. The search does not try both
 * orders of such steps, so each rule is checked from both sides.
 */
import type { Incarnation } from "../kernel/interfaces.ts";
import { LATENCY } from "../kernel/time.ts";
import { listingOf, type PathLock, type PathUse, shareLock, withState } from "./path-uses.ts";

export interface Access {
  readonly host: string;
  readonly time: number;
  readonly step: number;
  /** Numbers the synchronous `fs` function that makes the call; null if it is asynchronous. */
  readonly operation: number | null;
  /** The position of the call among all calls on the disk. */
  readonly order: number;
  readonly locks: readonly PathLock[];
}

/** What a call does to a path. */
type Role =
  /** Any call, including a failed one. */
  | "uses"
  | "opens to read"
  /** The call would fail if the path had gone since its step has listed or tested it. */
  | "relies"
  | "removes"
  /** A write to a file that the same step has created or truncated. */
  | "fills"
  /** A change of a path that an earlier function of the step has removed or partly written. */
  | "completes"
  /** A synchronous change of a file that was present. */
  | "updates";

/** The roles that must not overlap, and the caveat if they do. */
const CONFLICTS = [
  ["fills", "opens to read", "half-written-file"],
  ["completes", "uses", "disk-race"],
  ["relies", "removes", "disk-race"],
] as const;

/** How many of the latest removals a listing can have missed. */
const MAX_REMOVALS = 100;

/** The calls of all hosts on one disk in a run. */
export class CallHistory {
  count = 0;
  /** For each path with a role, the latest access of each host. */
  readonly latest = new Map<string, Map<string, Access>>();
  /** The latest change of each path, and in each directory. */
  readonly changes = new Map<string, Access>();
  removedPaths: string[] = [];
}

export class OverlapWatch {
  readonly #incarnation: Incarnation;
  readonly #history: CallHistory;
  readonly #uses: PathUse[];
  /** For each other host, the order of its latest change that this process has seen. */
  readonly #seen = new Map<string, number>();
  /** For each other host, the latest file that one of the two has updated and the other read. */
  readonly #shared = new Map<string, { readonly path: string; readonly update: Access }>();

  constructor(incarnation: Incarnation, history: CallHistory, uses: PathUse[]) {
    this.#incarnation = incarnation;
    this.#history = history;
    this.#uses = uses;
  }

  nextAccess(operation: number | null, locks: readonly PathLock[]): Access {
    const { run, machine } = this.#incarnation;
    const order = ++this.#history.count;
    return { host: machine.name, time: run.now, step: run.steps, operation, order, locks };
  }

  add(role: Role, path: string, access: Access): void {
    const history = this.#history;
    history.latest
      .getOrInsertComputed(withState(path, role), () => new Map())
      .set(access.host, access);
    for (const [left, right, kind] of CONFLICTS) {
      if (role !== left && role !== right) continue;
      if (this.#rivalsOf(role === left ? right : left, path, access).length > 0)
        this.#incarnation.run.assume({ kind, path }, "pass");
    }

    if (role === "updates")
      for (const { host } of this.#rivalsOf("opens to read", path, access))
        this.#noteSharedFile(host, path, access);
    else if (role === "opens to read")
      for (const update of this.#rivalsOf("updates", path, access))
        this.#noteSharedFile(update.host, path, update);
    else if (role === "removes")
      history.removedPaths = [...history.removedPaths.slice(1 - MAX_REMOVALS), path];
    else if (role === "relies") this.#addHalf(access.host, path, "relies", "removes");
    else if (role === "uses") this.#checkForRemoval(path, access);
  }

  /**
   * Records a call's change of a path, and which change of another host it has seen there. The
   * later calls of this process then count as following that change. Call this last for each path
   * of a call.
   */
  finish(path: string, access: Access, isChange: boolean): void {
    const { changes } = this.#history;
    const change = changes.get(path);
    if (change !== undefined && change.order > (this.#seen.get(change.host) ?? 0))
      this.#seen.set(change.host, change.order);
    if (isChange) changes.set(path, access).set(listingOf(path), access);
  }

  #rivalsOf(role: Role, path: string, { host, time, locks }: Access): Access[] {
    return [...(this.#history.latest.get(withState(path, role))?.values() ?? [])].filter(
      (other) =>
        other.host !== host &&
        time - other.time < LATENCY &&
        other.order >= (this.#seen.get(other.host) ?? 0) &&
        !shareLock(other.locks, locks),
    );
  }

  /**
   * Leaves the verdict open if a host reads two files that one step of another host updates. On a
   * real disk, it could find only one of them updated.
   */
  #noteSharedFile(host: string, path: string, update: Access): void {
    const last = this.#shared.get(host);
    this.#shared.set(host, { path, update });
    if (last === undefined || last.path === path || last.update.step !== update.step) return;
    if (last.update.operation !== update.operation)
      this.#incarnation.run.assume({ kind: "disk-race", path }, "pass");
  }

  /**
   * Records half of a race if another host has only just removed a file that this call looks for.
   * Only another run can show whether this host would have relied on the file.
   */
  #checkForRemoval(path: string, access: Access): void {
    const candidates = path.endsWith("/")
      ? this.#history.removedPaths.filter((removed) => listingOf(removed) === path)
      : [path];
    for (const removed of candidates)
      for (const { host } of this.#rivalsOf("removes", removed, access))
        this.#addHalf(host, removed, "removes", "relies");
  }

  /** Records one side of a race of this process, as a use that depends on the other side. */
  #addHalf(host: string, path: string, role: Role, otherRole: Role): void {
    const sideOf = (side: Role) => withState(path, `${side} for ${this.#incarnation.machine.name}`);
    this.#uses.push({
      host,
      path: sideOf(role),
      readPath: sideOf(otherRole),
      wasPresent: true,
      locks: [],
    });
  }
}
