/**
 * Transactional outbox and inbox, without I/O: the outbox is for a service that updates its
 * database and must notify other services, the inbox for the receivers. This is the message table
 * of Pritchett, "BASE: An Acid Alternative" (2008).
 *
 * The host writes the returned records in the same transaction as its own changes: outbox records
 * with the business rows, inbox records with the effect of the message. After a crash, or if the
 * database rejects that transaction, the host rebuilds both objects from the tables.
 *
 * Site 0 is the broker. It may receive and deliver a message more than once.
 */
import { Schema as S, variant } from "../../codec.ts";
import type { Addressed } from "../../core.ts";
import { NOTHING, type Step, send } from "../../step.ts";

/**
 * An application message. Its id must be unique forever, since the inbox drops duplicates. Do not
 * derive ids from the rows of the outbox table, which is often empty.
 */
export const Letter = S.Struct({
  id: S.String.pipe(S.maxLength(256)),
  content: S.String.pipe(S.maxLength(2 ** 14)),
});
export type Letter = typeof Letter.Type;

interface Message extends Addressed {
  readonly kind: "publish";
  readonly letter: Letter;
}

/** An insert into, or a delete from, the outbox table. */
export const Change = S.Union(
  variant("insert", { letter: Letter }),
  variant("delete", { id: Letter.fields.id }),
);
export type Change = typeof Change.Type;

export const BROKER = 0;

export class Outbox {
  /** Messages that the broker has not acknowledged, oldest first. */
  readonly #rows: Map<string, Letter>;
  /** Messages written by the open database transaction, not yet committed. */
  #drafts: readonly Letter[] = [];

  /** @param rows the rows of the outbox table, in insertion order */
  constructor(rows: readonly Letter[] = []) {
    this.#rows = new Map(rows.map((letter) => [letter.id, letter]));
  }

  /** Recovers the table from a log of its changes. */
  static recover(changes: Iterable<Change>): Outbox {
    const outbox = new Outbox();
    for (const change of changes)
      if (change.kind === "insert") outbox.#rows.set(change.letter.id, change.letter);
      else outbox.#rows.delete(change.id);
    return outbox;
  }

  get drafts(): number {
    return this.#drafts.length;
  }

  get size(): number {
    return this.#rows.size;
  }

  get waiting(): readonly Letter[] {
    return [...this.#rows.values()];
  }

  /** Adds a message to the open database transaction. It is not published before the commit. */
  write(letter: Letter): void {
    this.#drafts = [...this.#drafts, letter];
  }

  /** Returns the outbox inserts of the open transaction. Call it as the transaction's last step. */
  commit(): Step<never, Change> {
    const letters = this.#drafts;
    this.#drafts = [];
    for (const letter of letters) this.#rows.set(letter.id, letter);
    return { records: letters.map((letter) => ({ kind: "insert", letter })), messages: [] };
  }

  rollBack(): void {
    this.#drafts = [];
  }

  /** Publishes up to `limit` unacknowledged messages, oldest first. Call it periodically. */
  relay(limit: number, to = BROKER): Step<Message> {
    const letters = this.waiting.slice(0, limit);
    return send(...letters.map((letter) => ({ to: [to], kind: "publish" as const, letter })));
  }

  /** Handles the broker's acknowledgement: only now is it safe to delete the outbox row. */
  stored(id: string): Step<never, Change> {
    return this.#rows.delete(id) ? { records: [{ kind: "delete", id }], messages: [] } : NOTHING;
  }
}

export class Inbox {
  readonly #seen: Set<string>;

  /** @param seen the ids of all messages that have already been processed */
  constructor(seen: readonly string[] = []) {
    this.#seen = new Set(seen);
  }

  get seen(): readonly string[] {
    return [...this.#seen];
  }

  /**
   * Deduplicates: returns the message as a record only if it is new. The host writes that record
   * and the message's effect in one transaction.
   */
  receive(letter: Letter): Step<never, Letter> {
    if (this.#seen.has(letter.id)) return NOTHING;
    this.#seen.add(letter.id);
    return { records: [letter], messages: [] };
  }
}
