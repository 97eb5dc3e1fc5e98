/**
 * State machine replication on any replicated log. Every node takes reads and writes. It forwards
 * writes to the leader and retries them until it has applied them itself, which gives it their
 * results. Reads do not enter the log.
 */
import { match } from "ts-pattern";
import { codecOf, optionsOf, Positive, Schema as S, variant } from "../codec.ts";
import type {
  LogCore,
  LogRequest,
  LogTypes,
  LogView,
  ReplicatedLog,
} from "../consensus/replicated-log.ts";
import {
  after,
  type Answer,
  type Boot,
  type Codec,
  type Command,
  type Core,
  done,
  type Event,
  type Input,
  type Output,
  type Protocol,
  refused,
  unknown,
} from "../core.ts";
import { OutputBuilder } from "../output-builder.ts";
import { type Batch, encodeBatch } from "./batch.ts";
import { ReplicaState } from "./replica-state.ts";
import {
  type ServiceRequest,
  serviceRequests,
  type ServiceTypes,
  type StateMachine,
} from "./state-machine.ts";

const ReplicatedOptions = S.Struct({
  /** The milliseconds after which a request is refused, or its outcome is unknown. Default: 3,000. */
  timeout: Positive,
  /** The characters of pending commands above which requests are refused as `busy`. Default: 16 Mi. */
  pendingMax: Positive,
  /** The characters of log between two snapshots of a small state. Default: 4 Mi. */
  snapshotAfter: Positive,
});
/**
 * The limits of a replicated state machine.
 * @interface
 */
export type ReplicatedOptions = typeof ReplicatedOptions.Type;

const DEFAULTS: ReplicatedOptions = { timeout: 3_000, pendingMax: 2 ** 24, snapshotAfter: 2 ** 22 };

/** The longest command or query, and about the longest batch. */
const LENGTH_MAX = 1_000_000;
/** What a pending request costs besides its text, in characters. */
const REQUEST_COST = 200;
const TICK = 100;
/** The ticks after which a forwarded batch may have been lost. */
const RESEND_TICKS = 5;
/** The prefix keeps these apart from the log's timers, which the host sets by name too. */
const TIMERS = { tick: "replicated:tick", snapshot: "replicated:snapshot" } as const;

const Forward = variant("forward", { batch: S.String });
type Forward = typeof Forward.Type;
const forwards = codecOf(Forward);

/** The types of the messages, records, requests and results of a replicated state machine. */
export interface ReplicatedTypes<L extends LogTypes> extends ServiceTypes {
  readonly message: L["message"] | Forward;
  readonly record: L["record"];
}

/** The core of one node of a replicated state machine. */
export interface ReplicatedCore<L extends LogTypes> extends Core<ReplicatedTypes<L>> {
  view(): LogView & { readonly applied: number };
}

/**
 * Combines a replicated log, such as Raft's, and a state machine into a protocol in which every
 * node accepts reads and writes.
 * @throws TypeError for an option that is unknown or wrong
 */
export const replicated = <L extends LogTypes>(
  log: ReplicatedLog<L>,
  machine: () => StateMachine,
  options: Partial<ReplicatedOptions> = {},
): Protocol<ReplicatedTypes<L>, ReplicatedCore<L>> => {
  const all = optionsOf("replicated", ReplicatedOptions, DEFAULTS, options);
  const message: Codec<L["message"] | Forward> = {
    encode: (sent) => (isForward(sent) ? forwards.encode(sent) : log.codecs.message.encode(sent)),
    decode: (json) => (isForward(json) ? forwards : log.codecs.message).decode(json),
  };
  return {
    name: log.name,
    links: log.links,
    codecs: { message, record: log.codecs.record, request: serviceRequests },
    start: (boot) => {
      const { core, output } = log.start({ ...boot });
      const replica = new Replica<L>(boot, core, machine(), all);
      return { core: replica, output: replica.begin(output) };
    },
  };
};

const isForward = (message: unknown): message is Forward =>
  (message as { readonly kind?: unknown } | null)?.kind === "forward";

/** The writes or the reads of one turn, until they are answered. */
interface Group {
  readonly ids: number[];
  readonly texts: string[];
  cost: number;
}

interface Pending extends Readonly<Group> {
  /** The encoded batch of writes; null for reads. */
  readonly batch: string | null;
  readonly deadline: number;
  /** The tick at which to try again, unless the leader changes first. */
  retryAt: number;
  /** The attempts that may have put the batch in the log. */
  attempts: number;
  /** Why the last attempt failed. */
  reason: string;
}

