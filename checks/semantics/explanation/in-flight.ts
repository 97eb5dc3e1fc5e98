/**
 * Messages in flight while a trace is replayed, with the steps that sent them. Messages are matched
 * by content, since a trace has no ids for them.
 */
import type { NetworkKind } from "../../../models/language/protocol.ts";
import type { Json } from "../../results/trace.ts";

export interface InFlightMessage {
  readonly to: string;
  readonly tag: string;
  readonly payload: Json;
  readonly restarts?: number;
}

interface Copy extends FlightOrigin {
  isTaken: boolean;
  /**
   * Whether the message has been delivered before. It can then still be in flight, since a network
   * of the kind `set` keeps delivered messages for redelivery.
   */
  isDelivered: boolean;
}

export interface FlightOrigin {
  /** The step that sent the message; 0 if initially in flight. */
  readonly sent: number;
  /**
   * The step that put this copy of a message in flight: the step that sent it or, for a duplicate,
   * the duplication fault.
   */
  readonly since: number;
}

/** A message that is no longer in flight. */
export interface Ended extends InFlightMessage, FlightOrigin {
  readonly from: string;
}

/** All copies of one message from one sender to one receiver. */
interface Channel {
  readonly from: string;
  readonly message: InFlightMessage;
  /** The copies of this message that are in flight, in send order. */
  copies: readonly Copy[];
  /** The number of the step that first sent this message. */
  readonly first: number;
  /** The atomic multi-node steps that sent this message. Any of their nodes may be the sender. */
  readonly shared: number[];
}

export class InFlightMessages {
  readonly #network: (to: string, tag: string) => NetworkKind;
  readonly #channels = new Map<string, Map<string, Channel>>();

  constructor(network: (to: string, tag: string) => NetworkKind) {
    this.#network = network;
  }

  /**
   * Puts a message in flight. Returns the older messages that it replaces, if the network keeps
   * only a sender's latest message of each type.
   * @param senders the possible senders: several only for an atomic multi-node step.
   * @param sent for a duplicate, the step that sent the original.
   */
  send(
    step: number,
    senders: readonly string[],
    message: InFlightMessage,
    sent: number = step,
  ): readonly Ended[] {
    const copy = { sent, since: step, isTaken: false, isDelivered: false };
    const kind = this.#network(message.to, message.tag);
    return senders.flatMap((from) => {
      const channel = this.#channelFor(step, from, message);
      if (senders.length > 1) channel.shared.push(step);
      const replaced = kind === "latest" && senders.length === 1 ? this.#replace(channel) : [];
      if (kind !== "set" || channel.copies.length === 0) channel.copies = [...channel.copies, copy];
      return replaced;
    });
  }

