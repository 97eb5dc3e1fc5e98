/**
 * Interns envelopes: (receiver, sender, tag, round, payload). Their bytes define the canonical
 * order.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import { deepFreeze } from "../../model/freeze.ts";
import type { Instance } from "../../model/instance.ts";
import type { InternEnvelope } from "../../model/sends.ts";
import type { SignedValue } from "../../model/signatures.ts";
import { compareBytes } from "../../model/schema/compare.ts";
import type { Envelopes } from "./inbox.ts";
import { ByteTable } from "../../base/memory/byte-table.ts";

/** Bytes before the payload: two each for receiver, sender and tag, four for the round. */
const HEADER = 10;
/** The tag of pseudo-messages that give a node its turn in synchronous rounds. */
const TURN = 0xffff;
/** The tag of pseudo-messages that tell what traitors have of the signatures of others. */
const KNOWN = 0xfffe;
/** Decoded events that are cached, since rules see the same ones again and again. */
const MAX_CACHED_EVENTS = 1 << 16;

export class EnvelopeTable implements Envelopes {
  readonly isLossy: boolean;
  readonly #instance: Instance;
  readonly #known = new ByteTable();
  readonly #senders: number[] = [];
  readonly #receivers: number[] = [];
  readonly #tags: number[] = [];
  readonly #rounds: number[] = [];
  readonly #events: object[] = [];
  readonly #signed = new Map<number, SignedValue>();
  readonly #inRounds: boolean;
  #scratch = new Uint8Array(64);

  constructor(instance: Instance) {
    this.#instance = instance;
    this.#inRounds = instance.inRounds;
    this.isLossy = instance.scenario.lossy === true;
  }

  get size(): number {
    return this.#senders.length;
  }

  sender = (envelope: number): number => this.#senders[envelope]!;
  receiver = (envelope: number): number => this.#receivers[envelope]!;
  /** The index of the tag in the `receives` of the receiver's role. */
  tag = (envelope: number): number => this.#tags[envelope]!;
  /** The kind of network that carries it. */
  kind = (envelope: number): NetworkKind =>
    this.#inRounds
      ? "bag"
      : this.#instance.nodes[this.receiver(envelope)]!.receives[this.tag(envelope)]!.network;
  /** The round in which it is read; 0 outside synchronous rounds. */
  round = (envelope: number): number => this.#rounds[envelope]!;
  /** Whether it is no message, but a token that gives the receiver its turn. */
  isTurn = (envelope: number): boolean => this.#tags[envelope] === TURN;
  /** Whether it is no message, but a signed value that traitors have read. */
  isKnown = (envelope: number): boolean => this.#tags[envelope] === KNOWN;
  /** For a turn: whether any rule has fired in this round so far. */
  anyRuleFired = (turn: number): boolean => this.key(turn)[HEADER] === 1;

  compare = (a: number, b: number): number =>
    a === b ? 0 : compareBytes(this.key(a), this.key(b));

  /** Whether two envelopes for one node say the same, whoever has sent them. */
  saysLike = (a: number, b: number): boolean =>
    this.tag(a) === this.tag(b) &&
    compareBytes(this.key(a).subarray(HEADER), this.key(b).subarray(HEADER)) === 0;

  /** The canonical bytes, as a view that is valid until the next `intern`. */
  key(envelope: number): Uint8Array {
    return this.#known.get(envelope);
  }

  payload(envelope: number): unknown {
    const { payload } =
      this.#instance.nodes[this.receiver(envelope)]!.receives[this.tag(envelope)]!;
    return payload.decode(this.key(envelope).subarray(HEADER));
  }

  /**
   * The event that a rule receives: the fields of the message, `from`, and in rounds `round`.
   * Frozen.
   */
  event(envelope: number): object {
    const known = this.#events[envelope];
    if (known !== undefined) return known;
    const from = this.#instance.nodes[this.sender(envelope)]!.id;
    const round = this.#inRounds ? { round: this.round(envelope) } : {};
    const event = deepFreeze({ ...(this.payload(envelope) as object), from, ...round });
    if (envelope < MAX_CACHED_EVENTS) this.#events[envelope] = event;
    return event;
  }

  /** The id of an envelope. @throws OutsideSchema for a payload outside its schema. */
  intern = (sender: number, receiver: number, tag: number, payload: unknown, round = 0): number => {
    const bytes = this.#instance.nodes[receiver]!.receives[tag]!.payload.encode(payload);
    return this.#intern(sender, receiver, tag, round, bytes);
  };

  /** An `InternEnvelope` for messages that are read in one round. */
  internIn = (round: number): InternEnvelope => {
    return (sender, receiver, tag, payload) => this.intern(sender, receiver, tag, payload, round);
  };

  /** The id of the turn of a node in a round. */
  internTurn(node: number, round: number, anyRuleFired: boolean): number {
    return this.#intern(node, node, TURN, round, Uint8Array.of(anyRuleFired ? 1 : 0));
  }

  /**
   * The id of a signed value that traitors may use in what they say to a node.
   * @param round from which on they may do so.
   */
  internKnown(receiver: number, { schema, value }: SignedValue, round: number): number {
    const bytes = this.#instance.signatures.codec(schema).encode(value);
    return this.#intern(receiver, receiver, KNOWN, round, Uint8Array.of(schema, ...bytes));
  }

  /** The id of a known value in a later round: 0 instead of a round that has come. */
  knownBy(known: number, round: number): number {
    if (this.round(known) === 0 || this.round(known) > round) return known;
    return this.internKnown(this.receiver(known), this.known(known), 0);
  }

  /** The schema of the signed value behind such an id. */
  knownSchema = (envelope: number): number => this.key(envelope)[HEADER]!;

  /** The signed value behind such an id. */
  known(envelope: number): SignedValue {
    const known = this.#signed.get(envelope);
    if (known !== undefined) return known;
    const bytes = this.key(envelope).subarray(HEADER);
    const codec = this.#instance.signatures.codec(bytes[0]!);
    const signed = { schema: bytes[0]!, value: codec.decode(bytes.subarray(1)) };
    this.#signed.set(envelope, signed);
    return signed;
  }

  #intern(sender: number, receiver: number, tag: number, round: number, bytes: Uint8Array): number {
    const length = HEADER + bytes.length;
    if (length > this.#scratch.length) this.#scratch = new Uint8Array(2 * length);
    const key = this.#scratch;
    [receiver, sender, tag].forEach((number, at) => {
      key[2 * at] = number >> 8;
      key[2 * at + 1] = number;
    });
    new DataView(key.buffer).setUint32(HEADER - 4, round);
    key.set(bytes, HEADER);
    const id = this.#known.intern(key.subarray(0, length));
    if (id === this.#senders.length) {
      this.#senders.push(sender);
      this.#receivers.push(receiver);
      this.#tags.push(tag);
      this.#rounds.push(round);
    }
    return id;
  }
}
