/**
 * Runs one client's statements on its backend, a process of the real server. An exchange of
 * messages takes no virtual time, unless the backend waits for a lock, sleeps or is preempted. The
 * simulation then goes on, and the session's timeouts run (`waits.ts`). `wire.ts` lists
 * the message types.
 */
import { LATENCY } from "../kernel/time.ts";
import type { ServerClient } from "../servers/driver.ts";
import { type Backend, SqlError } from "./backend.ts";
import { CALL_CODE, WAKE } from "./functions.ts";
import { replyLabel, stablePart } from "./labels.ts";
import { type LockError, SessionLockErrors } from "./lock-errors.ts";
import { hidePoints } from "./point-messages.ts";
import { isPointNotice, SessionPoints } from "./preemption.ts";
import { SessionTimes } from "./session-times.ts";
import { COMMIT_GUARD, GUARD_CODE } from "./shared-catalogs.ts";
import { isControl, type Statement } from "./statement.ts";
import type { PeerSession, Sessions } from "./lockstep.ts";
import { TIMEOUT_NAMES, type Timeouts, parseTimeouts } from "./timeouts.ts";
import { QUERY_CANCELED, SessionWaits } from "./waits.ts";
import {
  driverSqlMessages,
  encodeMessages,
  errorMessage,
  FLUSH,
  isErrorMessage,
  noticeFields,
  pgMessage,
  type PgMessage,
  prepareMessage,
  rowsIn,
  SYNC,
} from "./wire.ts";

/** A Parse message with a deliberate syntax error, which aborts the current transaction. */
const ABORT_TRANSACTION = prepareMessage("", "abort the transaction");
/** Rolls back from any state: a `COPY`, an implicit transaction, or a transaction block. */
const ROLL_BACK = [pgMessage("f", ""), ABORT_TRANSACTION, SYNC, pgMessage("Q", "ROLLBACK")];
const DISCARD_ALL = "DISCARD ALL";

/** Reads a session's timeouts. `SHOW` takes no snapshot, so `SET TRANSACTION` can still follow. */
const SHOW_TIMEOUTS = TIMEOUT_NAMES.flatMap((name) => driverSqlMessages(`SHOW strategos.${name}`));

/**
 * Returns a row with the virtual id of the transaction of backend $1, if it has one. The id changes
 * with each `COMMIT`, also within a procedure.
 */
const VIRTUAL_ID = `SELECT virtualxid FROM pg_locks
  WHERE pid = $1 AND locktype = 'virtualxid' AND mode = 'ExclusiveLock'`;

/**
 * A statement that starts with one of these keywords never commits in the middle of its execution.
 * Other statements may: the body of a `CALL` or `DO` can contain a `COMMIT`.
 */
const NON_COMMITTING_VERBS = new Set([
  "select",
  "insert",
  "update",
  "delete",
  "with",
  "merge",
  "begin",
  "start",
]);

/**
 * The type letters of the server messages that end the answer to one request, such as `1`
 * (ParseComplete) and `C` (CommandComplete). Barring errors, each request except CopyData gets
 * exactly one. So counting these messages shows when all requests are answered.
 */
const COMPLETION_TYPES = "123TnCIsG";

/**
 * Whether a message is a notice by which a function such as `strategos.pg_sleep` calls the driver.
 */
const isDriverCall = (message: PgMessage): boolean =>
  message.type === "N" && noticeFields(message)["C"] === CALL_CODE;

/**
 * @throws if an answer reports that the transaction has written outside of the scratch database.
 */
const assertConfined = (answer: readonly PgMessage[]): void => {
  const error = answer.find(isErrorMessage);
  if (error !== undefined && noticeFields(error)["C"] === GUARD_CODE) throw new SqlError(error);
};

