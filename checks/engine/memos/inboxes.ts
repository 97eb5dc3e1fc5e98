/**
 * Interns the inboxes of one node; id 0 is the empty inbox. In synchronous rounds an inbox also
 * holds the signatures that traitors know, after its messages. A changed inbox is built in a
 * scratch buffer, since allocating a typed array takes longer than interning it.
 */
import { growArray } from "../../base/memory/capacity.ts";
import { ListInterner } from "../../base/memory/list-interner.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import {
  insertMessageInPlace,
  removeDeliveredInPlace,
  type Inbox,
} from "../../semantics/network/inbox.ts";
import { withEarliest } from "../../semantics/network/known-signatures.ts";
import { withDuplicateAt } from "../../semantics/network/store-calls.ts";

/** Whether a message can never matter again to a node in a local state. */
export type ObsoleteFilter = (local: number, envelope: number) => boolean;

export class InboxTable {
  readonly #envelopes: EnvelopeTable;
  readonly #lists = new ListInterner();
  /** The number of messages in each inbox. */
  #lengths = new Int32Array(64);
  #scratch = new Int32Array(64);

  constructor(envelopes: EnvelopeTable) {
    this.#envelopes = envelopes;
    this.intern([]);
  }

  /**
   * Interns an inbox, and returns its id.
   * @param messages in the canonical order that `withMessage` produces.
   * @param known the signed values that traitors know, in any order.
   */
  intern(messages: Inbox, known: Inbox = []): number {
    const length = messages.length + known.length;
    const scratch = this.#scratchFor(length);
    for (let at = 0; at < messages.length; at++) scratch[at] = messages[at]!;
    if (known.length > 0) scratch.set(Int32Array.from(known).toSorted(), messages.length);
    return this.#internScratch(messages.length, length);
  }

  get size(): number {
    return this.#lists.size;
  }

  /** Returns the number of messages in an inbox. */
  lengthOf(inbox: number): number {
    return this.#lengths[inbox]!;
  }

  messageAt(inbox: number, at: number): number {
    return this.#lists.itemOf(inbox, at);
  }

  /** Returns the messages in an inbox, as an array view that must not be written to. */
  messages(inbox: number): Int32Array {
    return this.#lists.view(inbox, 0, this.lengthOf(inbox));
  }

  /**
   * Returns the signed values that traitors have learnt, which synchronous rounds store with each
   * inbox. The result is an array view that must not be written to.
   */
  known(inbox: number): Int32Array {
    return this.#lists.view(inbox, this.lengthOf(inbox), this.#lists.lengthOf(inbox));
  }

  /**
   * Copies an inbox into a buffer, leaving room for one more item. Returns the buffer, or a longer
   * replacement if it was too short.
   */
  copy(inbox: number, buffer: Int32Array<ArrayBuffer>): Int32Array<ArrayBuffer> {
    const room = this.#lists.lengthOf(inbox) + 1;
    const target = room > buffer.length ? growArray(buffer, room) : buffer;
    this.#lists.copy(inbox, target);
    return target;
  }

  /**
   * Returns the id of an inbox after `envelope` is added. That is usually a message. It may also be
   * a signed value that traitors have learnt, since synchronous models store those values in
   * inboxes too.
   */
  afterSend(inbox: number, envelope: number): number {
    const envelopes = this.#envelopes;
    if (envelopes.isKnown(envelope))
      return this.intern(
        this.messages(inbox),
        withEarliest(this.known(inbox), envelope, envelopes),
      );

    const length = insertMessageInPlace(
      this.#loadScratch(inbox),
      this.lengthOf(inbox),
      envelope,
      envelopes,
    );
    return this.#internEdited(inbox, length);
  }

  /** Returns the inbox after the message at index `at` is delivered. */
  afterDelivery(inbox: number, at: number): number {
    if (this.#envelopes.kind(this.messageAt(inbox, at)) === "set") return inbox;
    const length = removeDeliveredInPlace(
      this.#loadScratch(inbox),
      this.lengthOf(inbox),
      at,
      this.#envelopes,
    );
    return this.#internEdited(inbox, length);
  }

  /** Returns the inbox after the message at index `at` is lost. */
  afterDrop(inbox: number, at: number): number {
    const length = this.lengthOf(inbox);
    this.#loadScratch(inbox).copyWithin(at, at + 1, length);
    return this.#internEdited(inbox, length - 1);
  }

  /** Returns the inbox after the message at index `at` is duplicated. */
  afterDuplication(inbox: number, at: number): number {
    if (this.#envelopes.type(this.messageAt(inbox, at)).call !== undefined)
      return this.intern(withDuplicateAt(this.messages(inbox), at, this.#envelopes));

    const length = this.lengthOf(inbox);
    this.#loadScratch(inbox).copyWithin(at + 1, at, length);
    return this.#internEdited(inbox, length + 1);
  }

  /** Returns the inbox after all its messages are lost. */
  emptied(inbox: number): number {
    this.#loadScratch(inbox);
    return this.#internEdited(inbox, 0);
  }

  /**
   * Returns the inbox without the messages that can never again affect a receiver in state `local`.
   */
  withoutObsolete(inbox: number, local: number, isObsolete: ObsoleteFilter): number {
    const scratch = this.#loadScratch(inbox);
    const length = this.lengthOf(inbox);
    let kept = 0;
    for (let at = 0; at < length; at++)
      if (!isObsolete(local, scratch[at]!)) scratch[kept++] = scratch[at]!;
    return kept === length ? inbox : this.#internEdited(inbox, kept);
  }

  #loadScratch(inbox: number): Int32Array {
    this.#scratch = this.copy(inbox, this.#scratch);
    return this.#scratch;
  }

  /**
   * Interns an edited copy of `inbox`, whose messages are the first `messageCount` items of the
   * scratch buffer. The signatures that traitors know are carried over from `inbox`.
   */
  #internEdited(inbox: number, messageCount: number): number {
    let length = messageCount;
    for (let at = this.lengthOf(inbox); at < this.#lists.lengthOf(inbox); at++)
      this.#scratch[length++] = this.#lists.itemOf(inbox, at);
    return this.#internScratch(messageCount, length);
  }

  #scratchFor(length: number): Int32Array {
    if (length > this.#scratch.length) this.#scratch = growArray(this.#scratch, length);
    return this.#scratch;
  }

  #internScratch(messageCount: number, length: number): number {
    const inbox = this.#lists.internPrefix(this.#scratch, length);
    if (inbox === this.#lengths.length) this.#lengths = growArray(this.#lengths, inbox + 1);
    this.#lengths[inbox] = messageCount;
    return inbox;
  }
}