  /**
   * Delivers the earliest copy of a message, and returns the steps that may have sent it. A `set`
   * network keeps the message for redelivery.
   */
  deliver(from: string, message: InFlightMessage): readonly number[] {
    const sendingSteps = this.sentBy(from, message);
    for (const copy of copiesIn(this.#channelOf(from, message)).slice(0, 1))
      copy.isDelivered = true;
    if (this.#network(message.to, message.tag) !== "set") this.lose(from, message);
    return sendingSteps;
  }

  /** Removes the earliest copy of a message from the network. */
  lose(from: string, message: InFlightMessage): void {
    const channel = this.#channelOf(from, message);
    if (channel === undefined) return;
    const [copy, ...others] = copiesIn(channel);
    if (copy !== undefined) copy.isTaken = true;
    channel.copies = others;
  }

  /**
   * Returns the numbers of the trace steps that may have sent a message. The first is the step that
   * put its oldest copy in flight, unless that copy was in flight from the start. Joint steps that
   * sent an equal message are added, since a trace does not say which node of such a step was the
   * sender.
   */
  sentBy(from: string, message: InFlightMessage): readonly number[] {
    const since = this.earliest(from, message)?.since ?? 0;
    return [since, ...(this.#channelOf(from, message)?.shared ?? [])].filter((step) => step > 0);
  }

  /**
   * Returns the sending step of a message's earliest copy; null if no step has sent such a message.
   */
  earliest(from: string, message: InFlightMessage): FlightOrigin | null {
    const channel = this.#channelOf(from, message);
    if (channel === undefined) return null;
    const { sent, since } = copiesIn(channel)[0] ?? { sent: channel.first, since: channel.first };
    return { sent, since };
  }

  /**
   * Describes the lifetime of a message's earliest copy, which ends at step `ended`. Call this
   * before `deliver` or `lose` removes the copy.
   */
  flightOf(
    from: string,
    message: InFlightMessage,
    fate: Flight["fate"],
    ended: number,
    lie: boolean,
  ): Flight {
    const origin = this.earliest(from, message) ?? NO_ORIGIN;
    const [copy] = copiesIn(this.#channelOf(from, message));
    const again = fate !== "lost" && copy?.isDelivered === true;
    return { from, ...message, ...origin, fate, again, ended, lie };
  }

  /** Removes all messages to a node, and returns them. */
  loseAll(to: string): readonly Ended[] {
    return [...(this.#channels.get(to)?.values() ?? [])].flatMap(takeAllCopies);
  }

  /** Whether a copy of a message is in flight. */
  has(from: string, message: InFlightMessage): boolean {
    return copiesIn(this.#channelOf(from, message)).length > 0;
  }

  /**
   * Moves all messages from `from` to `to` into `other`, after the copies that it already holds.
   */
  moveTo(other: InFlightMessages, from: string, to: string): void {
    for (const channel of this.#channels.get(to)?.values() ?? []) {
      if (channel.from !== from) continue;
      const target = other.#channelFor(channel.first, from, channel.message);
      target.copies = [...target.copies, ...copiesIn(channel)];
      channel.copies = [];
    }
  }

  /** The steps that sent the messages in flight to a node. */
  waitingFor(to: string): readonly number[] {
    const channels = [...(this.#channels.get(to)?.values() ?? [])];
    return channels
      .flatMap((channel) => copiesIn(channel).map(({ since }) => since))
      .filter((step) => step > 0);
  }

  #channelOf(from: string, message: InFlightMessage): Channel | undefined {
    return this.#channels.get(message.to)?.get(keyOf(from, message));
  }

  #channelFor(step: number, from: string, message: InFlightMessage): Channel {
    const channels = this.#channels.getOrInsertComputed(message.to, () => new Map());
    const make = (): Channel => ({ from, message, copies: [], first: step, shared: [] });
    return channels.getOrInsertComputed(keyOf(from, message), make);
  }

  /**
   * Removes the messages that a new message overwrites in a `latest` network: those with the same
   * sender and tag.
   */
  #replace({ from, message: { to, tag } }: Channel): readonly Ended[] {
    return [...this.#channels.get(to)!.values()].flatMap((channel) =>
      channel.from === from && channel.message.tag === tag ? takeAllCopies(channel) : [],
    );
  }
}

const takeAllCopies = (channel: Channel): readonly Ended[] => {
  const { from, message } = channel;
  return copiesIn(channel).map((copy) => {
    // A trace does not say which node of a multi-node step has sent a message, so the same copy is
    // in the lists of all those nodes. Setting a flag removes it from all lists at once.
    copy.isTaken = true;
    return { ...message, from, sent: copy.sent, since: copy.since };
  });
};

const copiesIn = (channel: Channel | undefined): readonly Copy[] =>
  channel === undefined ? [] : channel.copies.filter(({ isTaken }) => !isTaken);

const keyOf = (from: string, { tag, payload, restarts }: InFlightMessage): string =>
  JSON.stringify([from, tag, payload, restarts]);

/** The lifetime of one message in a trace, from sending to delivery or loss. */
export interface Flight extends InFlightMessage {
  readonly from: string;
  /**
   * The step that sent the message; 0 if initially in flight; null if sent by a traitor, which
   * takes no steps.
   */
  readonly sent: number | null;
  /**
   * The step that put this copy in flight: the duplication for a duplicate, otherwise the sending
   * step.
   */
  readonly since: number | null;
  /**
   * The step that delivers or removes the message; null if it is still in flight at the end of the
   * trace.
   */
  readonly ended: number | null;
  /**
   * The message's fate. `discarded`: no rule fired. `replaced`: overwritten by a later message, in
   * a network that keeps only the latest. `silence`: the receiver detected that an expected message
   * was not sent.
   */
  readonly fate: "delivered" | "discarded" | "lost" | "replaced" | "silence" | "pending";
  readonly lie: boolean;
  /** Whether this is a redelivery by a `set` network, which keeps delivered messages. */
  readonly again: boolean;
  /** For a message to a traitor, the steps in which a loyal node is shown signatures from it. */
  readonly usedIn?: readonly number[];
}

/** The origin of a message that no step has sent. */
export const NO_ORIGIN = { sent: null, since: null };
/** The flags of a message that is neither a traitor's lie nor a redelivery. */
export const ORDINARY_FLIGHT = { lie: false, again: false };
