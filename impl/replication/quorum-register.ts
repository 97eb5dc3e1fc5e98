/**
 * A replicated register, read and written by quorums: the ABD algorithm of Attiya, Bar-Noy & Dolev,
 * "Sharing Memory Robustly in Message-Passing Systems" (1995), extended to multiple writers.
 *
 * Any node takes `read` and `write`, one at a time, and repeats its messages until a quorum has
 * responded. The result is the value that was read or written.
 */
import { match } from "ts-pattern";
import { codecOf, Natural, Positive, Schema as S, Text, variant } from "../codec.ts";
import {
  after,
  type Boot,
  type Core,
  done,
  type Input,
  type Output,
  output,
  refused,
} from "../core.ts";
import { define } from "../define.ts";
import { LastRecord } from "../parts/last-record.ts";
import type { Step } from "../step.ts";
import { Content, Coordinator, Copy, type Message, Replica } from "./quorum-register/roles.ts";

export { BLANK, type Content, Coordinator, type Copy, Replica } from "./quorum-register/roles.ts";

const Request = S.Union(variant("read", {}), variant("write", { value: Text }));

export interface RegisterTypes {
  readonly message: Content;
  readonly record: Copy;
  readonly request: typeof Request.Type;
  readonly result: string | null;
}

const Options = S.Struct({
  /** The nodes that keep a copy; null for all. */
  replicas: S.NullOr(S.Array(Natural)),
  /** The sizes of the quorums; null for a majority. */
  read: S.NullOr(Positive),
  write: S.NullOr(Positive),
  repair: S.Literal("none", "after", "before"),
  /** The milliseconds after which unanswered messages are repeated. */
  retry: Positive,
});
export type Options = typeof Options.Type;

export class RegisterNode implements Core<RegisterTypes> {
  readonly coordinator: Coordinator;
  readonly replica: Replica;
  readonly #retry: number;
  readonly #log: LastRecord<Copy>;
  /** The id of the request in progress. */
  #request: number | null = null;

  constructor({ self, peers, incarnation, records }: Boot<RegisterTypes>, options: Options) {
    const replicas = options.replicas ?? peers;
    const majority = Math.floor(replicas.length / 2) + 1;
    const read = options.read ?? majority;
    const write = options.write ?? majority;
    if (Math.max(read, write) > replicas.length)
      throw new RangeError(`quorum-register: a quorum exceeds the ${replicas.length} replicas`);
    this.coordinator = new Coordinator(self, incarnation, { ...options, replicas, read, write });
    this.replica = Replica.recover(records);
    this.#retry = options.retry;
    this.#log = new LastRecord(records);
  }

  take(input: Input<RegisterTypes>): Output<RegisterTypes> {
    const { coordinator, replica } = this;
    return match(input)
      .returnType<Output<RegisterTypes>>()
      .with({ kind: "message" }, ({ from, message }) =>
        message.kind === "ask" || message.kind === "store"
          ? this.#stored(replica.receive(from, message))
          : this.#advanced(coordinator.receive(from, message)),
      )
      .with({ kind: "request" }, ({ id, request }) => this.#begin(id, request))
      .with({ kind: "timer" }, () => this.#advanced(coordinator.retry()))
      .with({ kind: "link" }, { kind: "synced" }, { kind: "flush" }, () => output())
      .exhaustive();
  }

  view(): object {
    const { phase, call } = this.coordinator;
    const { number, by } = this.replica.copy;
    return { phase, call, version: { number, by } };
  }

  #begin(id: number, request: RegisterTypes["request"]): Output<RegisterTypes> {
    if (this.#request !== null) return output({ events: [refused(id, "busy")] });
    this.#request = id;
    const { coordinator } = this;
    return this.#advanced(
      request.kind === "read" ? coordinator.read() : coordinator.write(request.value),
    );
  }

  #advanced({ messages }: Step<Message>): Output<RegisterTypes> {
    const id = this.#request;
    const { phase, copy } = this.coordinator;
    if (id === null || phase !== "idle")
      return output({ messages, timers: messages.length > 0 ? [after("retry", this.#retry)] : [] });
    this.#request = null;
    return output({ messages, events: [done(id, copy.value)] });
  }

  #stored(step: Step<Message, Copy>): Output<RegisterTypes> {
    return output({ ...step, checkpoint: this.#log.checkpointAfter(step.records) });
  }
}

export default define<Options, RegisterTypes, RegisterNode>({
  name: "quorum-register",
  links: "lossy",
  codecs: { message: codecOf(Content), record: codecOf(Copy), request: codecOf(Request) },
  options: Options,
  defaults: { replicas: null, read: null, write: null, repair: "before", retry: 100 },
  core: (boot, options) => new RegisterNode(boot, options),
});
