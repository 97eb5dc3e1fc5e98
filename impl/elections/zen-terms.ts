/**
 * The master election of Elasticsearch 7, and the publication of its cluster state, which here is a
 * text. The master takes the request `publish`, and answers once a majority has accepted that state
 * or a later one of its term. The result is the version that they have accepted.
 */
import { match } from "ts-pattern";
import { codecOf, Natural, Positive, Schema as S, Text, variant } from "../codec.ts";
import {
  type Boot,
  type Core,
  type Input,
  type Output,
  output,
  refused,
  type Timer,
} from "../core.ts";
import { define } from "../define.ts";
import { OutputBuilder } from "../output-builder.ts";
import { LastRecord } from "../parts/last-record.ts";
import { Timeouts } from "../parts/timeouts.ts";
import { Waiting } from "../parts/waiting.ts";
import { type ClusterState, Content, Coordinator, Saved } from "./zen-terms/coordinator.ts";

export { type ClusterState, Coordinator };

const Message = S.Union(
  ...Content.members,
  /** A candidate asks for votes. */
  variant("start-join", { term: Natural }),
  variant("heartbeat", { term: Natural }),
);

const Request = variant("publish", { contents: Text });

export interface ZenTypes {
  readonly message: typeof Message.Type;
  readonly record: Saved;
  readonly request: typeof Request.Type;
  readonly result: number;
}

const Options = S.Struct({
  /** The cluster state of version 0. */
  initial: Text,
  heartbeat: Positive,
  /** A node stands for election after this time without a master, or up to twice as long. */
  electionTimeout: Positive,
});
export type Options = typeof Options.Type;

export class ZenNode implements Core<ZenTypes> {
  readonly coordinator: Coordinator;
  readonly #self: number;
  readonly #voters: readonly number[];
  readonly #options: Options;
  readonly #log: LastRecord<Saved>;
  readonly #waiting = new Waiting<number>();
  readonly #timeouts = new Timeouts();
  readonly #out = new OutputBuilder<ZenTypes>();

  constructor({ self, peers, records }: Boot<ZenTypes>, options: Options) {
    const first = { term: 0, state: { term: 0, version: 0, contents: options.initial } };
    this.coordinator = new Coordinator(self, peers, records.at(-1) ?? first);
    this.#self = self;
    this.#voters = peers;
    this.#options = options;
    this.#log = new LastRecord(records);
  }

  begin(): Output<ZenTypes> {
    return output({ timers: [this.#electionTimer()] });
  }

  take(input: Input<ZenTypes>): Output<ZenTypes> {
    match(input)
      .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message))
      .with({ kind: "timer" }, ({ name }) => this.#timedOut(name))
      .with({ kind: "request" }, ({ id, request }) => this.#publish(id, request.contents))
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "link" }, { kind: "synced" }, () => {})
      .exhaustive();
    const all = this.#out.take();
    return { ...all, checkpoint: this.#log.checkpointAfter(all.records) };
  }

  view(): object {
    const { saved, published } = this.coordinator;
    return { isMaster: published !== null, term: saved.term, version: saved.state.version };
  }

  #receive(from: number, message: ZenTypes["message"]): void {
    if (!this.#voters.includes(from)) return;
    if (message.kind === "start-join") return this.#join(from, message.term);
    if (message.kind === "heartbeat") return this.#follow(from, message.term);
    const { coordinator } = this;
    this.#out.add(coordinator.receive(from, message));
    if (!coordinator.isCommitted) return;
    this.#timeouts.reset("publication");
    this.#out.add({ events: this.#waiting.answers(coordinator.published!.version) });
  }

  #join(candidate: number, term: number): void {
    const step = this.coordinator.join(candidate, term);
    if (step.records.length === 0) return;
    const events = this.#waiting.abandon("not-master");
    this.#out.add({ ...step, events, timers: [this.#electionTimer()] });
  }

  /** Responds to a heartbeat with the last accepted version, in case its acknowledgement was lost. */
  #follow(master: number, term: number): void {
    this.#join(master, term);
    const { saved } = this.coordinator;
    if (term !== saved.term) return;
    const { contents: _, ...stamp } = saved.state;
    const messages = [{ to: [master], kind: "accepted", ...stamp } as const];
    this.#out.add({ messages, timers: [this.#electionTimer()] });
  }

  #publish(id: number, contents: string): void {
    if (this.coordinator.published === null)
      return this.#out.add({ events: [refused(id, "not-master")] });
    const { messages } = this.#waiting.isFull
      ? output<ZenTypes>()
      : this.coordinator.publish(contents);
    const events = messages.length === 0 ? [refused(id, "busy")] : this.#waiting.add(id);
    this.#out.add({ messages, events });
  }

  #timedOut(name: string): void {
    this.#timeouts.reset(name);
    if (name === "publication") this.#out.add({ events: this.#waiting.abandon("timeout") });
    else if (name === "heartbeat") this.#beat();
    else if (this.coordinator.published === null) this.#stand();
  }

  #stand(): void {
    const { saved } = this.coordinator;
    const term = saved.term + 1;
    this.#join(this.#self, term);
    this.#out.add({ messages: [{ to: this.#others(), kind: "start-join", term }] });
    // Counts the votes, since its own may be a majority.
    this.coordinator.receive(this.#self, { kind: "join", term, last: saved.state });
  }

  /** A new master publishes its state again, since only one of its own term can be committed. */
  #beat(): void {
    const { saved, published: state, holders } = this.coordinator;
    if (state === null) return;
    this.#out.add({ messages: [{ to: this.#others(), kind: "heartbeat", term: saved.term }] });
    if (state.term < saved.term) return this.#out.add(this.coordinator.publish(state.contents));
    const to = this.#voters.filter((voter) => !holders.has(voter));
    this.#out.add({ messages: [{ to, kind: "publish", state }] });
  }

  #flush(): void {
    const { heartbeat, electionTimeout } = this.#options;
    const wanted: [string, number][] = [];
    if (this.coordinator.published !== null) wanted.push(["heartbeat", heartbeat]);
    if (this.#waiting.size > 0) wanted.push(["publication", 2 * electionTimeout]);
    this.#out.add({ timers: this.#timeouts.update(wanted) });
  }

  #others(): readonly number[] {
    return this.#voters.filter((voter) => voter !== this.#self);
  }

  #electionTimer(): Timer {
    const { electionTimeout } = this.#options;
    return { name: "election", after: [electionTimeout, 2 * electionTimeout] };
  }
}

export default define<Options, ZenTypes, ZenNode>({
  name: "zen-terms",
  links: "lossy",
  codecs: { message: codecOf(Message), record: codecOf(Saved), request: codecOf(Request) },
  options: Options,
  defaults: { initial: "", heartbeat: 100, electionTimeout: 500 },
  core: (boot, options) => new ZenNode(boot, options),
});
