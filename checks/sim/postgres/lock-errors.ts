/**
 * Lets PL/pgSQL handle a lock timeout or a deadlock. These *lock errors* occur in virtual time, and the
 * driver can end the real wait only by cancelling the statement, which their handlers do not catch.
 * So a block with such a handler gets an inner block (`routine-points.ts`):
 *
 *     BEGIN
 *       BEGIN statements EXCEPTION WHEN query_canceled THEN raise_lock_error(); RAISE; END;
 *     EXCEPTION WHEN lock_not_available THEN …
 *
 * Before it cancels, the driver announces the cause in a sequence. `raise_lock_error` reads it, notifies
 * the driver that the statement may go on, and raises the error of a real server. Any other cancellation
 * is raised again as it was.
 */
import type { BuiltInServerHost } from "../servers/driver.ts";
import type { Backend } from "./backend.ts";
import { backendSequence, CALL_CODE } from "./functions.ts";
import { LOCK_ERROR_BLOCK } from "./point-functions.ts";
import { TIMEOUT_ERRORS } from "./timeouts.ts";
import { isErrorMessage, noticeFields, type PgMessage } from "./wire.ts";

/** The sequence holds the position of a cause in this list, from 1, or else 0. */
const CAUSES = ["lock_timeout", "deadlock_timeout"] as const;
export type LockError = (typeof CAUSES)[number];

/** The conditions that catch a lock error, and those that would catch a cancellation in its place. */
const CONDITIONS = `others lock_not_available object_not_in_prerequisite_state deadlock_detected
  transaction_rollback query_canceled operator_intervention 55P03 55000 40P01 40000 57014 57000`
  .split(/\s+/)
  .join("|");
export const LOCK_CONDITION = new RegExp(`\\b(?:${CONDITIONS})\\b`, "i");

const RAISED = "raised";

const raiseSql = (cause: LockError, at: number): string => {
  const [code, text] = TIMEOUT_ERRORS[cause];
  return `IF cause = ${at + 1} THEN
    RAISE INFO '${RAISED}' USING ERRCODE = '${CALL_CODE}';
    RAISE '${text}' USING ERRCODE = '${code}';
  END IF;`;
};

export const CREATE_RAISE_LOCK_ERROR = `CREATE FUNCTION strategos.raise_lock_error() RETURNS bool
  LANGUAGE plpgsql AS $$
  DECLARE cause bigint := pg_sequence_last_value(${backendSequence("failed")});
  BEGIN ${CAUSES.map(raiseSql).join(" ")} RETURN false; END $$`;

const SET_CAUSE = "SELECT setval(('strategos.failed_' || $1)::regclass, $2)";

/**
 * Returns a row if the call stack $1 has a routine with a handler of lock errors, but without the
 * text $2. Dynamic SQL and extensions create routines that the simulator has not rewritten.
 */
const MISSED_HANDLERS = `SELECT FROM pg_proc
  WHERE pronamespace <> 'strategos'::regnamespace AND strpos($1, proname || '(') > 0
    AND prosrc ~* '[[:<:]]exception[[:>:]].*[[:<:]](${CONDITIONS})[[:>:]]'
    AND ($2 = '' OR strpos(prosrc, $2) = 0)`;

const isRaiseNotice = (message: PgMessage): boolean => {
  const fields = message.type === "N" ? noticeFields(message) : {};
  return fields["C"] === CALL_CODE && fields["M"] === RAISED;
};

/** Passes the lock errors of one session to the routine that is waiting. */
export class SessionLockErrors {
  /** The driver's own connection. */
  readonly #control: Backend;
  readonly #host: BuiltInServerHost;
  readonly #backend: Backend;
  /** Whether the statement is being cancelled for a lock error that no routine has raised. */
  #isUnraised = false;

  constructor(control: Backend, host: BuiltInServerHost, backend: Backend) {
    this.#control = control;
    this.#host = host;
    this.#backend = backend;
  }

  /** Tells the backend why its statement is about to be cancelled. */
  async announce(cause: LockError): Promise<void> {
    this.#isUnraised = true;
    if (this.#host.compatibility.hasServerTimeouts) await this.#setCause(CAUSES.indexOf(cause) + 1);
  }

  /**
   * Waits for the effect of the cancellation, if one was announced. Returns true if a routine has
   * raised the lock error, so that the statement may go on in a handler.
   * @param pollProgress returns whether the statement has ended, or has called the driver.
   */
  async awaitRaise(pollProgress: () => boolean): Promise<boolean> {
    if (!this.#isUnraised) return false;

    const { inbox } = this.#backend;
    while (!pollProgress()) await this.#backend.waitForMessages();
    await this.#setCause(0);

    const at = inbox.findIndex(isRaiseNotice);
    if (at < 0) return false;
    inbox.splice(at, 1);
    this.#isUnraised = false;
    return true;
  }

  /** Leaves the verdict open if a handler has got a cancellation in place of a lock error. */
  async checkUnraised(answer: readonly PgMessage[]): Promise<void> {
    if (!this.#isUnraised) return;
    this.#isUnraised = false;

    const error = answer.find(isErrorMessage);
    const { C: code, W: stack = "" } = error ? noticeFields(error) : {};
    const isCaught = code !== TIMEOUT_ERRORS.statement_timeout[0];
    if (isCaught || (await this.#hasMissedHandler(stack)))
      this.#host.assume({ kind: "uncaught-lock-errors" });
  }

  async #hasMissedHandler(stack: string): Promise<boolean> {
    if (!stack.includes("PL/pgSQL function")) return false;

    const { hasServerTimeouts } = this.#host.compatibility;
    // A `DO` block is in no catalog. One that dynamic SQL runs has not been rewritten.
    const isDynamicBlock = /inline_code_block[^]* at EXECUTE/.test(stack);
    if (hasServerTimeouts ? isDynamicBlock : stack.includes("inline_code_block")) return true;

    const marker = hasServerTimeouts ? LOCK_ERROR_BLOCK.begin : "";
    return (await this.#control.query(MISSED_HANDLERS, [stack, marker])).length > 0;
  }

  async #setCause(number: number): Promise<void> {
    await this.#control.query(SET_CAUSE, [this.#backend.slot, number].map(String));
  }
}
