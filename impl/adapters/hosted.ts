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

/** One incarnation of a node. */
export interface Hosted<T extends Types = Types, C = Core<T>> {
  readonly core: C;
  readonly incarnation: number;
  /** The events that the core has put out. */
  readonly events: readonly Event<T["result"]>[];
  /** The node's log, of which the first `synced` records survive a power failure. */
  readonly records: readonly T["record"][];
  readonly synced: number;
}

/** An input, in which the host numbers the requests. */
export type HostInput<T extends Types> =
  | Exclude<Input<T>, { kind: "request" }>
  | { readonly kind: "request"; readonly request: T["request"] };

const FLUSH = { kind: "flush" } as const;

export class TurnHost<T extends Types, C extends Core<T>> implements Hosted<T, C> {
  readonly core: C;
  readonly incarnation: number;
  readonly events: Event<T["result"]>[] = [];
  records: T["record"][];
  synced: number;
  readonly #protocol: Protocol<T, C>;
  readonly #boot: Boot<T>;
  /** Whether the link to each node is up. As in the runtime, other messages are lost. */
  readonly #links: boolean[] = [];
  #messages: (Addressed & T["message"])[] = [];
  #mark: number | undefined;
  #requests = 0;

  constructor(protocol: Protocol<T, C>, boot: Boot<T>, synced = 0) {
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

  take(input: HostInput<T>): void {
    if (input.kind === "link") this.#links[input.peer] = input.up;
    const numbered = input.kind === "request" ? { ...input, id: ++this.#requests } : input;
    this.#collect(this.core.take(numbered));
  }

  /** Flushes the core, fsyncs at once if it has asked for that, and returns the turn's messages. */
  endTurn(): readonly (Addressed & T["message"])[] {
    this.take(FLUSH);
    for (let mark = this.#mark; mark !== undefined; mark = this.#mark) {
      [this.#mark, this.synced] = [undefined, this.records.length];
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
    return new TurnHost(this.#protocol, boot, Math.min(this.synced, records.length));
  }

  #collect({ records, later, mark, messages, events, checkpoint }: Output<T>): void {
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
