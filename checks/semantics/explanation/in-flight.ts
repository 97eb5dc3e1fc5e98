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
}

interface Copy extends Origin {
  /** The step that sent or duplicated it; 0: in flight initially. */
  readonly since: number;
  isTaken: boolean;
  /** Set for a message that a `set` network has delivered and keeps. */
  isDelivered: boolean;
}

export interface Origin {
  /** The step that sent it; 0: in flight initially. */
  readonly sent: number;
  /** The step that put it in flight: for a duplicate the duplication, otherwise `sent`. */
  readonly since: number;
}

/** A message that is no longer in flight. */
export interface Ended extends InFlightMessage, Origin {
  readonly from: string;
}

/** All equal messages of one sender to one receiver. */
interface Channel {
  readonly from: string;
  readonly message: InFlightMessage;
  /** In the order in which they were sent. */
  copies: readonly Copy[];
  readonly first: number;
  /** Joint steps that sent one. Their sender is ambiguous: any node that took part. */
  readonly shared: number[];
}

export class InFlightMessages {
  readonly #network: (to: string, tag: string) => NetworkKind;
  readonly #channels = new Map<string, Map<string, Channel>>();

  constructor(network: (to: string, tag: string) => NetworkKind) {
    this.#network = network;
  }

  /**
   * Puts a message in flight. Returns the messages that it replaces.
   * @param senders the possible senders: several only for a joint step.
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
   * Delivers the earliest copy, and returns the steps that may have sent it. A `set` network keeps
   * the message.
   */
  deliver(from: string, message: InFlightMessage): readonly number[] {
    const followed = this.sentBy(from, message);
    for (const copy of copiesIn(this.#channelOf(from, message)).slice(0, 1))
      copy.isDelivered = true;
    if (this.#network(message.to, message.tag) !== "set") this.lose(from, message);
    return followed;
  }

  /** Removes the earliest copy. */
  lose(from: string, message: InFlightMessage): void {
    const channel = this.#channelOf(from, message);
    if (channel === undefined) return;
    const [copy, ...others] = copiesIn(channel);
    if (copy !== undefined) copy.isTaken = true;
    channel.copies = others;
  }

  /** The steps that may have sent the earliest copy; none if it was in flight initially. */
  sentBy(from: string, message: InFlightMessage): readonly number[] {
    const channel = this.#channelOf(from, message);
    if (channel === undefined) return [];
    const earliest = copiesIn(channel)[0]?.since ?? channel.first;
    return [earliest, ...channel.shared].filter((step) => step > 0);
  }

  /** The origin of the earliest copy; null if no step has sent such a message. */
  earliest(from: string, message: InFlightMessage): Origin | null {
    const channel = this.#channelOf(from, message);
    if (channel === undefined) return null;
    const { sent, since } = copiesIn(channel)[0] ?? { sent: channel.first, since: channel.first };
    return { sent, since };
  }

  /** Whether a `set` network has delivered it before. */
  isKnown(from: string, message: InFlightMessage): boolean {
    return copiesIn(this.#channelOf(from, message))[0]?.isDelivered ?? false;
  }

  /** Removes all messages to a node, and returns them. */
  loseAll(to: string): readonly Ended[] {
    return [...(this.#channels.get(to)?.values() ?? [])].flatMap(emptied);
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
    const channels = this.#channels.get(message.to) ?? new Map<string, Channel>();
    this.#channels.set(message.to, channels);
    const key = keyOf(from, message);
    const known = channels.get(key);
    if (known !== undefined) return known;
    const channel: Channel = { from, message, copies: [], first: step, shared: [] };
    channels.set(key, channel);
    return channel;
  }

  /**
   * Removes the older messages that a message of a `latest` network replaces: those of its sender
   * and tag.
   */
  #replace({ from, message: { to, tag } }: Channel): readonly Ended[] {
    return [...this.#channels.get(to)!.values()].flatMap((channel) =>
      channel.from === from && channel.message.tag === tag ? emptied(channel) : [],
    );
  }
}

const emptied = (channel: Channel): readonly Ended[] => {
  const { from, message } = channel;
  return copiesIn(channel).map((copy) => {
    // Copies are shared between the channels of all possible senders, so each has to be marked.
    copy.isTaken = true;
    return { ...message, from, sent: copy.sent, since: copy.since };
  });
};

const copiesIn = (channel: Channel | undefined): readonly Copy[] =>
  channel === undefined ? [] : channel.copies.filter(({ isTaken }) => !isTaken);

const keyOf = (from: string, { tag, payload }: InFlightMessage): string =>
  JSON.stringify([from, tag, payload]);
