/**
 * Checks the invariants in the order that the logs suggest. The search may interleave the nodes in
 * any way that their messages allow, and so miss a moment at which two of them held a lock.
 *
 * The moves of the explaining run are therefore sorted, by timestamp for example, and replayed. No
 * move overtakes a move that it depends on, so the result also explains the logs.
 */
import type { Feed } from "../lines/feed.ts";
import type { Line, NodeLines } from "../lines/line.ts";
import type { LogSetup } from "../lines/setup.ts";
import { LogInvariants } from "./invariants.ts";
import type { SentMessage } from "./network.ts";
import { ExplainingRun, type LogMove, type RunPoint, type RunViolation } from "./run.ts";

interface LineOrder {
  /** Names the order in a message, after the words "in the order of". */
  readonly name: string;
  /** The value by which a line is sorted. A line without one comes as early as it can. */
  readonly keyOf: (line: Line) => number | undefined;
}

const BY_STAMP: LineOrder = { name: "the simulation", keyOf: ({ stamp }) => stamp?.order };
const BY_TIME: LineOrder = { name: "the timestamps", keyOf: ({ timestamp }) => timestamp };

interface OrderedViolation {
  readonly order: string;
  readonly violation: RunViolation;
  /** Whether the steps are known to have happened in this order. */
  readonly isCertain: boolean;
}

export class LoggedOrders {
  readonly #create: () => readonly Replay[];
  #replays: readonly Replay[] | undefined;

  /** @param properties the names of the invariants to check; by default all. */
  constructor(setup: LogSetup, feed: Feed, properties: readonly string[] | undefined) {
    const byLines: LineOrder = { name: "the lines", keyOf: (line) => feed.positionOf(line) };
    const orders = (): readonly LineOrder[] => {
      const areSeveral = (has: (log: NodeLines) => boolean) => feed.logs.filter(has).length > 1;
      if (setup.isStamped) return areSeveral((log) => log.hasStamps) ? [BY_STAMP] : [];
      return [
        ...(areSeveral((log) => log.hasTimestamps) ? [BY_TIME] : []),
        ...(feed.isMerged ? [byLines] : []),
      ];
    };
    // With time, an invariant about several nodes is checked only if the search keeps the order.
    this.#create = () =>
      (setup.isOrdered || setup.time !== null ? [] : orders()).flatMap((order) => {
        const invariants = new LogInvariants(setup, properties);
        return invariants.spanNodes ? [new Replay(setup, invariants, order)] : [];
      });
  }

  /** Takes the next point of the explaining run. */
  add({ move }: RunPoint): void {
    for (const replay of (this.#replays ??= this.#create())) replay.add(move!);
  }

  /** Replays the remaining moves, and returns the first violation in any of the orders. */
  finish(): OrderedViolation | undefined {
    return this.#replays?.flatMap((replay) => replay.finish() ?? [])[0];
  }
}

interface WaitingMove {
  readonly move: LogMove;
  readonly key: number;
  /** The nodes in whose logs the move has its place. */
  readonly nodes: readonly number[];
  /** The moves that send what this move receives, or that its vector clock follows. */
  readonly causes: WaitingMove[];
  isDone: boolean;
}

const messageKey = ({ from, to, hash }: SentMessage): string => `${from} ${to} ${hash}`;

/** Merges the moves of the nodes by one order. */
class Replay {
  readonly #setup: LogSetup;
  readonly #order: LineOrder;
  readonly #run: ExplainingRun;
  /** Each node's moves that have not been replayed. */
  readonly #queues: readonly WaitingMove[][];
  /** For each message, the waiting moves that send it and have no receiver yet. */
  readonly #senders = new Map<string, WaitingMove[]>();
  #waiting = 0;
  #lastKey = -Infinity;
  #hasKeptOrder = true;

  constructor(setup: LogSetup, invariants: LogInvariants, order: LineOrder) {
    this.#setup = setup;
    this.#order = order;
    this.#run = new ExplainingRun(setup, null, invariants);
    this.#queues = setup.instance.nodes.map(() => []);
  }

  add(move: LogMove): void {
    const isStart = this.#run.tip.depth < this.#queues.length;
    const { line, node, taken } = move;
    const key = (line === null ? undefined : this.#order.keyOf(line)) ?? -Infinity;
    const nodes = line?.sharers ?? [node.index];
    const waiting: WaitingMove = { move, key, nodes, causes: [], isDone: false };
    for (const { received, sends } of taken) {
      const sender = received && this.#senders.get(messageKey(received))?.shift();
      if (sender && sender !== waiting) waiting.causes.push(sender);
      for (const sent of sends)
        this.#senders.getOrInsertComputed(messageKey(sent), () => []).push(waiting);
    }
    for (const [index, queue] of this.#queues.entries()) {
      const seen = line?.clocks?.vector?.[index];
      if (!seen) continue;
      const cause = queue.findLast(
        (entry) => (entry.move.line?.clocks?.writerEntry ?? Infinity) <= seen,
      );
      if (cause !== undefined) waiting.causes.push(cause);
    }

    for (const index of nodes) this.#queues[index]!.push(waiting);
    // A move is held back in case an earlier one follows, but only as far as memory is bounded.
    if (++this.#waiting > this.#setup.bounds.window || isStart) this.#replayNext();
  }

  finish(): OrderedViolation | null {
    while (this.#waiting > 0) this.#replayNext();
    const { isStamped, bounds } = this.#setup;
    const { violation } = this.#run.tip;
    const isCertain = isStamped && this.#hasKeptOrder && bounds.unlogged.length === 0;
    return violation && { order: this.#order.name, violation, isCertain };
  }

  /** Replays the earliest move that is ready. The one that was added first always is. */
  #replayNext(): void {
    const next = this.#queues
      .flatMap(([first]) => (first !== undefined && this.#isReady(first) ? [first] : []))
      .reduce((a, b) => (b.key < a.key ? b : a));
    if (next.key > -Infinity) {
      this.#hasKeptOrder &&= next.key >= this.#lastKey;
      this.#lastKey = next.key;
    }

    next.isDone = true;
    next.causes.length = 0;
    this.#waiting--;
    for (const index of next.nodes) this.#queues[index]!.shift();
    for (const key of next.move.taken.flatMap(({ sends }) => sends.map(messageKey))) {
      const senders = this.#senders.get(key) ?? [];
      if (senders[0] === next) senders.shift();
      if (senders.length === 0) this.#senders.delete(key);
    }

    this.#run.extend(next.move);
    this.#run.settle(1, () => {});
  }

  #isReady(waiting: WaitingMove): boolean {
    return (
      waiting.nodes.every((index) => this.#queues[index]![0] === waiting) &&
      waiting.causes.every(({ isDone }) => isDone)
    );
  }
}
