/**
 * The writes that one node took in one turn, as one command of the log. A node retries a batch until
 * it sees it applied, so the log may have it several times: every replica skips the repetitions.
 */
import type { Command } from "../core.ts";

export interface Batch {
  readonly node: number;
  readonly incarnation: number;
  /** Counts the batches of an incarnation. */
  readonly number: number;
  /** The node no longer waits for any batch with a lower number than this. */
  readonly floor: number;
  readonly commands: readonly string[];
}

type BatchId = Pick<Batch, "node" | "incarnation" | "number">;

/** A line of numbers, then the commands as they are: JSON would escape their quotes once more. */
export const encodeBatch = ({ node, incarnation, number, floor, commands }: Batch): string =>
  `${node} ${incarnation} ${number} ${floor} ${commands.map(({ length }) => length).join(" ")}\n${commands.join("")}`;

/** Returns null for a command that is no batch. */
export const decodeBatch = (text: Command): Batch | null => {
  if (typeof text !== "string") return null;
  let end = text.indexOf("\n") + 1;
  const numbers = text.slice(0, end).split(" ").map(Number);
  if (numbers.length < 5 || !numbers.every(Number.isSafeInteger)) return null;
  const [node, incarnation, number, floor] = numbers as [number, number, number, number];
  const commands = numbers.slice(4).map((length) => text.slice(end, (end += length)));
  return { node, incarnation, number, floor, commands };
};

interface Sender {
  readonly incarnation: number;
  floor: number;
  /** The applied batches from `floor` on. */
  readonly applied: Set<number>;
}

type Row = readonly [node: number, incarnation: number, floor: number, applied: readonly number[]];

/** Which batches were applied. Its size is that of the batches in flight, and nothing expires. */
export class AppliedBatches {
  readonly #senders = new Map<number, Sender>();

  /** @param snapshot the text of `snapshot()` */
  constructor(snapshot = "[]") {
    for (const [node, incarnation, floor, applied] of JSON.parse(snapshot) as readonly Row[])
      this.#senders.set(node, { incarnation, floor, applied: new Set(applied) });
  }

  snapshot(): string {
    const rows = Array.from(this.#senders, ([node, { incarnation, floor, applied }]): Row => [
      node,
      incarnation,
      floor,
      [...applied],
    ]);
    return JSON.stringify(rows);
  }

  /** Whether a batch must be skipped: it was applied, or its node has given it up or restarted. */
  has({ node, incarnation, number }: BatchId): boolean {
    const sender = this.#senders.get(node);
    if (sender === undefined || incarnation > sender.incarnation) return false;
    return incarnation < sender.incarnation || number < sender.floor || sender.applied.has(number);
  }

  /** Whether this batch or a later one of its node was applied. */
  reaches({ node, incarnation, number }: BatchId): boolean {
    const sender = this.#senders.get(node);
    if (sender === undefined || incarnation > sender.incarnation) return false;
    return (
      incarnation < sender.incarnation || [...sender.applied].some((applied) => applied >= number)
    );
  }

  add({ node, incarnation, number, floor }: Batch): void {
    let sender = this.#senders.get(node);
    if (sender?.incarnation !== incarnation)
      this.#senders.set(node, (sender = { incarnation, floor, applied: new Set() }));
    sender.floor = Math.max(sender.floor, floor);
    for (const old of sender.applied) if (old < sender.floor) sender.applied.delete(old);
    sender.applied.add(number);
  }
}
