/**
 * Lets a PostgreSQL session wait in virtual time: for its client, for a lock, or in a sleep. The
 * server's timeouts, deadlock detection and cancellation are simulated here, since they end waits.
 */
import type { ServerClient, ServerEvent } from "../servers/driver.ts";
import type { LockError } from "./lock-errors.ts";
import type { LockWait, Sessions } from "./lockstep.ts";
import { TIMEOUT_ERRORS, type TimeoutName, type Timeouts } from "./timeouts.ts";
import { errorMessage, type PgMessage } from "./wire.ts";

/** Thrown to end a session. `reply` is the FATAL error that its client gets before the close. */
export class SessionEnd extends Error {
  readonly reply: PgMessage;

  constructor(code: string, text: string) {
    super(text);
    this.reply = errorMessage(code, text, "FATAL");
  }
}

export const QUERY_CANCELED = "57014";

/**
 * Lets one PostgreSQL session wait in virtual time: for its client, for a lock, or in `pg_sleep`.
 * It also simulates what can cut a wait short: timeouts, deadlock detection, cancellation and
 * termination.
 */
export class SessionWaits {
  #timeouts: Timeouts;
  readonly #sessions: Sessions;
  readonly #client: ServerClient;
  /**
   * The timer of `statement_timeout`. It starts only when the statement first waits for a lock or
   * sleeps, since executing a statement takes no virtual time.
   */
  #statementTimer: ServerEvent | null = null;
  /** The transaction for which `transaction_timeout` runs, and its timer. */
  #transaction: { readonly id: string; readonly timer: ServerEvent | null } | null = null;
  readonly #signals: Partial<Record<"cancel" | "terminate", ServerEvent>> = {};

  constructor(sessions: Sessions, client: ServerClient, timeouts: Timeouts) {
    this.#sessions = sessions;
    this.#client = client;
    this.#timeouts = timeouts;
  }

  get hasTransactionTimeout(): boolean {
    return this.#timeouts.transaction_timeout > 0;
  }

  /** The ms after which a timeout ends a statement that has just begun its transaction. */
  get statementLimit(): number {
    const { statement_timeout: ofStatement, transaction_timeout: ofTransaction } = this.#timeouts;
    const { hasServerTimeouts } = this.#sessions.host.compatibility;
    return Math.min(ofStatement || Infinity, (hasServerTimeouts && ofTransaction) || Infinity);
  }

  signal(signal: "cancel" | "terminate"): void {
    this.#signals[signal] = this.#client.schedule(`gets the signal to ${signal}`);
  }

  /**
   * Stops the timer of `statement_timeout`, and drops a cancellation that hit no running statement.
   */
  resetStatement(): void {
    this.#statementTimer?.cancel();
    this.#statementTimer = null;
    delete this.#signals.cancel;
  }

