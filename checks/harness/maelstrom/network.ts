/** The network between nodes, services and clients: latency, faults, queues and counts. */
import type { LinkFault } from "../nemesis/faults.ts";
import type { Random } from "../../base/random.ts";
import { MAX_BACKLOG, queuedBytes } from "../processes/limits.ts";
import type { PipeEnvelope, MessageJournal } from "./journal.ts";
import type { WireMessage } from "./message.ts";
import type { LatencyDist } from "./names.ts";
import type { ProgramNode } from "./node.ts";

interface NetworkOptions {
  readonly nodes: readonly ProgramNode[];
  readonly journal: MessageJournal;
  /** The mean delay of messages between nodes, and to or from services, in ms. */
  readonly latency: number;
  readonly latencyDist: LatencyDist;
  readonly random: Random;
  readonly now: () => number;
  /** Hands a message to the service that it is addressed to. */
  readonly serve: (envelope: PipeEnvelope) => void;
}

/**
 * The messages that the network has delivered to a node, but that are not yet written to the
 * standard input of its process.
 */
interface Port {
  readonly node: ProgramNode;
  readonly queue: PipeEnvelope[];
  /**
   * Messages from peers that arrived while the node was starting. They are held back until it has
   * answered `init` and the workload's setup.
   */
  readonly held: PipeEnvelope[];
}

/** Whether an address is a client's. In Maelstrom, only the names of clients start with `c`. */
export const isClient = (name: string): boolean => name.startsWith("c");

/**
 * Draws a message's delay from each latency distribution, in whole milliseconds as in Maelstrom.
 */
const DELAYS: Record<LatencyDist, (mean: number, random: Random) => number> = {
  constant: (mean) => Math.floor(mean),
  uniform: (mean, random) => random.below(2 * mean),
  exponential: (mean, random) => Math.floor(-mean * Math.log(1 - random.next())),
};

/**
 * Queued messages are written to a node's standard input in batches of about this many characters.
 */
const BATCH = 65_536;

export class PipeNetwork {
  readonly counts = { all: 0, servers: 0, lost: 0 };
  /**
   * Whether any message went from one node to another. If none did, network faults had no effect.
   */
  hasUsedLinks = false;
  /**
   * The active network fault, if any. Whether it drops a message is decided on arrival, not on
   * sending.
   */
  fault: (LinkFault & { readonly name: string }) | null = null;
  /** The names of the faults that have dropped or duplicated a message. */
  readonly effectiveFaults = new Set<string>();
  readonly #options: NetworkOptions;
  readonly #ports: ReadonlyMap<string, Port>;
  /** Messages in flight, by the ms in which they arrive. */
  readonly #delayed = new Map<number, { timer: NodeJS.Timeout; queue: PipeEnvelope[] }>();
  #backlog = 0;
  #willFlush = false;

  constructor(options: NetworkOptions) {
    this.#options = options;
    this.#ports = new Map(options.nodes.map((node) => [node.name, { node, queue: [], held: [] }]));
  }

  get isFlooded(): boolean {
    return this.#backlog > MAX_BACKLOG;
  }

