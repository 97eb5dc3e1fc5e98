/** Runs a replica of a Kafka partition: its timers, its long polls, and its clients' requests. */
import { match } from "ts-pattern";
import {
  after,
  type Boot,
  type Core,
  done,
  type Input,
  type Output,
  output,
  refused,
  unknown,
} from "../../core.ts";
import { OutputBuilder } from "../../output-builder.ts";
import { aboutPeer, Timeouts } from "../../parts/timeouts.ts";
import { Replica } from "./replica.ts";
import type { Content, Fetch, KafkaTypes, Options, Roles } from "./values.ts";

const PENDING_MAX = 1024;

/** A record that is not acknowledged yet. Its producer waits until the tick `deadline`. */
interface Pending {
  readonly id: number;
  readonly epoch: number;
  readonly offset: number;
  readonly deadline: number;
}

export class Broker implements Core<KafkaTypes> {
  readonly replica: Replica;
  readonly #self: number;
  readonly #roles: Roles;
  readonly #options: Options;
  readonly #timeouts = new Timeouts();
  readonly #out = new OutputBuilder<KafkaTypes>();
  /** The fetch of each follower for which there were no records. */
  readonly #polls = new Map<number, Fetch>();
  readonly #pending: Pending[] = [];
  #ticks = 0;

  constructor({ self, records }: Boot<KafkaTypes>, roles: Roles, options: Options) {
    this.#self = self;
    this.#roles = roles;
    this.#options = options;
    this.replica = Replica.recover(self, roles.controller, records, options);
  }

  begin(): Output<KafkaTypes> {
    return output({ timers: [after("tick", this.#options.tick)] });
  }

  take(input: Input<KafkaTypes>): Output<KafkaTypes> {
    match(input)
      .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message))
      .with({ kind: "timer", name: "tick" }, () => this.#tick())
      .with({ kind: "timer" }, ({ name }) => {
        this.#timeouts.reset(name);
        this.#out.add(this.replica.lag(aboutPeer(name)[1]));
      })
      .with({ kind: "request" }, ({ id, request }) =>
        request.kind === "produce"
          ? this.#produce(id, request.data)
          : this.#consume(id, request.offset),
      )
      .with({ kind: "link" }, ({ peer, up }) => {
        this.#polls.delete(peer);
        if (up && peer === this.replica.leader) this.#out.add(this.replica.refetch());
      })
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "synced" }, () => {})
      .exhaustive();
    return this.#out.take();
  }

  view(): object {
    const { leader, epoch, log } = this.replica;
    const role = leader === this.#self ? "leader" : "follower";
    return { role, leader, epoch, end: log.end, highWatermark: log.highWatermark };
  }

  #receive(from: number, message: Content): void {
    const { controller, replicas } = this.#roles;
    const isReplica = (node: number) => replicas.includes(node);
    const isValid =
      message.kind === "partition"
        ? from === controller && [message.leader, ...message.isr].every(isReplica)
        : isReplica(from);
    if (!isValid) return;
    const { records, messages } = this.replica.receive(from, message);
    const [response, ...others] = messages;
    if (message.kind !== "fetch" || response?.kind !== "fetched")
      return this.#out.add({ records, messages });
    this.#timeouts.reset(`lagging:${from}`);
    const waits = this.#options.longPoll && response.entries.length === 0 && !response.diverging;
    if (waits) this.#polls.set(from, message);
    else this.#polls.delete(from);
    this.#out.add({ records, messages: waits ? others : messages });
  }

  #servePolls(): void {
    for (const [follower, fetch] of this.#polls)
      this.#out.add(this.replica.receive(follower, fetch));
    this.#polls.clear();
  }

  #tick(): void {
    const { epoch, leader, leadership } = this.replica;
    const to = [this.#roles.controller];
    this.#ticks++;
    this.#servePolls();
    this.#out.add({ ...this.replica.refetch(), timers: this.begin().timers });
    if (leader === null && epoch > 0)
      this.#out.add({ messages: [{ to, kind: "restarted", epoch }] });
    if (leadership?.proposed) {
      const { proposed, version } = leadership;
      this.#out.add({ messages: [{ to, kind: "alter-isr", isr: [...proposed], version }] });
    }
  }

  #produce(id: number, data: string): void {
    const { epoch, leadership, log } = this.replica;
    const refuse = (reason: string) => this.#out.add({ events: [refused(id, reason)] });
    if (leadership === null) return refuse("not-leader");
    if (!leadership.accepts) return refuse("not-enough-replicas");
    if (this.#pending.length === PENDING_MAX) return refuse("busy");
    // Long enough for a silent follower to leave the ISR.
    const deadline = this.#ticks + Math.ceil((3 * this.#options.timeout) / this.#options.tick);
    this.#pending.push({ id, epoch, offset: log.end, deadline });
    this.#out.add(this.replica.produce(data));
  }

  #consume(id: number, offset: number): void {
    const { log } = this.replica;
    const count = Math.max(0, log.highWatermark - offset);
    const entries = log.read(offset, this.#options.fetchLengthMax).slice(0, count);
    this.#out.add({ events: [done(id, { offset, records: entries.map(({ data }) => data) })] });
  }

  #flush(): void {
    const { leadership, log } = this.replica;
    if ([...this.#polls.values()].some(({ offset }) => offset < log.end)) this.#servePolls();
    while (this.#pending.length > 0 && this.#answer(this.#pending[0]!)) this.#pending.shift();
    const followers = [...(leadership?.isr ?? [])].filter((node) => node !== this.#self);
    const wanted = followers.map((node) => [`lagging:${node}`, this.#options.timeout] as const);
    this.#out.add({ timers: this.#timeouts.update(wanted) });
  }

  /** Returns whether the producer has got its answer. */
  #answer({ id, epoch, offset, deadline }: Pending): boolean {
    const { log } = this.replica;
    let event;
    if (epoch !== this.replica.epoch) event = unknown(id, "not-leader");
    else if (offset < log.highWatermark)
      event = done(id, { offset, records: [log.entries[offset]!.data] });
    else if (this.#ticks >= deadline) event = unknown(id, "timeout");
    else return false;
    this.#out.add({ events: [event] });
    return true;
  }
}
