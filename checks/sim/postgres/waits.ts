/** The waits of one session, in virtual time, and the timeouts and signals that end them. */
import type { ServerClient, ServerEvent } from "../servers/driver.ts";
import type { LockWait, Sessions } from "./sessions.ts";
import { TIMEOUT_ERRORS, type TimeoutName, type Timeouts } from "./timeouts.ts";
import { errorMessage, type PgMessage } from "./wire.ts";

/** Ends a session, with a last message for its client. */
export class SessionEnd extends Error {
  readonly reply: PgMessage;

  constructor(code: string, text: string) {
    super(text);
    this.reply = errorMessage(code, text, "FATAL");
  }
}

export const QUERY_CANCELED = "57014";

/** A wait within a statement returns the error that ends the statement, or else null. */
export class SessionWaits {
  timeouts: Timeouts;
  readonly #sessions: Sessions;
  readonly #client: ServerClient;
  /** Runs from the first wait of a statement, since no time passes before. */
  #statementTimer: ServerEvent | null = null;
  readonly #signals: Partial<Record<"cancel" | "terminate", ServerEvent>> = {};

  constructor(sessions: Sessions, client: ServerClient, timeouts: Timeouts) {
    this.#sessions = sessions;
    this.#client = client;
    this.timeouts = timeouts;
  }

  signal(signal: "cancel" | "terminate"): void {
    this.#signals[signal] = this.#client.schedule(`gets the signal to ${signal}`);
  }

  /** Forgets the timer of the last statement, and a signal to cancel that has found none. */
  betweenStatements(): void {
    this.#statementTimer?.cancel();
    this.#statementTimer = null;
    delete this.#signals.cancel;
  }

  /** @throws SessionEnd */
  async forInput(limit: TimeoutName): Promise<void> {
    if (this.#client.hasInput) return;
    const timer = this.#timer(limit);
    while (!this.#client.hasInput) {
      if (timer?.isDue) throw new SessionEnd(...TIMEOUT_ERRORS[limit]);
      await this.#nextEvent();
    }
    timer?.cancel();
  }

  async forTime(ms: number, label: string): Promise<PgMessage | null> {
    const end = this.#client.schedule(label, ms);
    while (this.#interruption() === null && !end.isDue) await this.#nextEvent();
    end.cancel();
    return this.#interruption();
  }

  /**
   * Unless the backend gets its lock, its statement is cancelled. Like the server, a waiter looks
   * for a deadlock once, and is the victim if there is one.
   * @param onGrant is awaited before the backend continues.
   */
  async forLock(wait: LockWait, onGrant: () => Promise<void>): Promise<PgMessage | null> {
    const sessions = this.#sessions;
    const limit = this.#timer("lock_timeout");
    let check = this.#timer("deadlock_timeout");
    let isGranted = false;
    try {
      await sessions.beginWait(wait);
      for (; wait.grant?.isDue !== true; await this.#nextEvent()) {
        if (wait.grant !== null) continue;
        const failure = this.#interruption();
        if (failure !== null) return failure;
        if (limit?.isDue) return errorMessage(...TIMEOUT_ERRORS.lock_timeout);
        if (check?.isDue !== true) continue;
        check = null;
        if (await sessions.isDeadlocked(wait.pid))
          return errorMessage(...TIMEOUT_ERRORS.deadlock_timeout);
      }
      await onGrant();
      isGranted = true;
      return null;
    } finally {
      for (const event of [limit, check, wait.grant]) event?.cancel();
      if (!isGranted) await sessions.cancel(wait.pid);
      sessions.endWait(wait);
    }
  }

  #interruption(): PgMessage | null {
    this.#statementTimer ??= this.#timer("statement_timeout");
    if (this.#statementTimer?.isDue) return errorMessage(...TIMEOUT_ERRORS.statement_timeout);
    if (this.#signals.cancel?.isDue !== true) return null;
    return errorMessage(QUERY_CANCELED, "canceling statement due to user request");
  }

  async #nextEvent(): Promise<void> {
    if (this.#signals.terminate?.isDue !== true) await this.#client.wait();
    if (this.#signals.terminate?.isDue)
      throw new SessionEnd("57P01", "terminating connection due to administrator command");
  }

  #timer(name: TimeoutName): ServerEvent | null {
    const ms = this.timeouts[name];
    return ms > 0 ? this.#client.schedule(`reaches its ${name}`, ms) : null;
  }
}
