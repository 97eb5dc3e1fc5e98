/**
 * The messages that a run has sent. Any of them may be lost; the scenario says which may be
 * duplicated or reordered. Each change can be reverted, in reverse order.
 */
import { equal } from "../../../../models/language/protocol.ts";
import { firstIndex } from "../../../base/collections.ts";
import { isInOrder } from "../../../model/instance/network-kinds.ts";
import type { LineStep } from "../lines/line.ts";
import type { LogSetup } from "../lines/setup.ts";
import { countFields, describesValue } from "../lines/values.ts";

export interface SentMessage {
  readonly from: number;
  readonly to: number;
  readonly tag: string;
  readonly payload: object;
  /** The fields as the log shows them, and their hash. */
  readonly shown: object;
  readonly hash: number;
}

export const isSameMessage = (one: SentMessage, other: SentMessage): boolean =>
  one.hash === other.hash &&
  one.from === other.from &&
  one.to === other.to &&
  one.tag === other.tag &&
  equal(one.payload, other.payload);

/** All sends of equal messages on one channel. */
interface Message {
  readonly envelope: SentMessage;
  readonly kind: Kind;
  /** The position of each send in its channel, ascending. */
  readonly sends: number[];
  /** Where order does not matter: the position after the last of `sends` that was received. */
  next: number;
}

/** How messages with one tag are delivered to one node. */
interface Kind {
  readonly mayRepeat: boolean;
  /** Messages of one queue arrive in order; null if order does not matter. */
  readonly queue: string | null;
  /** The most fields that any such message has shown. A step with as many identifies its message. */
  fields: number;
}

class Channel {
  readonly byHash = new Map<number, Message[]>();
  /** The message of each send from position `dropped` on. */
  readonly sends: Message[] = [];
  dropped = 0;
  settled = 0;
  nextAtPrune = 0;
  /** The position after the latest send that was received, in all and for each queue. */
  next = 0;
  readonly nextOf = new Map<string, number>();
  /** No send before this position is deliverable. */
  spent = 0;

  get length(): number {
    return this.dropped + this.sends.length;
  }
}

const NONE: readonly never[] = [];

/** Reverts a receive. */
export type Receipt = () => void;

export const revertAll = (receipts: readonly Receipt[]): void => {
  for (let at = receipts.length - 1; at >= 0; at--) receipts[at]!();
};

export class SentMessages {
  readonly #setup: LogSetup;
  /** By receiver, then by sender or tag. */
  readonly #channels: readonly (readonly Channel[])[];
  readonly #kinds: readonly ReadonlyMap<string, Kind>[];