  /**
   * Runs the timer of `transaction_timeout` for the transaction with this id, or stops it for null.
   * As in PostgreSQL, a new value of the setting does not affect a timer that is running.
   */
  timeTransaction(id: string | null): void {
    if (id === this.#transaction?.id) return;
    this.#transaction?.timer?.cancel();
    this.#transaction = id === null ? null : { id, timer: this.#startTimer("transaction_timeout") };
  }

  /** An error stops the timer of `transaction_timeout`, even if a savepoint saves the transaction. */
  stopTransactionTimer(): void {
    this.#transaction?.timer?.cancel();
    this.#transaction &&= { ...this.#transaction, timer: null };
  }

  /** Takes the session's new settings. A new `transaction_timeout` restarts a stopped timer. */
  updateTimeouts(timeouts: Timeouts): void {
    const isNew = timeouts.transaction_timeout !== this.#timeouts.transaction_timeout;
    if (isNew && this.#transaction?.timer === null) this.#transaction = null;
    this.#timeouts = timeouts;
  }

  /** @throws SessionEnd if the transaction has timed out. */
  checkTransaction(): void {
    if (this.#transaction?.timer?.isDue)
      throw new SessionEnd(...TIMEOUT_ERRORS.transaction_timeout);
  }

  /**
   * Waits until the client writes or disconnects.
   * @throws SessionEnd if the given timeout expires first, or the session is terminated.
   */
  async forInput(limit: TimeoutName): Promise<void> {
    if (this.#client.hasInput) return;

    const timer = this.#startTimer(limit);
    while (!this.#client.hasInput) {
      if (timer?.isDue) throw new SessionEnd(...TIMEOUT_ERRORS[limit]);
      await this.#nextEvent();
    }
    timer?.cancel();
  }

  /** Waits for some virtual ms. Returns the error of a timeout or a cancellation, or else null. */
  async forTime(ms: number, label: string): Promise<PgMessage | null> {
    const end = this.#client.schedule(label, ms);
    while (this.#pollInterruption() === null && !end.isDue) await this.#nextEvent();
    end.cancel();
    return this.#pollInterruption();
  }

  /**
   * Waits until this session's server process (backend) gets its lock, and returns null. After a
   * timeout, a cancellation or a deadlock, it cancels the real statement and returns the error for
   * the client. As in PostgreSQL, a waiting session checks for a deadlock once, after
   * `deadlock_timeout`, and its own statement fails if it is part of the cycle.
   * @param onGrant is awaited before the backend continues.
   * @param onLockError is awaited before a lock timeout or a deadlock cancels the statement.
   */
  async forLock(
    wait: LockWait,
    onGrant: () => Promise<void>,
    onLockError: (cause: LockError) => Promise<void>,
  ): Promise<PgMessage | null> {
    const sessions = this.#sessions;
    const lockTimer = this.#startTimer("lock_timeout");
    let deadlockTimer = this.#startTimer("deadlock_timeout");
    let isGranted = false;
    const failBy = async (cause: LockError): Promise<PgMessage> => {
      await onLockError(cause);
      return errorMessage(...TIMEOUT_ERRORS[cause]);
    };

    try {
      await sessions.beginWait(wait);
      for (; wait.grant?.isDue !== true; await this.#nextEvent()) {
        if (wait.grant !== null) continue;
        const failure = this.#pollInterruption();
        if (failure !== null) return failure;
        if (lockTimer?.isDue) return await failBy("lock_timeout");
        if (deadlockTimer?.isDue !== true) continue;
        deadlockTimer = null;
        if (await sessions.isDeadlocked(wait.pid)) return await failBy("deadlock_timeout");
      }

      await onGrant();
      isGranted = true;
      return null;
    } finally {
      for (const event of [lockTimer, deadlockTimer, wait.grant]) event?.cancel();
      if (!isGranted) await sessions.cancel(wait.pid);
      sessions.endWait(wait);
    }
  }

  /**
   * Returns the error for a statement that has timed out or was cancelled; otherwise null. The
   * first call in a statement starts the timer of `statement_timeout`.
   */
  #pollInterruption(): PgMessage | null {
    this.#statementTimer ??= this.#startTimer("statement_timeout");
    if (this.#statementTimer?.isDue) return errorMessage(...TIMEOUT_ERRORS.statement_timeout);
    if (this.#signals.cancel?.isDue !== true) return null;
    return errorMessage(QUERY_CANCELED, "canceling statement due to user request");
  }

  async #nextEvent(): Promise<void> {
    this.checkTransaction();
    if (this.#signals.terminate?.isDue !== true) await this.#client.wait();
    this.checkTransaction();
    if (this.#signals.terminate?.isDue)
      throw new SessionEnd("57P01", "terminating connection due to administrator command");
  }

  #startTimer(name: TimeoutName): ServerEvent | null {
    const ms = this.#timeouts[name];
    const isOverridden =
      this.#transaction !== null &&
      (name === "statement_timeout" || name === "idle_in_transaction_session_timeout") &&
      ms >= this.#timeouts.transaction_timeout;
    return ms > 0 && !isOverridden ? this.#client.schedule(`reaches its ${name}`, ms) : null;
  }
}
