/**
 * Duplicate detection for the search of trace validation. Different interleavings often lead to the
 * same global state: equal node states and log positions, and equal sequences of messages received
 * and sent by each node.
 */
import type { SentMessage } from "./network.ts";
import type { ExplainingRun, RunPoint } from "./run.ts";
import { localKeyOf, valueKeyOf } from "./steps.ts";

/**
 * A compact key for the state of the network, with two ids per node. Entry 2n stands for the
 * sequence of messages that node n has received, and entry 2n + 1 for the sequence that it has
 * sent. Both sequences start at the earliest point to which the search can backtrack.
 */
type Traffic = readonly number[];

/** The global states at which the search has branched, so that no state is expanded twice. */
export class VisitedLogStates {
  readonly #keys = new Set<string>();
  readonly #ids = new Map<string, number>();
  readonly #stateIds = new WeakMap<object, number>();
  readonly #traffic = new WeakMap<RunPoint, Traffic>();

  /** Adds the run's current state, and returns whether it is new. */
  add(run: ExplainingRun): boolean {
    const nodes = run.nodes.map((progress) => [
      progress.cursor,
      progress.unlogged,
      this.#stateIds.getOrInsertComputed(progress, () => this.#idOf(localKeyOf(progress))),
    ]);
    const key = `${nodes.join(" ")} ${this.#trafficOf(run).join(" ")}`;
    if (this.#keys.has(key)) return false;
    this.#keys.add(key);
    return true;
  }

  #trafficOf({ points, nodes }: ExplainingRun): Traffic {
    const last = points.findLastIndex((point) => this.#traffic.has(point));
    const start = Math.max(0, last);
    let traffic = this.#traffic.get(points[start]!) ?? nodes.flatMap(() => [-1, -1]);
    for (const point of points.slice(start + 1)) {
      const next = [...traffic];
      const append = (at: number, { from, to, tag, payload, connection }: SentMessage) => {
        next[at] = this.#idOf(valueKeyOf([next[at], from, to, tag, payload, connection ?? null]));
      };
      for (const { received, sends } of point.move!.taken) {
        if (received !== null) append(2 * received.to, received);
        for (const envelope of sends) append(2 * envelope.from + 1, envelope);
      }
      traffic = next;
      this.#traffic.set(point, traffic);
    }
    return traffic;
  }

  #idOf(text: string): number {
    return this.#ids.getOrInsertComputed(text, () => this.#ids.size);
  }
}
