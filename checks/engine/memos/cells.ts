/**
 * Interns the cells of one node: (local state, inbox, up or down, coalition) -> cell id. A global
 * state is a vector of such ids, so any change to a node changes one number. The coalition (the set
 * of traitors) is the same in all cells of a state, and never changes. Under partial synchrony,
 * each cell also records whether the network has stabilised, because observations can read that and
 * are memoised by cell.
 */
import { OutOfMemory } from "../../base/errors.ts";
import type { EnvelopeTable } from "../../semantics/network/envelopes.ts";
import type { Inbox } from "../../semantics/network/inbox.ts";
import {
  afterBreak,
  afterCrash,
  afterDelivery,
  afterSignal,
} from "../../semantics/network/connections.ts";
import { growArray } from "../../base/memory/capacity.ts";
import { PairMap } from "../../base/memory/pair-map.ts";
import { InboxTable, type ObsoleteFilter } from "./inboxes.ts";

/**
 * How a node is modelled. A `loyal` node follows the protocol. A `traitor` has no state, and only
 * forges messages. A `shadow` is a traitor that also runs the protocol, which shows what it should
 * have sent, so that its lies can be counted.
 */
export type Loyalty = "loyal" | "traitor" | "shadow";

export class CellTable {
  readonly #envelopes: EnvelopeTable;
  readonly inboxes: InboxTable;
  readonly #cells = new PairMap();
  readonly #coalitionCount: number;
  /** The number of packed states that share one local state. */
  readonly #stride: number;
  readonly #loyalties: readonly Loyalty[];
  readonly #resetsLinks: boolean;
  readonly #isObsolete: ObsoleteFilter | null;
  /** For each cell id, the node's local state id, set of traitors and flags, in one integer. */
  #packedStates = new Int32Array(64);
  #inboxIds = new Int32Array(64);
  #size = 0;

  /**
   * @param loyalties the node's loyalty under each coalition (set of traitors).
   * @param resetsLinks whether a crashed node loses its inbox, and all messages sent while it is
   * down.
   * @param isObsolete whether a message can never matter again in a local state; null if all can.
   * @param mayStabilise whether the scenario has the step `stabilise`.
   */
  constructor(
    envelopes: EnvelopeTable,
    loyalties: readonly Loyalty[],
    resetsLinks: boolean,
    isObsolete: ObsoleteFilter | null,
    mayStabilise: boolean,
  ) {
    this.#isObsolete = isObsolete;
    this.#coalitionCount = loyalties.length;
    this.#stride = (mayStabilise ? 4 : 2) * loyalties.length;
    this.#loyalties = loyalties;
    this.#resetsLinks = resetsLinks;
    this.#envelopes = envelopes;
    this.inboxes = new InboxTable(envelopes);
  }

  get size(): number {
    return this.#size;
  }

