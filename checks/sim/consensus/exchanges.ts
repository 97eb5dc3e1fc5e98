/**
 * Follows *exchanges*: chains of messages in which each is sent in answer to the one before, without a
 * wait between them. A correct protocol ends most of them after a few messages. A bug may make one
 * endless, as when a leader repeats an append at once, and its follower rejects it each time.
 *
 * An exchange between two nodes is a livelock once it has lasted for ten election timeouts without a
 * fault, if a message keeps recurring in it, or if such exchanges pile up. So is any exchange whose
 * messages multiply. Other long exchanges may be by design, as in a chain of empty blocks.
 *
 * Recurrence is found as in Brent's cycle detection: one message is the *anchor*, and each of the next
 * few is compared with it. If none equals it, the latest becomes the anchor.
 */
import { isDeepStrictEqual } from "node:util";
import { grouped, listed } from "../../base/text.ts";
import type { Run } from "../kernel/interfaces.ts";
import { LATENCY } from "../kernel/time.ts";
import { messageLabel } from "./message-label.ts";
import type { ContractSettings } from "./settings.ts";

interface Exchange {
  /** The number of messages that the first has caused, before the exchange became long. */
  messages: number;
  longSince: number | null;
}

interface Sending {
  readonly from: string;
  readonly to: string;
  readonly message: unknown;
}

/** One message of an exchange. */
export interface Hop extends Sending {
  /** Its position in the chain, from 1. */
  readonly depth: number;
  readonly exchange: Exchange;
  /** The messages of the chain from the anchor up to this one, without this one. */
  readonly sinceAnchor: readonly Sending[];
  /** If the anchor has recurred: the messages of that cycle, and the time of its first recurrence. */
  readonly cycle: { readonly sendings: readonly Sending[]; readonly since: number } | null;
}

/** An exchange is long from this depth on. */
const LONG_EXCHANGE = 100;
/** A pass names an exchange of this depth, which is more than a follower needs to catch up. */
const NAMED_EXCHANGE = 300;
/**
 * The longest cycle that is recognised. Often only one node's message recurs, such as the rejection of
 * a growing append. An odd number makes successive anchors alternate between two nodes.
 */
const MAX_CYCLE = 11;
/** This many long exchanges at once on one link have piled up, as when each heartbeat starts another. */
const MAX_PER_LINK = 10;
const LIVELOCK_TIMEOUTS = 10;
/** A long exchange has at most this many messages in an election timeout, which bounds a run's steps. */
const HOPS_PER_TIMEOUT = 100;
/** Messages multiply if an exchange has this many times as many as rounds of all-to-all would give it. */
const MAX_GROWTH = 10;

export class Exchanges {
  /** Describes the livelock of this run; null if it has none. */
  livelock: string | null = null;
  readonly #run: Run;
  readonly #timeout: number;
  readonly #maxMessages: number;
  /** The latest messages of a long exchange, and the time of the last. */
  #long: { readonly sendings: readonly Sending[]; readonly at: number } | null = null;
  #suspectedAt = -Infinity;
  /** For each link, its long exchanges, and when each has last used it. */
  readonly #links = new Map<string, Map<Exchange, number>>();

  constructor(run: Run, { electionTimeout, nodes, spares, twins }: ContractSettings) {
    this.#run = run;
    this.#timeout = electionTimeout;
    this.#maxMessages = MAX_GROWTH * LONG_EXCHANGE * (nodes + spares + twins) ** 2;
  }

  /** Whether two nodes are repeating themselves, so that the run must go on to see if they stop. */
  get isCycling(): boolean {
    return this.#run.now - this.#suspectedAt < this.#timeout;
  }

