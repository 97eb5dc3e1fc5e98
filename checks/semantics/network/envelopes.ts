/**
 * Interns *envelopes*: messages with their sender and one receiver. Everywhere else, a message is
 * the integer id that this table assigns. An envelope is encoded as (receiver, sender, tag, round,
 * payload), and these bytes define the canonical order of messages.
 *
 * Asynchronous models have no rounds, and use that field for a message's age or its connection. The
 * table also interns pseudo-messages, which keep other state in inboxes: whose turn it is in a
 * synchronous round, and which signatures traitors have collected.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import { cached } from "../../base/collections.ts";
import { ByteTable } from "../../base/memory/byte-table.ts";
import { recordsOf } from "../../model/functions/field-reads.ts";
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import type { EndSettings } from "../../model/faults/connections.ts";
import { fieldNumbererOf } from "../../model/fields.ts";
import { deepFreeze } from "../../model/freeze.ts";
import type { Instance, MessageType } from "../../model/instance.ts";
import type { Notice } from "../../model/instance/network-kinds.ts";
import { compareBytes } from "../../model/schema/bytes.ts";
import type { InternEnvelope } from "../../model/sends.ts";

/** Bytes before the payload: two each for receiver, sender and tag, four for the round. */
const HEADER_BYTES = 10;
/** The type id of the pseudo-message that marks which node steps next in a synchronous round. */
const TURN = 0xffff;
/** The type id of pseudo-messages that record a signature collected by Byzantine nodes. */
const KNOWN = 0xfffe;
/**
 * Values of an envelope's round field from `SIGNAL` upwards describe connections, not rounds or
 * ages:
 * - `SIGNAL` marks a pseudo-message that announces its sender's crash or restart;
 * - `AWAITED` marks a `Reconnected` notice that is blocked until its sender restarts;
 * - `AWAITED + k` marks a message on the k-th broken connection from its sender.
 */
const SIGNAL = 2 ** 30;
const AWAITED = SIGNAL + 1;
const MARKS = { open: 0, signal: SIGNAL, awaited: AWAITED };
/** The maximum number of decoded messages to cache; rules receive the same messages repeatedly. */
const MAX_CACHED_EVENTS = 1 << 16;

/** An instance, with the table in which its messages are interned. */
export interface Interned {
  readonly instance: Instance;
  readonly envelopes: EnvelopeTable;
}

export class EnvelopeTable {
  /**
   * Whether any message may be lost, so that a delivery can skip earlier messages of a FIFO queue.
   */
  readonly isLossy: boolean;
  /** Whether connections can break, so that inboxes may hold `Disconnected` and `Reconnected`. */
  readonly hasNotices: boolean;
  /** Whether a reply to a message from a broken connection is sent on the current connection. */
  readonly reroutesReplies: boolean;
  readonly #instance: Instance;
  readonly #table = new ByteTable();
  readonly #senders: number[] = [];
  readonly #receivers: number[] = [];
  readonly #tags: number[] = [];
  readonly #rounds: number[] = [];
  readonly #kinds: NetworkKind[] = [];
  readonly #lateTypes = new Map<MessageType, MessageType>();
  readonly #events: object[] = [];
  readonly #signed = new Map<number, SignedValue>();
  readonly #numbererOf = cached(fieldNumbererOf);
  readonly #scale: number;
  #scratch = new Uint8Array(64);

  constructor(instance: Instance) {
    this.#instance = instance;
    this.#scale = instance.time?.scale ?? 1;
    this.isLossy = instance.scenario.lossy === true;
    this.hasNotices = instance.connections.length > 0;
    this.reroutesReplies = instance.scenario.connections?.reroutesReplies === true;
  }

  get size(): number {
    return this.#senders.length;
  }