export class BackendSession implements PeerSession {
  readonly client: ServerClient;
  readonly backend: Backend;
  /** The transaction status: `I` outside of a block, `T` in a block, and `E` in a failed block. */
  status = "I";
  /** True if no transaction is open. Unlike `status`, this also counts implicit transactions. */
  isIdle = true;
  readonly #sessions: Sessions;
  readonly #waits: SessionWaits;
  readonly #points: SessionPoints;
  readonly #lockErrors: SessionLockErrors;
  readonly #times: SessionTimes;
  #hasSetTimeouts = false;
  /**
   * Whether settings such as `statement_timeout` must be read from the server again, because a
   * statement or the end of a transaction may have changed them.
   */
  #areTimeoutsStale = false;
  #isListening = false;
  /**
   * Whether a statement may have written since `guardCommit` last checked that the transaction
   * changes nothing outside of the scratch database.
   */
  #isUnguarded = false;
  /** When the current transaction began, in simulated µs since 1970; null outside of one. */
  #transactionStart: number | null = null;
  #statementStart = 0;

  constructor(sessions: Sessions, client: ServerClient, backend: Backend, timeouts: Timeouts) {
    this.#sessions = sessions;
    this.client = client;
    this.backend = backend;
    this.#waits = new SessionWaits(sessions, client, timeouts);
    this.#points = new SessionPoints(sessions.database, client, backend);
    this.#lockErrors = new SessionLockErrors(sessions.database.control, sessions.host, backend);
    this.#times = new SessionTimes(sessions.database, backend.greeting);
    sessions.plans.recordLogin();
    sessions.open.set(backend.pid, this);
  }

