/**
 * Keeps the PostgreSQL sessions of one simulated run in lockstep, so that only one makes progress
 * at a time, in the order that the search chooses.
 *
 * When a lock is released, its waiters would race with each other in real time. So the backend of a
 * waiter is stopped with SIGSTOP, and continues in a step of its own. On the user's own server the
 * driver cannot send signals: the backend runs on at once, and only its answer waits for that step.
 */
import process from "node:process";
import { setTimeout } from "node:timers/promises";
import { WAIT_PREFIX, WORK_LABELS } from "../../results/session-labels.ts";
import type { ServerClient, ServerEvent, BuiltInServerHost } from "../servers/driver.ts";
import type { SqlRows } from "./backend.ts";
import type { ScratchDatabase } from "./database.ts";
import { SafeSnapshotWaits } from "./safe-snapshots.ts";
import { StatementPlans } from "./statement-plans.ts";

/** The part of a session that other sessions use, to notify it, signal it or wait for it. */
export interface PeerSession {
  readonly client: ServerClient;
  readonly isIdle: boolean;
  /** Sends the client the notifications that have been committed. */
  readonly deliverNotifications: () => Promise<void>;
  readonly signal: (signal: "cancel" | "terminate") => void;
}

/** A statement that is blocked by another session's lock. */
export interface LockWait {
  readonly pid: number;
  readonly client: ServerClient;
  /** The sessions that blocked the statement when the wait began, as in `#1, #3`. */
  readonly blockers: string;
  /**
   * Returns whether the blocked statement has made progress: its response is complete, or it has
   * sent the simulator a request, as the simulated `pg_sleep` does.
   */
  readonly pollProgress: () => boolean;
  /** The scheduled step in which the statement continues; null until the lock is granted. */
  grant: ServerEvent | null;
}

/**
 * SQL that returns a row (waiting pid, blocking pid) for each blocker of the server processes in
 * $1. A process can wait for a lock or, in a SERIALIZABLE READ ONLY DEFERRABLE transaction, for a
 * safe snapshot. Waits for a snapshot are looked up under the corresponding pid in $2 (see
 * `observedPid`).
 */
const BLOCKERS = `SELECT pid, unnest(pg_blocking_pids(pid) || pg_safe_snapshot_blocking_pids(observed))
  FROM unnest($1::int[], $2::int[]) backends (pid, observed)`;

/**
 * Lists the edges of the wait-for graph: the waiter's pid, the blocker's pid, and whether the
 * blocker holds the lock, as opposed to being ahead in the lock's queue.
 */
const WAITS_FOR = `WITH locks AS (SELECT pid, granted, (locktype, database, relation, page, tuple,
    virtualxid, transactionid, classid, objid, objsubid)::text AS object FROM pg_locks)
  SELECT pid, blocker, (blocker, true, object) IN (SELECT * FROM locks)
  FROM locks, unnest(pg_blocking_pids(pid)) blocker WHERE NOT granted`;

const isInCycle = (edges: SqlRows, pid: number): boolean => {
  const reached = new Set<unknown>([String(pid)]);
  for (const waiter of reached)
    for (const [from, to] of edges) if (from === waiter) reached.add(to);
  return edges.some(([from, to]) => reached.has(from) && to === String(pid));
};

/** The open sessions of one run, with their lock waits and their shared clock. */
export class Sessions {
  readonly database: ScratchDatabase;
  readonly host: BuiltInServerHost;
  readonly safeSnapshots: SafeSnapshotWaits;
  readonly plans: StatementPlans;
  /** The open sessions by the pids of their backends, in the order in which they connected. */
  readonly open = new Map<number, PeerSession>();
  /**
   * A counter that grows whenever committed data may have changed. The results of properties' SQL
   * queries are cached until it does.
   */
  commits = 0;
  readonly #waits = new Set<LockWait>();
  /**
   * On PGlite, maps each client that waits for another's transaction to the step in which it
   * continues; to null until that step is scheduled.
   */
  readonly #queued = new Map<ServerClient, ServerEvent | null>();
  readonly #canStopBackends: boolean;
  #clock = { read: 0, ticks: 0 };

  constructor(database: ScratchDatabase, host: BuiltInServerHost) {
    this.database = database;
    this.host = host;
    this.safeSnapshots = new SafeSnapshotWaits(database);
    this.plans = new StatementPlans(database, host);
    this.#canStopBackends = database.server.kind === "temporary";
  }

  /** Whether a statement could have to wait for a lock, which takes a second real session. */
  get mayBlock(): boolean {
    return this.open.size > 1 && this.database.server.kind !== "embedded";
  }

  /** Whether the server is PGlite, and a client's transaction occupies its only session. */
  get isPGliteBusy(): boolean {
    return (
      this.database.server.kind === "embedded" &&
      [...this.open.values()].some(({ isIdle }) => !isIdle)
    );
  }

  /**
   * Looks for tables whose row-level security policies have no effect, because the simulator's
   * database user bypasses them, and records those tables. Any commit may have added such a table.
   * Does nothing while a transaction occupies PGlite's only session.
   */
  async checkRowSecurity(): Promise<void> {
    if (!this.isPGliteBusy) await this.database.checkRowSecurity();
  }