  local = (cell: number): number => Math.floor(this.#packedStates[cell]! / this.#stride);
  coalition = (cell: number): number => (this.#packedStates[cell]! >> 1) % this.#coalitionCount;
  isUp = (cell: number): boolean => (this.#packedStates[cell]! & 1) === 1;
  /** Whether the step `stabilise` was taken. False for a traitor whose state is not modelled. */
  hasStabilised = (cell: number): boolean =>
    this.#packedStates[cell]! % this.#stride >= 2 * this.#coalitionCount;
  /**
   * Whether the node has crashed, and may restart. A traitor whose state is not modelled is neither
   * up nor down.
   */
  isDown = (cell: number): boolean => !this.isUp(cell) && !this.isStateless(this.coalition(cell));
  isStateless = (coalition: number): boolean => this.#loyalties[coalition] === "traitor";
  isLoyal = (cell: number): boolean => this.#loyalties[this.coalition(cell)] === "loyal";
  /** Returns a node's local state id, traitor set and flags, packed into one integer. */
  packedState = (cell: number): number => this.#packedStates[cell]!;
  /** Returns the intern id of a node's inbox; 0 is the empty inbox. */
  inbox = (cell: number): number => this.#inboxIds[cell]!;

  /**
   * Interns a node's state together with its inbox, and returns the id of the pair. Messages that
   * the model declares obsolete in that state are dropped first.
   * @throws OutOfMemory
   */
  intern(
    local: number,
    inbox: number,
    isUp: boolean,
    coalition = 0,
    hasStabilised = false,
  ): number {
    const variant = coalition + (hasStabilised ? this.#coalitionCount : 0);
    const packedState = local * this.#stride + 2 * variant + (isUp ? 1 : 0);
    if (packedState > 0x7fff_ffff)
      throw new OutOfMemory("a node has too many states for its table");
    if (this.#isObsolete === null || inbox === 0) return this.internAsIs(packedState, inbox);

    const known = this.#cells.get(packedState, inbox);
    if (known >= 0) return known;
    const kept = this.inboxes.withoutObsolete(inbox, local, this.#isObsolete);
    const cell = this.internAsIs(packedState, kept);
    if (kept !== inbox) this.#cells.set(packedState, inbox, cell);
    return cell;
  }

  /**
   * Returns the id of a node's (state, inbox) pair. Unlike `intern`, it does not drop the messages
   * that the model declares obsolete, so the caller must know that the inbox has none.
   */
  internAsIs(packedState: number, inbox: number): number {
    const cell = this.#cells.intern(packedState, inbox, this.#size);
    if (cell < this.#size) return cell;

    this.#size++;
    if (cell === this.#packedStates.length) {
      this.#packedStates = growArray(this.#packedStates, cell + 1);
      this.#inboxIds = growArray(this.#inboxIds, cell + 1);
    }
    this.#packedStates[cell] = packedState;
    this.#inboxIds[cell] = inbox;
    return cell;
  }

  /**
   * Returns the id of a node's (state, inbox) pair after a step. Such an id also encodes which
   * nodes are traitors, and whether the network has stabilised; these parts are copied from `cell`,
   * the id before the step.
   */
  next(cell: number, local: number, inbox: number, isUp = true): number {
    const isSame = inbox === this.inbox(cell) && local === this.local(cell);
    if (isSame && isUp === this.isUp(cell)) return cell;
    return this.intern(local, inbox, isUp, this.coalition(cell), this.hasStabilised(cell));
  }

  /** Returns the id of a node's state and inbox once the network has stabilised. */
  afterStabilising(cell: number): number {
    const coalition = this.coalition(cell);
    if (this.isStateless(coalition)) return cell;
    return this.intern(this.local(cell), this.inbox(cell), this.isUp(cell), coalition, true);
  }

  /** Returns the messages in the node's inbox, as an array view that must not be written to. */
  messagesOf(cell: number): Int32Array {
    return this.inboxes.messages(this.inbox(cell));
  }

  /**
   * Returns the id of the receiver's state and inbox after a send. A crashed node receives the
   * message after its restart, unless links are reset. Messages to a stateless traitor are dropped.
   */
  send(cell: number, envelope: number): number {
    if (this.isStateless(this.coalition(cell))) return cell;
    if (this.#envelopes.isSignal(envelope))
      return this.#editInbox(cell, (inbox) =>
        afterSignal(inbox, envelope, this.isUp(cell), this.#envelopes),
      );

    const isLearntSignature = this.#envelopes.isKnown(envelope);
    if (!this.isUp(cell) && this.#resetsLinks && !isLearntSignature) return cell;
    const isObsolete =
      !isLearntSignature && this.#isObsolete?.(this.local(cell), envelope) === true;
    // A `latest` network keeps only the newest message, so even an obsolete message has an effect
    // there: it replaces an older message.
    if (isObsolete && this.#envelopes.kind(envelope) !== "latest") return cell;

    const inbox = this.inboxes.afterSend(this.inbox(cell), envelope);
    if (isObsolete) return this.next(cell, this.local(cell), inbox, this.isUp(cell));
    return inbox === this.inbox(cell) ? cell : this.internAsIs(this.packedState(cell), inbox);
  }

  /** Returns the id of a node's state and inbox after its connection to a peer breaks. */
  afterDisconnect(cell: number, node: number, peer: number): number {
    if (!this.isUp(cell) && this.#resetsLinks) return cell;
    return this.#editInbox(cell, (inbox) => afterBreak(inbox, node, peer, this.#envelopes));
  }

  #editInbox(cell: number, edit: (inbox: Inbox) => Inbox): number {
    const inbox = this.inboxes.intern(edit(this.messagesOf(cell)));
    return this.next(cell, this.local(cell), inbox, this.isUp(cell));
  }

  /** Returns the inbox after the message at index `at` is delivered. */
  inboxAfter(inbox: number, at: number): number {
    const envelopes = this.#envelopes;
    return envelopes.hasNotices && envelopes.isNotice(this.inboxes.messageAt(inbox, at))
      ? this.inboxes.intern(afterDelivery(this.inboxes.messages(inbox), at, envelopes))
      : this.inboxes.afterDelivery(inbox, at);
  }

  /** Returns the inbox that a node keeps when it crashes: empty if links are reset. */
  inboxWhenDown(inbox: number, node: number): number {
    const envelopes = this.#envelopes;
    if (envelopes.hasNotices)
      return this.inboxes.intern(
        afterCrash(this.inboxes.messages(inbox), node, this.#resetsLinks, envelopes),
      );
    return this.#resetsLinks ? this.inboxes.emptied(inbox) : inbox;
  }
}