  sender = (envelope: number): number => this.#senders[envelope]!;
  receiver = (envelope: number): number => this.#receivers[envelope]!;
  /** Returns the index of a message's type in the `receives` list of the receiver's role. */
  tag = (envelope: number): number => this.#tags[envelope]!;
  /**
   * Returns the declaration of a message's type at its receiver. For a message on a broken
   * connection, the result has an infinite `delay`, since no deadline applies to such a message.
   */
  type = (envelope: number): MessageType => {
    const type = this.#instance.nodes[this.receiver(envelope)]!.receives[this.tag(envelope)]!;
    if (this.late(envelope) === 0 || type.delay === Infinity) return type;
    if (!this.#lateTypes.has(type)) this.#lateTypes.set(type, { ...type, delay: Infinity });
    return this.#lateTypes.get(type)!;
  };
  /** Returns the kind of network that carries a message. */
  kind = (envelope: number): NetworkKind => this.#kinds[envelope]!;
  /** Returns `Disconnected` or `Reconnected` for a connection event; null for a message. */
  notice = (envelope: number): Notice | null => this.type(envelope).notice;
  isNotice = (envelope: number): boolean => this.notice(envelope) !== null;
  /**
   * Returns the number of the connection that carries a message: 0 for the current connection from
   * its sender, and 1, 2, ... for the broken connections, oldest first.
   */
  late = (envelope: number): number => Math.max(0, this.#rounds[envelope]! - AWAITED);
  /** Whether an envelope is a `Reconnected` notice that is blocked until its sender restarts. */
  isAwaited = (envelope: number): boolean => this.#rounds[envelope] === AWAITED;
  /**
   * Whether an envelope is a pseudo-message that announces its sender's crash or restart. It
   * changes the connection's state in the receiver's inbox, but is never stored there.
   */
  isSignal = (envelope: number): boolean => this.#rounds[envelope] === SIGNAL;
  /**
   * Whether an envelope is a node's message on an intact connection, and not a connection notice.
   */
  isOrdinary = (envelope: number): boolean => !this.isNotice(envelope) && this.late(envelope) === 0;
  /** Whether an envelope stands for an open watch of a store, and only a fault can deliver it. */
  isFaultOnly = (envelope: number): boolean =>
    this.#instance.nodes[this.receiver(envelope)]!.receives[this.tag(envelope)]?.isFaultOnly ===
    true;
  endsOf = (node: number): readonly EndSettings[] => this.#instance.ends[node]!;
  endOf = (node: number, peer: number): EndSettings | undefined =>
    this.endsOf(node).find((end) => end.peer === peer);
  /**
   * Whether a message or connection notice may stay undelivered forever, even in a fair run. A role
   * declared `halfOpen` may never notice that its connection broke. So this is true for:
   * - `Disconnected`, if the receiver is `halfOpen`;
   * - `Reconnected`, if a `halfOpen` peer would have to open the new connection;
   * - anything but `Disconnected` that was in flight when its connection broke.
   */
  mayNeverArrive = (envelope: number): boolean => {
    if (!this.hasNotices || this.isOrdinary(envelope)) return false;

    const node = this.receiver(envelope);
    const peer = this.sender(envelope);
    const { isHalfOpen, closesFirst } = this.endOf(node, peer)!;
    if (this.notice(envelope) === "Disconnected") return isHalfOpen;
    return this.late(envelope) > 0 || (!closesFirst && this.endOf(peer, node)!.isHalfOpen);
  };
  /** Returns the round in which a message is received, in a synchronous model. */
  round = (envelope: number): number => this.#rounds[envelope]!;
  /**
   * Returns how long a message has been in flight, capped at its maximum delay. Timed models have
   * no rounds, so the age is stored in the round field.
   */
  age = (envelope: number): number =>
    this.round(envelope) < SIGNAL ? this.round(envelope) / this.#scale : 0;
  /**
   * Whether an id is the pseudo-message that marks its receiver as the next node to step in a
   * synchronous round.
   */
  isTurn = (envelope: number): boolean => this.#tags[envelope] === TURN;
  /** Whether an id is a pseudo-message that records a signed value collected by traitors. */
  isKnown = (envelope: number): boolean => this.#tags[envelope] === KNOWN;
  /**
   * Whether any rule has fired so far in a synchronous round, as recorded in the pseudo-message
   * that marks the next node to step.
   */
  anyRuleFired = (turn: number): boolean => this.key(turn)[HEADER_BYTES] === 1;

  /** Orders messages by receiver, sender, type, round and payload. Returns 0 only for equal ids. */
  compare = (a: number, b: number): number => (a === b ? 0 : this.#table.compare(a, b));

  /** Whether two messages to one node have the same tag and payload, regardless of sender. */
  hasSameContent = (a: number, b: number): boolean =>
    this.tag(a) === this.tag(b) &&
    compareBytes(this.key(a).subarray(HEADER_BYTES), this.key(b).subarray(HEADER_BYTES)) === 0;

  /** Returns a message's canonical bytes, as a view that is valid until the next `intern`. */
  key(envelope: number): Uint8Array {
    return this.#table.get(envelope);
  }

  payload(envelope: number): unknown {
    const { payload } = this.type(envelope);
    return payload.decode(this.key(envelope).subarray(HEADER_BYTES));
  }

  /**
   * Returns the frozen event that a rule receives: the message's fields, `from` and, in synchronous
   * models, `round`.
   */
  event(envelope: number): object {
    const cachedValue = this.#events[envelope];
    if (cachedValue !== undefined) return cachedValue;

    const from = this.#instance.nodes[this.sender(envelope)]!.id;
    // Use `Object.assign`, since `{ ...payload, from }` would give each event its own hidden class
    // in V8, which slows down the rules that read events.
    const event = Object.assign(this.payload(envelope) as object, { from });
    if (this.#instance.inRounds) Object.assign(event, { round: this.round(envelope) });
    deepFreeze(event);
    if (envelope < MAX_CACHED_EVENTS) this.#events[envelope] = event;
    return event;
  }

  /**
   * Given a message's id, supplies the event object that a rule receives, or an integer id for the
   * value of one field, such as `term`. Caches of rule results use these integers as keys. They are
   * comparable only between messages of the same type.
   */
  readonly events = recordsOf(
    (envelope) => this.event(envelope),
    (envelope, name) => {
      if (name === "from") return this.sender(envelope);
      if (name === "round" && this.#instance.inRounds) return this.round(envelope);
      const numberField = this.#numbererOf(this.type(envelope).payload);
      return numberField(this.key(envelope).subarray(HEADER_BYTES), name);
    },
  );

  /** Interns a message and returns its id. @throws OutsideSchema for an invalid payload. */
  intern = (sender: number, receiver: number, tag: number, payload: unknown, round = 0): number => {
    const bytes = this.#instance.nodes[receiver]!.receives[tag]!.payload.encode(payload);
    return this.#intern(sender, receiver, tag, round, bytes);
  };

  /** Interns a message given by its canonical bytes, as the method `key` returns them. */
  internKey(key: Uint8Array): number {
    const readShort = (at: number): number => (key[at]! << 8) | key[at + 1]!;
    const round = readShort(6) * 2 ** 16 + readShort(8);
    return this.#intern(
      readShort(2),
      readShort(0),
      readShort(4),
      round,
      key.subarray(HEADER_BYTES),
    );
  }

  /** Returns the id of a copy of a message for another node of the same role, without encoding it. */
  readdressed(envelope: number, receiver: number): number {
    const payload = this.key(envelope).subarray(HEADER_BYTES);
    const tag = this.tag(envelope);
    const copy = this.#intern(this.sender(envelope), receiver, tag, this.round(envelope), payload);
    if (copy < MAX_CACHED_EVENTS) this.#events[copy] ??= this.event(envelope);
    return copy;
  }

  /** Returns the id of a copy of a message that has been in flight for the time `age`. */
  aged(envelope: number, age: number): number {
    const from = this.sender(envelope);
    const to = this.receiver(envelope);
    const tag = this.tag(envelope);
    return this.#intern(
      from,
      to,
      tag,
      age * this.#scale,
      this.key(envelope).subarray(HEADER_BYTES),
    );
  }

  /**
   * Returns the id of a copy of a request to the model's shared storage service. Delivering the
   * copy causes a fault, such as a lost reply.
   * @param outcome the index of the fault in the message type's `outcomes`.
   */
  withOutcome(envelope: number, outcome: number): number {
    const { type } = this.type(envelope).outcomes[outcome]!;
    const payload = this.key(envelope).subarray(HEADER_BYTES);
    return this.#intern(this.sender(envelope), this.receiver(envelope), type, 0, payload);
  }

  /** Returns the id of a copy of a message that is on the broken connection number `late`. */
  madeLate(envelope: number, late: number): number {
    return this.aged(envelope, (AWAITED + late) / this.#scale);
  }

  internNotice(
    peer: number,
    node: number,
    notice: Notice,
    mark: keyof typeof MARKS = "open",
  ): number {
    const tag = this.#instance.nodes[node]!.receives.findIndex((type) => type.notice === notice);
    return this.intern(peer, node, tag, {}, MARKS[mark]);
  }

  /** Returns an interning function for messages that are received in the given round. */
  internIn = (round: number): InternEnvelope => {
    return (sender, receiver, tag, payload) => this.intern(sender, receiver, tag, payload, round);
  };

  /** Interns the pseudo-message that marks a node as the next to step in a synchronous round. */
  internTurn(node: number, round: number, anyRuleFired: boolean): number {
    return this.#intern(node, node, TURN, round, Uint8Array.of(anyRuleFired ? 1 : 0));
  }

  /**
   * Returns the id of a pseudo-message for the inbox of `receiver`. It records that traitors hold
   * this signed value, and can use it in forged messages to that node.
   * @param round the first round in which traitors can use the value.
   */
  internKnown(receiver: number, { schema, value }: SignedValue, round: number): number {
    const bytes = this.#instance.signatures.codec(schema).encode(value);
    return this.#intern(receiver, receiver, KNOWN, round, Uint8Array.of(schema, ...bytes));
  }

  /**
   * Normalises a signature that traitors have collected. If they can use it in the given round, its
   * first usable round is reset to 0, which merges states that differ only in when it was learnt.
   */
  knownBy(known: number, round: number): number {
    if (this.round(known) === 0 || this.round(known) > round) return known;
    return this.internKnown(this.receiver(known), this.known(known), 0);
  }

  /** Decodes a signed value interned by `internKnown`. */
  known(envelope: number): SignedValue {
    const cachedValue = this.#signed.get(envelope);
    if (cachedValue !== undefined) return cachedValue;

    const bytes = this.key(envelope).subarray(HEADER_BYTES);
    const codec = this.#instance.signatures.codec(bytes[0]!);
    const signed = { schema: bytes[0]!, value: codec.decode(bytes.subarray(1)) };
    this.#signed.set(envelope, signed);
    return signed;
  }

  #intern(sender: number, receiver: number, tag: number, round: number, bytes: Uint8Array): number {
    const length = HEADER_BYTES + bytes.length;
    if (length > this.#scratch.length) this.#scratch = new Uint8Array(2 * length);
    const key = this.#scratch;
    putShort(key, 0, receiver);
    putShort(key, 2, sender);
    putShort(key, 4, tag);
    putShort(key, 6, round >>> 16);
    putShort(key, 8, round);
    key.set(bytes, HEADER_BYTES);

    const id = this.#table.intern(key, 0, length);
    if (id === this.#senders.length) {
      this.#senders.push(sender);
      this.#receivers.push(receiver);
      this.#tags.push(tag);
      this.#rounds.push(round);
      const { inRounds, nodes } = this.#instance;
      const message = inRounds ? undefined : nodes[receiver]!.receives[tag];
      this.#kinds.push(message?.network ?? "bag");
    }
    return id;
  }
}

/** Writes the low 16 bits of a number big-endian, so that byte order is numeric order. */
const putShort = (bytes: Uint8Array, at: number, number: number): void => {
  bytes[at] = number >> 8;
  bytes[at + 1] = number;
};