  /** On PGlite, makes a client wait in virtual time until no other client is in a transaction. */
  async awaitTurn(client: ServerClient): Promise<void> {
    while (this.isPGliteBusy) {
      // Record the assumption that transactions never overlap. A real server might not make this
      // client wait, so the wait can cause a violation as well as hide one. The report therefore
      // names the assumption for either verdict.
      this.host.assume({ kind: "one-session", server: this.host.name });
      this.#queued.set(client, null);
      while (this.#queued.get(client)?.isDue !== true) await client.wait();
      this.#queued.delete(client);
    }
  }

  /** Reads the simulated time in µs. Readings at one instant are 1 µs apart, so none are equal. */
  tick(): number {
    const read = Math.floor(this.host.now() * 1000);
    this.#clock = { read, ticks: read === this.#clock.read ? this.#clock.ticks + 1 : 0 };
    return read + this.#clock.ticks;
  }

  /**
   * Returns for each pid the sessions that block its backend, as in `#1, #3`. Other server
   * processes, such as autovacuum, are left out: they release their locks by themselves, in real
   * time, and need no simulated step to do so.
   */
  async blockersOf(pids: readonly number[]): Promise<string[]> {
    const { open } = this;
    const observed = pids.map((pid) => this.safeSnapshots.observedPid(pid));
    const arrays = [pids, observed].map((list) => `{${list.join()}}`);
    const edges = await this.database.control.query(BLOCKERS, arrays);

    const sessionEdges = edges.filter(([, blocker]) => open.has(Number(blocker)));
    const nameOf = ([, blocker]: SqlRows[number]): string =>
      `#${open.get(Number(blocker))!.client.id}`;
    return pids.map((pid) =>
      sessionEdges
        .filter(([from]) => Number(from) === pid)
        .map(nameOf)
        .toSorted()
        .join(", "),
    );
  }

  async beginWait(wait: LockWait): Promise<void> {
    wait.client.note(`${WAIT_PREFIX}a lock of ${wait.blockers}`);
    if (this.#canStopBackends) this.#signal(wait, "SIGSTOP");
    else this.host.assume({ kind: "lock-order", server: this.host.name }, "pass");

    // Before it blocked, the statement may have released a lock that another session is waiting
    // for.
    await this.grantLocks();
    this.#waits.add(wait);
  }

  endWait(wait: LockWait): void {
    this.#waits.delete(wait);
    if (this.#canStopBackends) this.#signal(wait, "SIGCONT");
  }

  /** Schedules a step for each waiting session that has got its lock, or its turn on PGlite. */
  async grantLocks(): Promise<void> {
    for (const [client, step] of this.#queued)
      if (step === null && !this.isPGliteBusy)
        this.#queued.set(client, client.schedule("gets its turn"));
    if (this.#waits.size === 0) return;

    const waits = [...this.#waits];
    const areStopped = this.#canStopBackends;
    const pids = waits.map(({ pid }) => pid);
    const blockers = await (areStopped ? this.blockersOf(pids) : this.#waitUntilSettled());

    for (const [at, wait] of waits.entries()) {
      // Where it can, the driver freezes a waiting backend with SIGSTOP. A frozen backend has its
      // lock once nobody blocks it. A backend that is not frozen runs on, and may already be
      // waiting for a second lock. So any change in who blocks it means that it got the first lock.
      const isGranted = areStopped ? blockers[at] === "" : blockers[at] !== wait.blockers;
      if (isGranted) wait.grant ??= wait.client.schedule(WORK_LABELS["gets-lock"]);
    }
  }

  /**
   * Whether a backend is on a cycle of the wait-for graph. This replaces the server's deadlock
   * check, which runs on a real timer.
   * @throws if the server would resolve the cycle by reordering the queue of a lock.
   */
  async isDeadlocked(pid: number): Promise<boolean> {
    const edges = await this.database.command(WAITS_FOR, []);
    if (!isInCycle(edges, pid)) return false;

    const heldEdges = edges.filter(([, , isHeld]) => isHeld === "t");
    if (isInCycle(heldEdges, pid)) return true;
    throw new Error("a cycle of waits that reordering a lock's queue resolves is not simulated");
  }

  async cancel(pid: number): Promise<void> {
    await this.database.command("SELECT pg_cancel_backend($1)", [pid]);
  }

  #signal({ pid }: LockWait, signal: "SIGSTOP" | "SIGCONT"): void {
    for (const target of new Set([pid, this.safeSnapshots.observedPid(pid)]))
      process.kill(target, signal);
  }

  /**
   * Waits until the statements that were blocked on locks have come to rest: each has responded or
   * is blocked, and two polls in a row agree. Returns the sessions that then block each statement.
   * This is needed where server processes cannot be frozen with SIGSTOP, as on the user's own
   * server, so that a statement runs on as soon as it gets its lock.
   */
  async #waitUntilSettled(): Promise<string[]> {
    const waits = [...this.#waits];
    this.commits++;

    for (let before = null; ;) {
      const hasProgressed = waits.map((wait) => wait.pollProgress());
      const blockers = await this.blockersOf(waits.map(({ pid }) => pid));
      const isSettled = blockers.every((names, at) => names !== "" || hasProgressed[at]);
      if (isSettled && blockers.join(";") === before) return blockers;
      before = isSettled ? blockers.join(";") : null;
      if (!isSettled) await setTimeout(1);
    }
  }
}
