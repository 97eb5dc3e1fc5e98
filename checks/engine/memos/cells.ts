/**
 * Interns the cells of one node: (local state, inbox, up or down, coalition) -> cell id. A global
 * state is a vector of such ids, so any change to a node changes one number. The coalition (the set
 * of traitors) is the same in all cells of a state, and never changes.
 */
import { OutOfMemory } from "../../base/errors.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import { enter, leave, twice, without, type Inbox } from "../../semantics/network/inbox.ts";
import { withEarliest } from "../../semantics/network/known-signatures.ts";
import { ByteTable, grown } from "../../base/memory/byte-table.ts";
import { PairMap } from "../../base/memory/pair-map.ts";

/**
 * A traitor has no modelled state, only messages. Its shadow is a loyal node that runs in its
 * place, as the baseline against which lies are counted.
 */
export type Loyalty = "loyal" | "traitor" | "shadow";

type ObsoleteFilter = (local: number, envelope: number) => boolean;

export class CellTable {
  readonly #envelopes: EnvelopeTable;
  readonly #inboxes = new ByteTable();
  /**
   * In synchronous rounds: how many leading items of each inbox are signatures known to traitors.
   */
  readonly #known: number[] = [];
  readonly #entered = new PairMap();
  readonly #left = new PairMap();
  readonly #cells = new PairMap();
  readonly #coalitions: number;
  readonly #loyalties: readonly Loyalty[];
  readonly #resetsLinks: boolean;
  readonly #isObsolete: ObsoleteFilter | null;
  /**
   * By id of a node's state and inbox: its local state id, traitor set and up flag, in one integer.
   */
  #packedStates = new Int32Array(64);
  #inbox = new Int32Array(64);
  #size = 0;

  /**
   * @param loyalties the node's loyalty under each coalition (set of traitors).
   * @param resetsLinks whether a crashed node loses its inbox, and all messages sent while it is
   * down.
   * @param isObsolete whether a message can never matter again in a local state; null if all can.
   */
  constructor(
    envelopes: EnvelopeTable,
    loyalties: readonly Loyalty[],
    resetsLinks: boolean,
    isObsolete: ObsoleteFilter | null,
  ) {
    this.#isObsolete = isObsolete;
    this.#coalitions = loyalties.length;
    this.#loyalties = loyalties;
    this.#resetsLinks = resetsLinks;
    this.#envelopes = envelopes;
    this.internInbox([]);
  }

  get size(): number {
    return this.#size;
  }