  /**
   * Sends messages to the backend, and returns its answer. After an error the answer always ends
   * with ReadyForQuery, since only then has the backend released its locks.
   * @param syncs whether to end with Sync, which commits an implicit transaction, or only with
   * Flush.
   * @param statement the statement that the messages execute, if any.
   */
  async exchange(messages: readonly PgMessage[], syncs: boolean, statement?: Statement) {
    const sessions = this.#sessions;
    this.#waits.checkTransaction();
    if (this.isIdle && sessions.isPGliteBusy) await sessions.awaitTurn(this.client);

    this.#statementStart = sessions.tick();
    this.#transactionStart ??= this.#statementStart;
    this.#waits.resetStatement();

    this.#isUnguarded ||= statement !== undefined && !isControl(statement);
    this.#isListening ||= statement?.listens === true;
    this.#hasSetTimeouts ||= statement?.setsTimeouts === true;
    const mayCommit = statement === undefined || !NON_COMMITTING_VERBS.has(statement.verb);
    this.#areTimeoutsStale ||= this.#hasSetTimeouts && (mayCommit || statement.setsTimeouts);

    if (statement !== undefined)
      this.#points.isAtomic = await sessions.plans.recordExecution(statement, this.backend);
    if (messages.length > 0) await this.#setClock(this.#statementStart);
    if (!sessions.isPGliteBusy) await sessions.database.updateEntropy();
    const resolved = await this.#times.resolve(messages, this.#transactionStart, statement?.text);
    let answer = await this.#roundTrip(resolved, syncs, mayCommit);
    if (statement?.chains === true && !this.isIdle) this.#transactionStart = this.#statementStart;
    if (statement !== undefined && !isControl(statement) && !answer.some(isErrorMessage))
      answer = await this.#slowDown(answer);
    this.#waits.resetStatement();
    if (this.#areTimeoutsStale && answer.at(-1)?.type === "Z") await this.#readTimeouts();
    await this.#timeTransaction();
    if (!mayCommit && !this.isIdle) return answer;

    sessions.commits++;
    sessions.plans.recordCommit(this.backend, this.isIdle);
    for (const other of sessions.open.values())
      if (other !== this) await other.deliverNotifications();
    return answer;
  }

  /**
   * Checks a transaction that is about to commit on the user's own server (`url`).
   * @throws if the transaction has changed something outside of the scratch database, such as a
   * role.
   */
  async guardCommit(): Promise<void> {
    const isOpen = !this.isIdle && this.status !== "E";
    if (!this.#sessions.database.guardsCommits || !this.#isUnguarded || !isOpen) return;

    this.#isUnguarded = false;
    await this.#roundTrip(driverSqlMessages(COMMIT_GUARD), false);
  }

  /**
   * Waits for the client's next write.
   * @throws SessionEnd after an idle timeout or a termination.
   */
  waitForInput(): Promise<void> {
    return this.#waits.forInput(
      this.isIdle ? "idle_session_timeout" : "idle_in_transaction_session_timeout",
    );
  }

  /** Rolls back any open transaction, resets the backend's session, and returns it to the pool. */
  async close(): Promise<void> {
    const { backend } = this;
    const { database, open } = this.#sessions;
    this.#waits.resetStatement();
    this.#waits.timeTransaction(null);

    const holdsNothing = this.isIdle && !database.mayHaveRun("needsOwnSession");
    if (holdsNothing) backend.defer(DISCARD_ALL);
    else await this.#discard();

    this.#sessions.plans.recordCommit(backend, true);
    open.delete(backend.pid);
    database.takeBack(backend);
    if (!holdsNothing) await this.#sessions.grantLocks();
  }

  /**
   * Passes committed `NOTIFY` messages on to an idle client. To collect them, it sends a Sync to
   * the backend, which delivers all notifications of earlier commits before it answers.
   */
  async deliverNotifications(): Promise<void> {
    const mayListen = this.#isListening || this.#sessions.database.hasListeningCode;
    if (!mayListen || !this.isIdle) return;

    this.backend.send([SYNC]);
    const sent = (await this.backend.untilReady()).slice(0, -1);
    this.client.write(encodeMessages(sent), () => replyLabel(sent), stablePart(sent));
  }

  signal(signal: "cancel" | "terminate"): void {
    this.#waits.signal(signal);
  }

  /**
   * Resets the real session for reuse: rolls back, and runs `DISCARD ALL`. It waits for the reply
   * that names `DISCARD ALL`, since an earlier ReadyForQuery may belong to a cancelled statement.
   */
  async #discard(): Promise<void> {
    const { backend } = this;
    const { inbox } = backend;
    const discard = pgMessage("Q", DISCARD_ALL);
    inbox.length = 0;
    backend.send([...(this.isIdle ? [] : ROLL_BACK), discard]);

    await this.#points.finishStatement(
      () => inbox.at(-1)?.type === "Z" && inbox.some(({ body }) => body.equals(discard.body)),
    );
    inbox.length = 0;
    await this.#sessions.safeSnapshots.forget(backend.pid);
  }

  /**
   * Sends messages, waits for the whole answer, and schedules the sessions that this has unblocked.
   * @param mayCommit whether the statement can commit while it runs, as a procedure can.
   */
  async #roundTrip(
    messages: readonly PgMessage[],
    syncs: boolean,
    mayCommit = false,
  ): Promise<PgMessage[]> {
    const { backend } = this;
    const { inbox, pid } = backend;
    const expected = messages.filter(({ type }) => type !== "d").length;
    this.isIdle = false;
    backend.send([...messages, syncs ? SYNC : FLUSH]);

    // Returns whether the server's answer is complete. After an error the server ignores all
    // messages until it gets a Sync, so this sends a Sync if none was sent yet.
    const pollDone = (): boolean => {
      if (!syncs && inbox.some(isErrorMessage)) {
        syncs = true;
        backend.send([SYNC]);
      }
      if (syncs) return inbox.some(({ type }) => type === "Z");
      return inbox.filter(({ type }) => COMPLETION_TYPES.includes(type)).length >= expected;
    };
    const failure = await this.#untilDone(pollDone, mayCommit);
    await this.#points.finishStatement(pollDone);
    await this.#sessions.safeSnapshots.forget(pid);
    await this.#lockErrors.checkUnraised(inbox);

    const answer = inbox
      .splice(0)
      .flatMap(hidePoints)
      .map((message) => this.#translateCancellation(message, failure));
    for (const message of answer) this.#trackTransaction(message);
    this.#times.trackZone(answer);
    assertConfined(answer);

    if (mayCommit || this.isIdle) await this.#sessions.checkRowSecurity();
    await this.#sessions.grantLocks();
    return answer;
  }

  /**
   * Waits for the real server to finish a statement. Whenever the statement blocks on a lock or
   * calls a function such as `pg_sleep`, that wait or call is simulated in virtual time. Returns
   * the error for the client if the simulation cancels the statement, as at a timeout; otherwise
   * null. A lock error that a routine raises in place of the cancellation does not end the wait.
   */
  async #untilDone(pollDone: () => boolean, mayCommit: boolean): Promise<PgMessage | null> {
    const sessions = this.#sessions;
    const { inbox, pid } = this.backend;
    const pollProgress = (): boolean => pollDone() || inbox.some(isDriverCall);

    let failure: PgMessage | null = null;
    let isInHandler = false;
    while (failure === null) {
      if (mayCommit) sessions.commits++;
      const blockers = await this.#untilBlocked(pollProgress);
      const call = inbox.findIndex(isDriverCall);
      const isInterrupted = blockers !== "" || call >= 0;
      if (mayCommit && isInterrupted) await sessions.checkRowSecurity();

      if (blockers !== "") {
        await this.#timeTransaction();
        const wait = { pid, client: this.client, blockers, pollProgress, grant: null };
        const onLockError = async (cause: LockError): Promise<void> => {
          if (sessions.host.compatibility.hasServerTimeouts) await this.#setClock();
          await this.#lockErrors.announce(cause);
        };
        failure = await this.#waits.forLock(wait, () => this.#setClock(), onLockError);
        isInHandler = await this.#lockErrors.awaitRaise(pollProgress);
        if (isInHandler) failure = null;
      } else if (call >= 0) {
        failure = await this.#serveDriverCall(inbox.splice(call, 1)[0]!, isInHandler);
        isInHandler = false;
      } else break;
    }
    return failure;
  }

  /**
   * Waits in real time until `pollProgress` returns true or the backend is blocked. Returns the
   * sessions that block it, as in `#1, #3`, or else the empty string.
   */
  async #untilBlocked(pollProgress: () => boolean): Promise<string> {
    const sessions = this.#sessions;
    const { inbox, pid } = this.backend;

    while (!pollProgress()) {
      // If the backend is silent for a millisecond, ask the server who blocks it. Only that reply
      // decides whether the backend is blocked, so the speed of the machine does not affect the
      // run.
      const { length } = inbox;
      await this.backend.waitForMessages(sessions.mayBlock ? 1 : undefined);
      if (inbox.length > length) continue;

      const [blockers] = await sessions.blockersOf([pid]);
      await sessions.safeSnapshots.detect(pid);
      if (blockers) return blockers;
    }
    return "";
  }

  /**
   * Replaces the server's error for a cancelled statement by `failure`, the simulated timeout or
   * deadlock for which the driver has cancelled it. Returns any other message unchanged.
   */
  #translateCancellation(message: PgMessage, failure: PgMessage | null): PgMessage {
    if (failure === null || !isErrorMessage(message)) return message;
    return noticeFields(message)["C"] === QUERY_CANCELED ? failure : message;
  }

  /**
   * Starts or stops the timer of `transaction_timeout`, to fit the transaction that the backend is
   * in. A statement takes no virtual time, so it suffices to do this before each wait.
   */
  async #timeTransaction(): Promise<void> {
    if (this.status === "E") return this.#waits.stopTransactionTimer();

    const { database, host } = this.#sessions;
    const isTimed = this.#waits.hasTransactionTimeout && !this.isIdle;
    let id: string | null = null;

    if (isTimed && !host.compatibility.hasServerTimeouts)
      host.assume({ kind: "no-transaction-timeout" });
    // PGlite has no second session that could look at the transaction.
    else if (isTimed && database.server.kind === "embedded") id = String(this.#transactionStart);
    else if (isTimed) id = (await database.command(VIRTUAL_ID, [this.backend.pid]))[0]?.[0] ?? null;
    this.#waits.timeTransaction(id);
  }

  #trackTransaction({ type, body }: PgMessage): void {
    if (type === "Z") this.status = body.toString();
    // The server reports the transaction status only in ReadyForQuery, so after a COMMIT or
    // ROLLBACK guess `I` (no open transaction block). A wrong guess, as after `ROLLBACK TO
    // SAVEPOINT`, is harmless: the simulator merely spends a step on an implicit commit that does
    // not happen.
    else if (type === "C" && /^(?:COMMIT|ROLLBACK)/.test(body.toString())) this.status = "I";
    this.isIdle = type === "Z" && this.status === "I";
    if (this.isIdle) this.#isUnguarded = false;
    if (this.isIdle || (type === "C" && body.includes("COMMIT"))) this.#transactionStart = null;
  }

  /**
   * Simulates a statement's call of `pg_sleep`, `pg_cancel_backend` or `pg_terminate_backend`. The
   * driver has replaced these SQL functions by stubs, which report each call in a NOTICE message.
   * So does a preemption point. Returns the error that has interrupted a pause, or else null.
   * @param isInHandler whether a routine has just caught a lock error.
   */
  async #serveDriverCall(notice: PgMessage, isInHandler: boolean): Promise<PgMessage | null> {
    // The error has released locks. Their waiters go first, or a retry could starve them for ever.
    if (isInHandler && isPointNotice(notice))
      return this.#pause(LATENCY, "goes on after its error");
    if (isPointNotice(notice)) {
      const ms = await this.#points.choose(notice, this.#waits.statementLimit);
      return ms > 0 ? this.#pause(ms, "resumes its statement") : null;
    }

    const sessions = this.#sessions;
    const [name, argument] = noticeFields(notice)["M"]!.split(" ");
    if (name === "cancel" || name === "terminate")
      sessions.open.get(Number(argument))?.signal(name);
    if (name !== "sleep") return null;
    return this.#pause(Math.max(0, Number(argument)), "wakes from pg_sleep");
  }

  /** Wakes the backend after some virtual ms. After an error, cancels it and returns that. */
  async #pause(ms: number, label: string): Promise<PgMessage | null> {
    const sessions = this.#sessions;
    const { pid, slot } = this.backend;
    let failure: PgMessage | null = errorMessage(QUERY_CANCELED, "");
    try {
      await sessions.grantLocks();
      await this.#timeTransaction();
      failure = await this.#waits.forTime(ms, label);
      return failure;
    } finally {
      await this.#setClock();
      await (failure === null ? sessions.database.command(WAKE, [slot]) : sessions.cancel(pid));
    }
  }

  /**
   * Applies the fault `slowStatement`, if the search injects it: the answer is held back while the
   * transaction keeps its snapshot and locks. A timeout or a cancellation turns it into an error.
   */
  async #slowDown(answer: PgMessage[]): Promise<PgMessage[]> {
    const ms = answer.at(-1)?.type === "G" ? 0 : this.client.slowness();
    if (ms > 0) await this.#timeTransaction();
    const failure = ms > 0 ? await this.#waits.forTime(ms, "ends its slow statement") : null;
    if (failure === null) return answer;

    const ready = (await this.#roundTrip([ABORT_TRANSACTION], true)).at(-1)!;
    return [...answer.filter(({ type }) => "123".includes(type)), failure, ready];
  }

  async #setClock(now = this.#sessions.tick()): Promise<void> {
    const { database, isPGliteBusy } = this.#sessions;
    if (database.usesClock && !isPGliteBusy)
      await database.setTimes(
        this.backend,
        now,
        this.#statementStart,
        this.#transactionStart ?? now,
      );
  }

  async #readTimeouts(): Promise<void> {
    if (this.status === "E") return;

    this.backend.send([...SHOW_TIMEOUTS, SYNC]);
    const values = rowsIn(await this.backend.untilReady()).map(([value]) => value!);
    this.#waits.updateTimeouts(parseTimeouts(values));
    this.#areTimeoutsStale = false;
  }
}
