/**
 * Runs a general of a synchronous protocol: a round is the timer `round`, and the first begins when
 * all links are up. A round must outlast a message's delay plus the difference between those
 * moments. Node 0 is the commander. The request `decide` is answered with the node's decision.
 */
import { match } from "ts-pattern";
import { codecOf, Positive, Schema as S, variant } from "../codec.ts";
import {
  type Addressed,
  after,
  type Boot,
  type Core,
  type Input,
  type Output,
  output,
} from "../core.ts";
import { Group } from "../parts/group.ts";
import { Waiting } from "../parts/waiting.ts";

export const Order = S.Literal("attack", "retreat");
export type Order = typeof Order.Type;

export const RoundOptions = S.Struct({
  /** The number of rounds in which orders are relayed, and of the traitors to tolerate. */
  m: S.Int.pipe(S.between(0, 255)),
  /** The commander's order. */
  order: Order,
  /** The length of a round in milliseconds. */
  round: Positive,
});
export type RoundOptions = typeof RoundOptions.Type;

export const ROUND_DEFAULTS: RoundOptions = { m: 1, order: "attack", round: 500 };

export const decideRequests = codecOf(variant("decide", {}));

/** A message names the round in which it is to be read. */
interface InRound {
  readonly kind: string;
  readonly round: number;
}

export interface RoundTypes<Message extends InRound> {
  readonly message: Message;
  readonly record: never;
  readonly request: { readonly kind: "decide" };
  readonly result: Order;
}

type Sent<Message> = readonly (Addressed & Omit<Message, "round">)[];

export interface General<Message extends InRound> {
  readonly decision: Order | null;
  receive(from: number, message: Message): Sent<Message>;
  endRound(round: number): Sent<Message>;
}

export class Rounds<Message extends InRound, G extends General<Message>> implements Core<
  RoundTypes<Message>
> {
  readonly general: G;
  readonly #group: Group;
  readonly #options: RoundOptions;
  readonly #waiting = new Waiting<Order>();
  #round = 0;
  #hasBegun = false;

  constructor(
    boot: Boot<RoundTypes<Message>>,
    options: RoundOptions,
    generalOf: (group: Group) => G,
  ) {
    this.#group = new Group(boot);
    this.#options = options;
    this.general = generalOf(this.#group);
  }

  take(input: Input<RoundTypes<Message>>): Output<RoundTypes<Message>> {
    return output(
      match(input as Input<RoundTypes<InRound>>)
        .returnType<Partial<Output<RoundTypes<Message>>>>()
        .with({ kind: "message" }, ({ from, message }) => this.#receive(from, message as Message))
        .with({ kind: "timer" }, () => this.#endRound())
        .with({ kind: "request" }, ({ id }) => ({ events: this.#waiting.add(id) }))
        .with({ kind: "link" }, (link) => this.#group.link(link))
        .with({ kind: "synced" }, () => ({}))
        .with({ kind: "flush" }, () => this.#flush())
        .exhaustive(),
    );
  }

  view(): object {
    return { round: this.#round, decision: this.general.decision };
  }

  /** Drops a late message. An early one is read at once, since its sender's clock may be ahead. */
  #receive(from: number, message: Message) {
    if (message.round < this.#round || !this.#group.has(from)) return {};
    return { messages: stamped(this.general.receive(from, message), message.round + 1) };
  }

  #endRound() {
    const round = this.#round++;
    const timers = round > this.#options.m ? [] : [after("round", this.#options.round)];
    return { messages: stamped(this.general.endRound(round), round + 1), timers };
  }

  #flush() {
    const begins = !this.#hasBegun && this.#group.isConnected;
    this.#hasBegun ||= begins;
    const timers = begins ? [after("round", this.#options.round)] : [];
    return { timers, events: this.#waiting.answers(this.general.decision) };
  }
}

const stamped = <Message extends InRound>(messages: Sent<Message>, round: number) =>
  messages.map((message) => ({ ...message, round }) as Addressed & Message);