  local = (cell: number): number => Math.floor(this.#packedStates[cell]! / (2 * this.#coalitions));
  coalition = (cell: number): number => (this.#packedStates[cell]! >> 1) % this.#coalitions;
  isUp = (cell: number): boolean => (this.#packedStates[cell]! & 1) === 1;
  /** Whether the node has crashed, and may restart. False for a stateless traitor. */
  isDown = (cell: number): boolean => !this.isUp(cell) && !this.isStateless(this.coalition(cell));
  isStateless = (coalition: number): boolean => this.#loyalties[coalition] === "traitor";
  isLoyal = (cell: number): boolean => this.#loyalties[this.coalition(cell)] === "loyal";
  /** Returns a node's local state id, traitor set and up flag, packed into one integer. */
  packedState = (cell: number): number => this.#packedStates[cell]!;
  /** Returns the intern id of a node's inbox; 0 is the empty inbox. */
  inbox = (cell: number): number => this.#inbox[cell]!;

  /** Interns a node's state together with its inbox, and returns the id. @throws OutOfMemory */
  intern(local: number, inbox: number, up: boolean, coalition = 0): number {
    const packedState = 2 * (local * this.#coalitions + coalition) + (up ? 1 : 0);
    if (packedState > 0x7fff_ffff)
      throw new OutOfMemory("a node has too many states for its table");
    if (this.#isObsolete !== null && inbox !== 0) {
      const known = this.#cells.get(packedState, inbox);
      if (known >= 0) return known;
      const kept = this.#withoutObsolete(local, inbox);
      if (kept !== inbox) {
        const cell = this.intern(local, kept, up, coalition);
        this.#cells.set(packedState, inbox, cell);
        return cell;
      }
    }
    const cell = this.#cells.intern(packedState, inbox, this.#size);
    if (cell < this.#size) return cell;
    this.#size++;
    if (cell === this.#packedStates.length) {
      this.#packedStates = grown(this.#packedStates, cell + 1);
      this.#inbox = grown(this.#inbox, cell + 1);
    }
    this.#packedStates[cell] = packedState;
    this.#inbox[cell] = inbox;
    return cell;
  }

  /** Interns the node's next state and inbox, keeping the same set of traitors. */
  next(cell: number, local: number, inbox: number, isUp = true): number {
    return this.intern(local, inbox, isUp, this.coalition(cell));
  }

  /** Returns the messages in an inbox, as an array view valid until a new inbox is interned. */
  envelopesIn(inbox: number): Int32Array {
    return this.#allIn(inbox).subarray(this.#known[inbox]);
  }

  /** In synchronous rounds: the signed values that traitors can use, as a temporary array view. */
  knownIn(inbox: number): Int32Array {
    return this.#allIn(inbox).subarray(0, this.#known[inbox]);
  }

  #allIn(inbox: number): Int32Array {
    const { buffer, byteOffset, byteLength } = this.#inboxes.get(inbox);
    return new Int32Array(buffer, byteOffset, byteLength / 4);
  }

  /**
   * Returns the id of the receiver's state and inbox after a send. A crashed node receives the
   * message after its restart, unless links are reset. Messages to a stateless traitor are dropped.
   */
  send(cell: number, envelope: number): number {
    if (this.isStateless(this.coalition(cell))) return cell;
    const isKnown = this.#envelopes.isKnown(envelope);
    if (!this.isUp(cell) && this.#resetsLinks && !isKnown) return cell;
    const inbox = this.#inbox[cell]!;
    let next = this.#entered.get(inbox, envelope);
    if (next < 0) {
      next = isKnown
        ? this.internInbox(
            this.envelopesIn(inbox),
            withEarliest(this.knownIn(inbox), envelope, this.#envelopes),
          )
        : this.#changed(inbox, enter(this.envelopesIn(inbox), envelope, this.#envelopes));
      this.#entered.set(inbox, envelope, next);
    }
    return this.intern(this.local(cell), next, this.isUp(cell), this.coalition(cell));
  }

  /** Returns the inbox after the message at index `at` is delivered. Memoised. */
  inboxAfter(inbox: number, at: number): number {
    let next = this.#left.get(inbox, at);
    if (next < 0) {
      next = this.#changed(inbox, leave(this.envelopesIn(inbox), at, this.#envelopes));
      this.#left.set(inbox, at, next);
    }
    return next;
  }

  /** Returns the inbox after the message at index `at` is lost. */
  inboxWithout = (inbox: number, at: number): number =>
    this.#changed(inbox, without(this.envelopesIn(inbox), at));
  /** Returns the inbox after the message at index `at` is duplicated. */
  inboxTwice = (inbox: number, at: number): number =>
    this.#changed(inbox, twice(this.envelopesIn(inbox), at));

  /** Returns the inbox that a node keeps when it crashes: empty if links are reset. */
  inboxWhenDown(inbox: number): number {
    return this.#resetsLinks ? this.#changed(inbox, []) : inbox;
  }

  #withoutObsolete(local: number, inbox: number): number {
    const all = this.envelopesIn(inbox).slice();
    const kept = all.filter((envelope) => !this.#isObsolete!(local, envelope));
    return kept.length === all.length ? inbox : this.#changed(inbox, kept);
  }

  /** Interns an inbox with new messages and the same signatures known to traitors. */
  #changed(inbox: number, messages: Inbox): number {
    return this.internInbox(messages, this.knownIn(inbox));
  }

  /**
   * Interns an inbox, and returns its id.
   * @param messages in the canonical order that `enter` produces.
   * @param known the signed values that traitors know, in any order.
   */
  internInbox(messages: Inbox, known: Inbox = []): number {
    const all = Int32Array.from(
      known.length === 0 ? messages : [...Int32Array.from(known).toSorted(), ...messages],
    );
    const inbox = this.#inboxes.intern(new Uint8Array(all.buffer));
    this.#known[inbox] = known.length;
    return inbox;
  }
}
