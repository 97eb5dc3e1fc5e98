/**
 * Drives a core, and carries out its outputs in the order that they require. All inputs of a turn
 * share one write and one fsync (group commit). It does no I/O itself, so that sockets, Maelstrom's
 * pipes and the tests' queues all run the same loop.
 */
import type {
  Addressed,
  Boot,
  Core,
  Event,
  Input,
  Output,
  Protocol,
  Timer,
  Types,
} from "../core.ts";
import { OutputBuilder } from "../output-builder.ts";

/** What a host needs of its surroundings. No method may call the host before it returns. */
export interface Io<T extends Types> {
  /** The milliseconds of a monotonic clock. */
  now(): number;
  /** Calls `turn` once the inputs that are ready have been taken. */
  schedule(turn: () => void): void;
  setTimer(timer: Timer): void;
  /**
   * Appends to the log. Calls `synced` once these records and all earlier ones are durable, in the
   * order of the calls. Unlike the other methods, it may do so before it returns.
   */
  append(records: readonly T["record"][], synced: () => void): void;
  /** Replaces everything that has been appended with equivalent records. */
  compact(records: readonly T["record"][]): void;
  send(to: number, messages: readonly T["message"][]): void;
  deliver(event: Event<T["result"]>): void;
}

/** The messages and events of a turn, which wait until `write` appends are durable. */
interface Held<T extends Types> {
  readonly write: number;
  messages: readonly (Addressed & T["message"])[];
  readonly events: readonly Event<T["result"]>[];
}

export class Host<T extends Types, C extends Core<T> = Core<T>> {
  readonly core: C;
  readonly #self: number;
  readonly #io: Io<T>;
  readonly #turn = new OutputBuilder<T>();
  readonly #held: Held<T>[] = [];
  /** The peers whose links are up. Messages to others are dropped as they are produced. */
  readonly #links = new Set<number>();
  /** Counts of appends: all, up to the last that messages wait for, and the durable ones. */
  #written = 0;
  #barrier = 0;
  #durable = 0;
  #isScheduled = false;

  constructor(protocol: Pick<Protocol<T, C>, "start">, boot: Boot<T>, io: Io<T>) {
    this.#self = boot.self;
    this.#io = io;
    const { core, output } = protocol.start(boot);
    this.core = core;
    this.#collect(output);
    this.#schedule();
  }

  take(input: Exclude<Input<T>, { kind: "flush" }>): void {
    if (input.kind === "link") this.#relink(input.peer, input.up);
    this.#collect(this.core.take(input, this.#io.now()));
    this.#schedule();
  }

  #collect(output: Output<T>): void {
    for (const timer of output.timers) this.#io.setTimer(timer);
    const isReachable = (to: number) => to === this.#self || this.#links.has(to);
    const { messages } = output;
    const isSendable = messages.every(({ to }) => to.every(isReachable));
    this.#turn.add(isSendable ? output : { ...output, messages: only(messages, isReachable) });
  }

  /** Drops the messages that wait for an fsync: they belong to the connection that has ended. */
  #relink(peer: number, up: boolean): void {
    if (up) this.#links.add(peer);
    else this.#links.delete(peer);
    const isOther = (to: number) => to !== peer;
    const turn = this.#turn.take();
    this.#turn.add({ ...turn, messages: only(turn.messages, isOther) });
    for (const held of this.#held) held.messages = only(held.messages, isOther);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#io.schedule(() => this.#endTurn());
  }

  #endTurn(): void {
    this.#collect(this.core.take({ kind: "flush" }, this.#io.now()));
    this.#isScheduled = false;
    const { records, later, mark, messages, events, checkpoint } = this.#turn.take();
    const isWritten = records.length + later.length > 0 || mark !== undefined;
    const write = isWritten ? ++this.#written : this.#written;
    if (records.length > 0) this.#barrier = write;
    if (messages.length + events.length > 0)
      this.#held.push({ write: this.#barrier, messages, events });
    // Before the append, which may block: followers then write in parallel with their leader.
    this.#release();
    if (isWritten) this.#io.append([...records, ...later], () => this.#synced(write, mark));
    if (checkpoint !== undefined) this.#io.compact(checkpoint);
  }

  #synced(write: number, mark: number | undefined): void {
    this.#durable = write;
    this.#release();
    if (mark !== undefined) this.take({ kind: "synced", mark });
  }

  #release(): void {
    const waiting = this.#held.findIndex(({ write }) => write > this.#durable);
    const ready = this.#held.splice(0, waiting === -1 ? this.#held.length : waiting);
    const outgoing = new Map<number, T["message"][]>();
    for (const { messages } of ready)
      for (const message of messages)
        for (const to of message.to)
          if (outgoing.get(to)?.push(message) === undefined) outgoing.set(to, [message]);
    for (const [to, messages] of outgoing) if (to !== this.#self) this.#io.send(to, messages);
    for (const { events } of ready) for (const event of events) this.#io.deliver(event);
    for (const message of outgoing.get(this.#self) ?? [])
      this.take({ kind: "message", from: this.#self, message });
  }
}

const only = <Message extends Addressed>(
  messages: readonly Message[],
  isKept: (to: number) => boolean,
): readonly Message[] => messages.map((message) => ({ ...message, to: message.to.filter(isKept) }));
