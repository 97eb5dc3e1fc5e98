/** The host of one core in a conformance check, where each event of the model is one turn. */
import type {
  Addressed,
  Boot,
  Codec,
  Core,
  Event,
  Input,
  Output,
  Protocol,
  Types,
} from "../core.ts";
import type { Loss } from "./types.ts";

/**
 * A node of an implementation as `adapt` runs it from one start until a crash, with its disk
 * records and its clock.
 * @category Adapting a Protocol
 */
export interface Hosted<T extends Types = Types, C = Core<T>> {
  /** The implementation's state machine for this node. */
  readonly core: C;
  /** A number that grows by one with each restart of the node. */
  readonly incarnation: number;
  /** The events that the core has put out. */
  readonly events: readonly Event<T["result"]>[];
  /** The node's log, of which the first `synced` records survive a power failure. */
  readonly records: readonly T["record"][];
  /** How many of `records` survive a power failure. */
  readonly synced: number;
  /** The clock, in ms. It goes on across restarts, and stands still unless `unit` is set. */
  readonly now: number;
  /** The units of the model's time until a timer is due at the latest; 0 if it is not set. */
  readonly left: (timer: string) => number;
}

/** An input, in which the host numbers the requests. */
export type HostInput<T extends Types> =
  | Exclude<Input<T>, { kind: "request" }>
  | { readonly kind: "request"; readonly request: T["request"] };

interface HostClock {
  /** The milliseconds of a unit of the model's time; undefined if it has none. */
  readonly unit: number | undefined;
  readonly now: number;
}

const FLUSH = { kind: "flush" } as const;

export class TurnHost<T extends Types, C extends Core<T>> implements Hosted<T, C> {
  readonly core: C;
  readonly incarnation: number;
  readonly events: Event<T["result"]>[] = [];
  records: T["record"][];
  synced: number;
  now: number;
  readonly #unit: number | undefined;
  /** The earliest and the latest time at which each timer that is set may fire. */
  readonly #timers = new Map<string, readonly [number, number]>();
  readonly #protocol: Protocol<T, C>;
  readonly #boot: Boot<T>;
  /** Whether the link to each node is up. As in the runtime, other messages are lost. */
  readonly #links: boolean[] = [];
  #messages: (Addressed & T["message"])[] = [];
  #mark: number | undefined;
  #requests = 0;

  constructor(protocol: Protocol<T, C>, boot: Boot<T>, { unit, now }: HostClock, synced = 0) {
    this.#unit = unit;
    this.now = now;
    this.#protocol = protocol;
    this.#boot = boot;
    this.incarnation = boot.incarnation;
    this.records = [...boot.records];
    this.synced = synced;
    this.#links[boot.self] = true;
    const { core, output } = protocol.start(boot);
    this.core = core;
    this.#collect(output);
  }

  /**
   * @param isModelled whether the model's network loses the messages on a link that is down, so that
   * the host lets them out.
   */
  take(input: HostInput<T>, isModelled = false): void {
    if (input.kind === "link") this.#links[input.peer] = input.up || isModelled;
    const numbered = input.kind === "request" ? { ...input, id: ++this.#requests } : input;
    if (input.kind === "timer") this.#timers.delete(input.name);
    this.#collect(this.core.take(numbered, this.#unit === undefined ? undefined : this.now));
  }

  /** Lets out the messages to a peer whose link is not up yet. They wait in the model's network. */
  expect(peer: number): void {
    this.#links[peer] = true;
  }

  /** Without time, a timer fires whether or not it is set. */
  mayFire(timer: string): boolean {
    return this.#unit === undefined || (this.#timers.get(timer)?.[0] ?? Infinity) <= this.now;
  }

  readonly left = (timer: string): number =>
    Math.max(0, (this.#timers.get(timer)?.[1] ?? 0) - this.now) / (this.#unit ?? 1);

  /** Flushes the core, fsyncs at once if it has asked for that, and returns the turn's messages. */
  endTurn(): readonly (Addressed & T["message"])[] {
    this.take(FLUSH);
    for (let mark = this.#mark; mark !== undefined; mark = this.#mark) {
      this.#mark = undefined;
      this.synced = this.records.length;
      this.take({ kind: "synced", mark });
      this.take(FLUSH);
    }
    const messages = this.#messages;
    this.#messages = [];
    return messages;
  }

  /** Starts the next incarnation on a copy of the disk. */
  restarted(
    loss: Loss,
    survivors = (all: readonly T["record"][]): readonly T["record"][] => all.slice(0, this.synced),
  ): TurnHost<T, C> {
    const records = loss === "unsynced" ? survivors(this.records) : this.records;
    const boot = { ...this.#boot, incarnation: this.incarnation + 1, records };
    return new TurnHost(
      this.#protocol,
      boot,
      { unit: this.#unit, now: this.now },
      Math.min(this.synced, records.length),
    );
  }

  #collect({ records, later, mark, messages, timers, events, checkpoint }: Output<T>): void {
    for (const { name, after } of this.#unit === undefined ? [] : timers)
      if (after === null) this.#timers.delete(name);
      else this.#timers.set(name, [this.now + after[0], this.now + after[1]]);
    if (records.length > 0) this.synced = this.#append(records);
    if (later.length > 0) this.#append(later);
    if (checkpoint !== undefined) {
      this.records = [];
      this.synced = this.#append(checkpoint);
    }
    this.#mark = mark ?? this.#mark;
    for (const event of events) this.events.push(event);
    for (const message of messages) {
      const to = message.to.filter((peer) => this.#links[peer]);
      if (to.length > 0) this.#messages.push({ ...message, to });
    }
  }

  /** Returns the new length of the log. */
  #append(records: readonly T["record"][]): number {
    const codec = this.#protocol.codecs.record;
    for (const record of records) this.records.push(viaJson(codec, record, "record"));
    return this.records.length;
  }
}

/** Returns a value as it arrives from a socket or a disk. @param what names it in an error. */
export const viaJson = <Value>(codec: Codec<Value>, value: Value, what: string): Value => {
  try {
    return codec.decode(JSON.parse(JSON.stringify(codec.encode(value))));
  } catch (cause) {
    throw new TypeError(`a ${what} does not pass its codec: ${(cause as Error).message}`, {
      cause,
    });
  }
};
