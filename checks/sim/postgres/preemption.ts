/**
 * A *preemption point* is a place in a statement where the search may let other sessions run,
 * as the operating system may on a real server. It is a call of `strategos.preempt()`, which
 * notifies the driver and waits to be woken (`point-functions.ts`). Routines get such calls between
 * their statements (`routine-points.ts`), and writes after each row (`statement-plans.ts`). Another
 * precedes each attempt at an advisory lock. Clients do not see them (`point-messages.ts`).
 *
 * By default the driver wakes the backend at once. That takes no simulated step and reads no
 * clock, so the run is the same as without the point.
 */
import type { ServerClient } from "../servers/driver.ts";
import type { Backend } from "./backend.ts";
import type { ScratchDatabase } from "./database.ts";
import { CALL_CODE, WAKE } from "./functions.ts";
import { MUTE_POINTS } from "./point-functions.ts";
import { noticeFields, type PgMessage } from "./wire.ts";

/** A statement stops at this many points at most, since each costs several runs. */
const MAX_POINTS = 16;

export const isPointNotice = (message: PgMessage): boolean => {
  const fields = message.type === "N" ? noticeFields(message) : {};
  return fields["C"] === CALL_CODE && fields["M"] === "preempt";
};

/** Handles the preemption points that the statements of one session reach. */
export class SessionPoints {
  /** Whether the current statement touches shared state only once (`atomicity.ts`). */
  isAtomic = false;
  readonly #database: ScratchDatabase;
  readonly #client: ServerClient;
  readonly #backend: Backend;
  /** How many points of each kind the current statement has passed, and its ms of preemption. */
  #passed = { points: 0, rows: 0, locks: 0, ms: 0 };

  constructor(database: ScratchDatabase, client: ServerClient, backend: Backend) {
    this.#database = database;
    this.#client = client;
    this.#backend = backend;
  }

  /**
   * Lets the search choose at a point. Returns the virtual ms after which the caller must wake the
   * backend, or 0 if it is running again.
   * @param timeout the ms that the statement may take, which preemption alone must not reach.
   */
  async choose(notice: PgMessage, timeout: number): Promise<number> {
    const limit = timeout - this.#passed.ms;
    const isolation = noticeFields(notice)["D"];
    const { ms, place } = isolation
      ? this.#chooseBeforeLock(isolation, limit)
      : await this.#chooseInCode(notice, limit);

    this.#passed.ms += ms;
    if (ms > 0) this.#client.note(`is preempted ${place}`);
    else await this.#database.command(WAKE, [this.#backend.slot]);
    return ms;
  }

  async #chooseInCode(notice: PgMessage, limit: number) {
    if (++this.#passed.points === MAX_POINTS)
      await this.#database.command(MUTE_POINTS, [this.#backend.slot, 1]);

    const place = placeInRoutine(notice) ?? `after row ${++this.#passed.rows}`;
    return { ms: this.#client.preemption(limit), place };
  }

  #chooseBeforeLock(isolation: string, limit: number) {
    // A statement that only tries a lock reads no rows. Its snapshot matters only if later
    // statements reuse it, as under repeatable read or serializable isolation.
    const usesSnapshot = !this.isAtomic || !isolation.endsWith("committed");
    const isOffered = usesSnapshot && ++this.#passed.locks <= MAX_POINTS;
    const ms = isOffered ? this.#client.preemption(limit, "lock") : 0;
    return { ms, place: "between its snapshot and its advisory lock" };
  }

  /**
   * Waits for the end of a statement, without a choice at its remaining points. Even a cancelled
   * statement can reach some, if it handles the cancellation.
   */
  async finishStatement(pollDone: () => boolean): Promise<void> {
    const { inbox, slot } = this.#backend;
    for (;;) {
      const at = inbox.findIndex(isPointNotice);
      if (at >= 0) {
        inbox.splice(at, 1);
        await this.#database.command(WAKE, [slot]);
      } else if (pollDone()) break;
      else await this.#backend.waitForMessages();
    }

    if (this.#passed.points >= MAX_POINTS) await this.#database.command(MUTE_POINTS, [slot, 0]);
    this.#passed = { points: 0, rows: 0, locks: 0, ms: 0 };
  }
}

/** Reads where a point is from the call stack in its notice; null if it is in no routine. */
const placeInRoutine = (notice: PgMessage): string | null => {
  const callers = (noticeFields(notice)["W"] ?? "").split("\n").slice(1);
  for (const caller of callers) {
    const [, routine, line] = /^PL\/pgSQL function (.+) line (\d+)/.exec(caller) ?? [];
    if (routine) return `at line ${line} of ${routine.replace("inline_code_block", "a DO block")}`;

    // The server's count includes the preemption points, which are every second statement.
    const [, name, index] = /^SQL function "(.+)" statement (\d+)/.exec(caller) ?? [];
    if (name) return `after statement ${Number(index) / 2} of ${name}`;
  }
  return callers.length > 0 ? "in a routine" : null;
};