class Replica<L extends LogTypes> implements ReplicatedCore<L> {
  readonly #self: number;
  readonly #incarnation: number;
  readonly #log: LogCore<L>;
  readonly #state: ReplicaState;
  readonly #options: ReplicatedOptions;
  readonly #output = new OutputBuilder<ReplicatedTypes<L>>();
  readonly #links = new Set<number>();
  /** The requests of this turn. */
  readonly #groups: Record<"write" | "read", Group[]> = { write: [], read: [] };
  /** By number, in ascending order. */
  readonly #pending = new Map<number, Pending>();
  #numbers = 0;
  #cost = 0;
  /** The handlers of the log's answers, by the id of the request. */
  readonly #handlers = new Map<number, (answer: Answer<number>) => void>();
  #requests = 0;
  /** The clock, which runs only while requests are pending. */
  #tick = 0;
  #isTicking = false;
  /** The leader to which the pending requests were sent. */
  #leader: number | null = null;

  constructor(
    { self, incarnation }: Boot,
    log: LogCore<L>,
    machine: StateMachine,
    options: ReplicatedOptions,
  ) {
    this.#self = self;
    this.#incarnation = incarnation;
    this.#log = log;
    this.#options = options;
    this.#state = new ReplicaState(machine, options.snapshotAfter);
  }

  begin(output: Output<L>): Output<ReplicatedTypes<L>> {
    this.#follow(output);
    return this.#output.take();
  }

