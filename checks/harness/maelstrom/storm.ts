/**
 * Detects a message storm that queues inside the nodes, as it does in those that read their input
 * without waiting for their output. The network's backlog then stays small while the nodes' memory
 * grows, but replies to clients come after ever more messages.
 */
import { MAX_STORM, sizeOf } from "./limits.ts";

export class StormDetector {
  /** For each node that was called after its last reply, the bytes that it has printed since. */
  readonly #printed = new Map<string, number>();
  #total = 0;

  called(node: string): void {
    if (!this.#printed.has(node)) this.#printed.set(node, 0);
  }

  /** For a node that has replied, or whose silence a fault explains. */
  excuse(node: string): void {
    this.#total -= this.#printed.get(node) ?? 0;
    this.#printed.delete(node);
  }

  /** Counts a message of a node, and returns whether it is one too many. */
  overflows(node: string, line: string): boolean {
    const before = this.#printed.get(node);
    if (before === undefined) return false;
    this.#printed.set(node, before + sizeOf(line));
    this.#total += sizeOf(line);
    return this.#total > MAX_STORM;
  }
}