  /** Describes a long exchange that is going on; null if there is none. */
  get current(): string | null {
    if (this.#long === null || this.#run.now - this.#long.at > this.#timeout) return null;
    return exchangeText(this.#long.sendings, "keep answering each other");
  }

  /** Records a message of the current step. Returns null for a run that ignores exchanges. */
  send(from: string, to: string, message: unknown): Hop | null {
    if (!this.#run.compatibility.hasFullContract) return null;

    const answered = this.#run.cause?.value as Hop | undefined;
    const depth = (answered?.depth ?? 0) + 1;
    const exchange = answered?.exchange ?? { messages: 0, longSince: null };
    const hop = { from, to, message, depth, exchange, sinceAnchor: [], cycle: null };
    if (depth >= LONG_EXCHANGE) return this.#extendLong(answered!, hop);

    if (++exchange.messages > this.#maxMessages)
      this.livelock ??= `the messages multiply: one has caused ${grouped(this.#maxMessages)} others, such as ${sendingText(hop)}`;
    return hop;
  }

  /** The latency of a message, in ms, unless the search chooses another. */
  latencyOf(hop: Hop | null): number {
    const isLong = hop !== null && hop.depth >= LONG_EXCHANGE;
    return isLong ? Math.max(LATENCY, Math.floor(this.#timeout / HOPS_PER_TIMEOUT)) : LATENCY;
  }

  /** Records that the current step handles a message, so that the next messages answer that one. */
  receive(hop: Hop | null): void {
    this.#run.cause = hop && { value: hop, steps: 0 };
  }

  #extendLong(answered: Hop, next: Hop): Hop {
    const { now } = this.#run;
    const { from, to, message, cycle } = answered;
    const sinceAnchor = [...answered.sinceAnchor, { from, to, message }];
    const anchor = sinceAnchor[0]!;
    const recurs =
      anchor.from === next.from &&
      anchor.to === next.to &&
      isDeepStrictEqual(anchor.message, next.message);

    next.exchange.longSince ??= now;
    this.#long = { sendings: cycle?.sendings ?? [answered, next], at: now };
    if (next.depth === NAMED_EXCHANGE) this.#run.assume({ kind: "long-exchange" }, "pass");

    const since = cycle?.since ?? now;
    if (recurs && nodesOf(sinceAnchor).length <= 2) this.#suspect(sinceAnchor, since);
    else if (from === next.to && this.#hasPiledUp(next))
      this.#suspect([answered, next], next.exchange.longSince);

    if (recurs) return { ...next, cycle: { sendings: sinceAnchor, since } };
    return sinceAnchor.length < MAX_CYCLE ? { ...next, sinceAnchor, cycle } : next;
  }

  #hasPiledUp({ from, to, exchange }: Hop): boolean {
    const { now } = this.#run;
    const usedAt = this.#links.getOrInsertComputed(
      `${from}>${to}`,
      () => new Map<Exchange, number>(),
    );
    if (usedAt.set(exchange, now).size < MAX_PER_LINK) return false;

    for (const [other, at] of usedAt) if (now - at > this.#timeout) usedAt.delete(other);
    return usedAt.size >= MAX_PER_LINK;
  }

  /** Records that two nodes have repeated these messages since some time. */
  #suspect(cycle: readonly Sending[], since: number): void {
    const { now, quietAt } = this.#run;
    this.#suspectedAt = now;
    if (now - Math.max(since, quietAt) >= LIVELOCK_TIMEOUTS * this.#timeout)
      this.livelock ??= exchangeText(cycle, "answer each other for ever");
  }
}

const nodesOf = (sendings: readonly Sending[]): readonly string[] =>
  [...new Set(sendings.flatMap(({ from, to }) => [from, to]))].toSorted();

const sendingText = ({ from, to, message }: Sending): string =>
  `${from} → ${to}: ${messageLabel(message)}`;

const exchangeText = (sendings: readonly Sending[], verb: string): string => {
  const nodes = nodesOf(sendings);
  const subject = nodes.length === 1 ? `${nodes[0]} and itself` : listed(nodes);
  return `${subject} ${verb}: ${sendings.map(sendingText).join(", then ")}`;
};