  /**
   * Returns the undelivered messages of the sender and receiver with the largest backlog in bytes.
   */
  busiestLink(): readonly PipeEnvelope[] {
    const links = [...Map.groupBy(this.#undelivered(), ({ from, to }) => `${from} ${to}`).values()];
    const sizes = links.map((link) =>
      link.reduce((sum, envelope) => sum + queuedBytes(envelope.line), 0),
    );
    return links[sizes.indexOf(Math.max(...sizes))]!;
  }

  /**
   * Sends a message. As in Maelstrom, it is delayed and counted as server traffic only if neither
   * `src` nor `dest` is a client.
   * @param from the actual sender. Network faults go by `from`, not `src`. Otherwise a node could
   * get through a partition by forwarding a request with the client's name as `src`.
   * @param text the message as one line of JSON.
   */
  send(from: string, { id, src, dest: to }: WireMessage, text: string, sentAt: number): void {
    const { latency, latencyDist, random } = this.#options;
    // Add an `id` if there is none: Maelstrom numbers all messages, and some programs rely on that.
    const line = id === undefined ? `{"id":${this.counts.all},${text.slice(1)}` : text;
    const envelope = { from, to, line, sentAt };

    const isInternal = !isClient(src) && !isClient(to);
    this.counts.all++;
    if (isInternal) this.counts.servers++;

    const delay = isInternal && latency > 0 ? DELAYS[latencyDist](latency, random) : 0;
    this.#post(envelope, delay);
    const duplicateDelay =
      this.fault?.repeats && this.#isLink(envelope) ? this.fault.repeats() : null;
    if (duplicateDelay === null) return;

    this.effectiveFaults.add(this.fault!.name);
    this.#post(envelope, delay + duplicateDelay);
  }

  /**
   * Schedules the writing of queued messages to the nodes, at most once per turn of the event loop,
   * which saves system calls.
   */
  flushSoon(): void {
    if (this.#willFlush) return;
    this.#willFlush = true;
    setImmediate(() => {
      this.#willFlush = false;
      for (const { node, queue, held } of this.#ports.values()) {
        const next = node.state === "up" && held.length > 0 ? held : queue;
        if (next.length > 0 && node.takesInput) this.#write(node, next);
      }
    });
  }

  /** Drops the messages queued for a crashed node, and counts them as lost. */
  discard(node: string): void {
    const { queue, held } = this.#ports.get(node)!;
    for (const envelope of [...held.splice(0), ...queue.splice(0)]) this.#lose(envelope);
  }

  /** Stops delayed deliveries, and journals every undelivered message as never received. */
  close(): void {
    for (const envelope of this.#undelivered()) this.#settle(envelope, null);
    for (const { timer } of this.#delayed.values()) clearTimeout(timer);
  }

  #undelivered(): readonly PipeEnvelope[] {
    const arrived = [...this.#ports.values()].flatMap(({ queue, held }) => [held, queue]);
    return [...arrived, ...[...this.#delayed.values()].map(({ queue }) => queue)].flat();
  }

  #isLink({ from, to }: PipeEnvelope): boolean {
    return from !== to && this.#ports.has(from) && this.#ports.has(to);
  }

  #post(envelope: PipeEnvelope, delay: number): void {
    this.#backlog += queuedBytes(envelope.line);
    if (delay === 0) return this.#arrive(envelope);

    const due = Math.floor(envelope.sentAt) + delay;
    if (!this.#delayed.has(due)) {
      const queue: PipeEnvelope[] = [];
      const release = (): void => {
        this.#delayed.delete(due);
        for (const delayed of queue) this.#arrive(delayed);
      };
      this.#delayed.set(due, { timer: setTimeout(release, delay), queue });
    }
    this.#delayed.get(due)!.queue.push(envelope);
  }

  #arrive(envelope: PipeEnvelope): void {
    const { from, to, sentAt } = envelope;
    const port = this.#ports.get(to);
    if (port === undefined) {
      this.#settle(envelope, isClient(to) ? sentAt : this.#options.now());
      if (!isClient(to)) this.#options.serve(envelope);
      return;
    }

    const { node, queue, held } = port;
    const isLink = this.#isLink(envelope);
    this.hasUsedLinks ||= isLink;
    if (node.state === "down" || sentAt < node.crashedAt) return this.#lose(envelope);
    const overflows = node.state !== "up" && this.#backlog > MAX_BACKLOG / 2;
    if (isLink && overflows) return this.#lose(envelope);
    if (isLink && this.fault?.drops?.(from, to)) {
      this.effectiveFaults.add(this.fault.name);
      return this.#lose(envelope);
    }

    (isLink && node.state === "starting" ? held : queue).push(envelope);
    this.flushSoon();
  }

  #write(node: ProgramNode, queue: PipeEnvelope[]): void {
    const now = this.#options.now();
    let text = "";
    let count = 0;
    for (; count < queue.length && text.length < BATCH; count++) {
      text += `${queue[count]!.line}\n`;
      this.#settle(queue[count]!, now);
    }
    queue.splice(0, count);
    node.write(text);
  }

  #lose(envelope: PipeEnvelope): void {
    this.counts.lost++;
    this.#settle(envelope, null);
  }

  #settle(envelope: PipeEnvelope, receivedAt: number | null): void {
    this.#backlog -= queuedBytes(envelope.line);
    this.#options.journal.add(envelope, receivedAt);
  }
}