  constructor(setup: LogSetup) {
    const { nodes } = setup.instance;
    this.#setup = setup;
    this.#channels = nodes.map(() => nodes.map(() => new Channel()));
    this.#kinds = nodes.map(
      ({ receives }) =>
        new Map(
          receives.map(({ tag, network, duplicate }) => {
            const latest = network === "latest" ? tag : null;
            const mayRepeat = network === "set" || duplicate >= 0;
            return [tag, { mayRepeat, queue: isInOrder(network) ? "" : latest, fields: 0 }];
          }),
        ),
    );
  }

  send(envelope: SentMessage): void {
    const { from, to, tag, shown, hash } = envelope;
    const channel = this.#channels[to]![from]!;
    let message = this.#find(envelope);
    if (message === undefined) {
      const kind = this.#kinds[to]!.get(tag)!;
      kind.fields = Math.max(kind.fields, countFields(shown));
      message = { envelope, kind, sends: [], next: 0 };
      if (channel.byHash.get(hash)?.push(message) === undefined)
        channel.byHash.set(hash, [message]);
    }
    message.sends.push(channel.length);
    channel.sends.push(message);
  }

  unsend({ from, to }: SentMessage): void {
    const channel = this.#channels[to]![from]!;
    const message = channel.sends.pop()!;
    message.sends.pop();
    forgetIfUnsent(channel, message);
  }

  /** Receives the earliest deliverable copy of a message. */
  receive(envelope: SentMessage): Receipt {
    const channel = this.#channels[envelope.to]![envelope.from]!;
    const message = this.#find(envelope);
    const position = message && positionOf(channel, message);
    // A receive is repeated after a revert, and by then its send may have left the window.
    if (message === undefined || position === undefined) return () => {};
    const { queue } = message.kind;
    const [ofMessage, ofChannel, spent] = [message.next, channel.next, channel.spent];
    const ofQueue = queue === null ? 0 : (channel.nextOf.get(queue) ?? 0);
    message.next = position + 1;
    channel.next = Math.max(channel.next, message.next);
    if (queue !== null) channel.nextOf.set(queue, message.next);
    return () => {
      [message.next, channel.next, channel.spent] = [ofMessage, ofChannel, spent];
      if (queue !== null) channel.nextOf.set(queue, ofQueue);
    };
  }

  /** Whether a step's sender and fields identify its message, so that no later send can differ. */
  identifies(to: number, step: LineStep): boolean {
    return step.from !== null && this.#showsAll(to, step);
  }

  /** The distinct messages that a logged step may receive now, new ones first. */
  matching(to: number, step: LineStep): readonly SentMessage[] {
    const { tag } = step.handler!;
    if (!this.#showsAll(to, step)) return this.#matchingInPart(to, step);
    let found: readonly SentMessage[] = NONE;
    let fresh = 0;
    for (const channel of this.#channelsTo(to, step.from))
      for (const message of channel.byHash.get(step.hash) ?? NONE) {
        const { envelope, next } = message;
        const position = positionOf(channel, message);
        if (envelope.tag !== tag || position === undefined) continue;
        if (describesValue(step.fields, envelope.shown, this.#setup.names))
          found = found.toSpliced(next > position ? found.length : fresh++, 0, envelope);
      }
    return found;
  }

  /** The distinct messages with a tag that a node may receive now: new ones first, oldest first. */
  deliverable(to: number, tag: string, from: number | null = null): readonly SentMessage[] {
    const [fresh, repeated]: [SentMessage[], SentMessage[]] = [[], []];
    for (const channel of this.#channelsTo(to, from)) {
      const { sends, dropped, length } = channel;
      for (let position = Math.max(channel.spent, dropped); position < length; position++) {
        const message = sends[position - dropped]!;
        const first = positionOf(channel, message) ?? Infinity;
        const isSpent = first > position && !message.kind.mayRepeat;
        if (isSpent && position <= Math.max(channel.spent, dropped)) channel.spent = position + 1;
        if (first === position && message.envelope.tag === tag)
          (message.next > position ? repeated : fresh).push(message.envelope);
      }
    }
    return [...fresh, ...repeated];
  }

  /** The sends from one node to another that are still kept, in order, and the number of others. */
  sentOn(from: number, to: number): { kept: readonly SentMessage[]; dropped: number } {
    const { sends, dropped } = this.#channels[to]![from]!;
    return { kept: sends.map(({ envelope }) => envelope), dropped };
  }

  /** The sends from one node to another that are still kept, since the latest that was received. */
  pending(from: number, to: number): readonly SentMessage[] {
    const { kept } = this.sentOn(from, to);
    return kept.slice(Math.max(0, kept.length - this.backlog(from, to)));
  }

  /** The number of sends from one node to another since the latest that was received. */
  backlog(from: number, to: number): number {
    const channel = this.#channels[to]![from]!;
    return channel.length - channel.next;
  }

  /** Says that a send will not be reverted. */
  settle({ from, to }: SentMessage): void {
    this.#channels[to]![from]!.settled++;
  }

  /**
   * Drops the settled sends that had been received or overtaken a window ago, and those that a
   * window of later ones follows.
   */
  prune(): void {
    for (const channels of this.#channels)
      for (const channel of channels) {
        const { settled, next, nextAtPrune } = channel;
        const passed = Math.min(settled, next, nextAtPrune);
        const count = Math.max(passed, settled - this.#setup.bounds.window) - channel.dropped;
        channel.nextAtPrune = next;
        if (count <= 0) continue;
        channel.dropped += count;
        for (const message of channel.sends.splice(0, count)) {
          const kept = firstIndex(message.sends, (position) => position >= channel.dropped);
          if (kept === 0) continue;
          message.sends.splice(0, kept);
          forgetIfUnsent(channel, message);
        }
      }
  }

  #matchingInPart(to: number, { handler, from, fields }: LineStep): readonly SentMessage[] {
    const fits = ({ shown }: SentMessage) => describesValue(fields, shown, this.#setup.names);
    return this.deliverable(to, handler!.tag, from).filter(fits);
  }

  #showsAll(to: number, { handler, fields }: LineStep): boolean {
    return countFields(fields) >= this.#kinds[to]!.get(handler!.tag)!.fields;
  }

  #channelsTo(to: number, from: number | null): readonly Channel[] {
    const channels = this.#channels[to]!;
    return from === null ? channels : [channels[from]!];
  }

  #find(envelope: SentMessage): Message | undefined {
    const messages = this.#channels[envelope.to]![envelope.from]!.byHash.get(envelope.hash);
    return messages?.find((one) => isSameMessage(one.envelope, envelope));
  }
}

/** The position of the earliest deliverable copy of a message; undefined if there is none. */
const positionOf = (channel: Channel, { kind, sends, next }: Message): number | undefined => {
  const first = kind.queue === null ? next : (channel.nextOf.get(kind.queue) ?? 0);
  const at = firstIndex(sends, (position) => position >= first);
  if (!kind.mayRepeat) return sends[at];
  // In a queue, a duplicate of the last message leaves more of the later ones deliverable.
  if (kind.queue !== null) return sends[at - 1] === first - 1 ? first - 1 : sends[at];
  return sends[at] ?? sends.at(-1);
};

const forgetIfUnsent = ({ byHash }: Channel, message: Message): void => {
  if (message.sends.length > 0) return;
  const { hash } = message.envelope;
  const others = byHash.get(hash)!.filter((other) => other !== message);
  if (others.length > 0) byHash.set(hash, others);
  else byHash.delete(hash);
};