  view() {
    return { ...this.#log.view(), applied: this.#state.index };
  }

  take(input: Input<ReplicatedTypes<L>>, now?: number): Output<ReplicatedTypes<L>> {
    const toLog = () => this.#follow(this.#log.take(input as Input<L>, now));
    match(input as Input<ReplicatedTypes<LogTypes>>)
      .with({ kind: "request" }, ({ id, request }) => this.#accept(id, request, now))
      .with({ kind: "flush" }, () => (this.#flush(now), toLog()))
      .with({ kind: "message" }, ({ from, message }) =>
        isForward(message)
          ? this.#ask({ kind: "propose", command: message.batch, origin: from }, now)
          : toLog(),
      )
      .with({ kind: "timer", name: TIMERS.tick }, () => this.#expire(now))
      .with({ kind: "timer", name: TIMERS.snapshot }, () => this.#snapshot(now))
      .with({ kind: "link" }, ({ peer, up }) => (this.#relink(peer, up), toLog()))
      .with({ kind: "synced" }, { kind: "timer" }, toLog)
      .exhaustive();
    return this.#output.take();
  }

  #accept(id: number, request: ServiceRequest, now?: number): void {
    match(request)
      .with({ kind: "write" }, ({ command }) => this.#enqueue(this.#groups.write, id, command))
      .with({ kind: "read" }, ({ query }) => this.#enqueue(this.#groups.read, id, query))
      .with({ kind: "change-members" }, { kind: "transfer-leadership" }, (admin) =>
        this.#ask(admin, now, (answer) =>
          this.#emit(answer.outcome === "done" ? done(id, "") : { ...answer, kind: "answer", id }),
        ),
      )
      .exhaustive();
  }

  #enqueue(groups: Group[], id: number, text: string): void {
    const cost = text.length + REQUEST_COST;
    if (text.length > LENGTH_MAX) return this.#emit(refused(id, "too-large"));
    if (this.#cost >= this.#options.pendingMax) return this.#emit(refused(id, "busy"));
    let group = groups.at(-1);
    if (group === undefined || group.cost + cost > LENGTH_MAX)
      groups.push((group = { ids: [], texts: [], cost: 0 }));
    group.ids.push(id);
    group.texts.push(text);
    group.cost += cost;
    this.#cost += cost;
  }

  #flush(now?: number): void {
    const { leader } = this.#log;
    const reachable = leader === this.#self || this.#links.has(leader ?? -1) ? leader : null;
    if (reachable !== this.#leader) {
      this.#leader = reachable;
      for (const [number, pending] of this.#pending) this.#attempt(number, pending, now);
    }
    for (const group of this.#groups.write.splice(0)) this.#open(group, true, now);
    for (const group of this.#groups.read.splice(0)) this.#open(group, false, now);
    if (this.#pending.size === 0 || this.#isTicking) return;
    this.#isTicking = true;
    this.#output.add({ timers: [after(TIMERS.tick, TICK)] });
  }

  #relink(peer: number, up: boolean): void {
    if (up) this.#links.add(peer);
    else this.#links.delete(peer);
    if (peer === this.#leader) this.#leader = null;
  }

  #open({ ids, texts, cost }: Group, isWrite: boolean, now?: number): void {
    const number = ++this.#numbers;
    const [floor = number] = this.#pending.keys();
    const sender = { node: this.#self, incarnation: this.#incarnation };
    const batch = isWrite ? encodeBatch({ ...sender, number, floor, commands: texts }) : null;
    const deadline = this.#tick + Math.ceil(this.#options.timeout / TICK);
    const pending = { ids, texts, cost, batch, deadline, retryAt: 0, attempts: 0, reason: "" };
    this.#pending.set(number, pending);
    this.#attempt(number, pending, now);
  }

  #attempt(number: number, pending: Pending, now?: number): void {
    const { batch } = pending;
    const leader = this.#leader;
    pending.reason = leader === null ? "no-leader" : "timeout";
    pending.retryAt = Infinity;
    if (leader === null) return;
    if (batch !== null) pending.attempts++;
    if (batch !== null && leader !== this.#self) {
      pending.retryAt = this.#tick + RESEND_TICKS;
      return this.#output.add({ messages: [{ to: [leader], kind: "forward", batch }] });
    }
    const request: LogRequest =
      batch === null ? { kind: "read" } : { kind: "propose", command: batch };
    this.#ask(request, now, (answer) => {
      if (answer.outcome !== "done") {
        if (batch !== null && answer.outcome === "refused") pending.attempts--;
        pending.reason = answer.reason;
        pending.retryAt = this.#tick + 1;
      } else if (batch === null)
        this.#close(number, (id, at) => done(id, this.#state.machine.query(pending.texts[at]!)));
    });
  }

  #expire(now?: number): void {
    this.#tick++;
    this.#isTicking = false;
    for (const [number, pending] of this.#pending) {
      const { deadline, retryAt, attempts, reason } = pending;
      if (deadline <= this.#tick)
        this.#close(number, (id) => (attempts > 0 ? unknown(id, "timeout") : refused(id, reason)));
      else if (retryAt <= this.#tick) this.#attempt(number, pending, now);
    }
  }

  #close(number: number, answer: (id: number, at: number) => Event<string>): void {
    const pending = this.#pending.get(number);
    if (pending === undefined) return;
    this.#pending.delete(number);
    this.#cost -= pending.cost;
    this.#output.add({ events: pending.ids.map(answer) });
  }

  #snapshot(now?: number): void {
    const snapshot = this.#state.continueSnapshot();
    if (snapshot === "unfinished") this.#scheduleSnapshot();
    else if (snapshot !== null) this.#ask({ kind: "compact", ...snapshot }, now);
  }

  /** A turn serializes one chunk, so that a large state does not delay heartbeats. */
  #scheduleSnapshot(): void {
    this.#output.add({ timers: [after(TIMERS.snapshot, 0)] });
  }

  #ask(request: LogRequest, now?: number, handler?: (answer: Answer<number>) => void): void {
    const id = ++this.#requests;
    if (handler !== undefined) this.#handlers.set(id, handler);
    this.#follow(this.#log.take({ kind: "request", id, request }, now));
  }

  /** Passes an output of the log on to the host, but for its answers, and follows its events. */
  #follow(output: Output<L>): void {
    this.#output.add({ ...output, events: [] });
    for (const event of output.events) {
      if (event.kind === "answer") {
        this.#handlers.get(event.id)?.(event);
        this.#handlers.delete(event.id);
        continue;
      }
      this.#emit(event);
      if (event.kind === "install") this.#install(event.index, event.chunks);
      else this.#state.apply(event.index, event.commands, this.#applied);
    }
    if (this.#state.beginSnapshot()) this.#scheduleSnapshot();
  }

  readonly #applied = (batch: Batch, text: Command, results: readonly string[]): void => {
    const { node, incarnation, number } = batch;
    if (node !== this.#self || incarnation < this.#incarnation) return;
    const pending = this.#pending.get(number);
    const isKnown = pending === undefined ? number <= this.#numbers : pending.batch === text;
    if (incarnation > this.#incarnation || !isKnown) this.#failOnLostDisk();
    this.#close(number, (id, at) => done(id, results[at]!));
  };

  /** A snapshot has the effects of writes, but not their results. */
  #install(index: number, chunks: readonly string[]): void {
    this.#state.install(index, chunks);
    const sender = { node: this.#self, incarnation: this.#incarnation };
    if (this.#state.batches.reaches({ ...sender, number: this.#numbers + 1 }))
      this.#failOnLostDisk();
    for (const [number, { batch }] of this.#pending)
      if (batch !== null && this.#state.batches.has({ ...sender, number }))
        this.#close(number, (id) => unknown(id, "result-lost"));
  }

  /** Such a node repeats the numbers of its batches, and would take old results for new ones. */
  #failOnLostDisk(): never {
    throw new Error(
      `node ${this.#self} has lost its disk: the log has writes that it does not know of. Replace it with a node of another number`,
    );
  }

  #emit(event: Event<string>): void {
    this.#output.add({ events: [event] });
  }
}
