/** The global states at which the search has branched, so that it does so only once for each. */
import type { Envelope } from "./network.ts";
import type { Point, Run } from "./run.ts";
import { textOf } from "./stepper.ts";

/** For each node, the ids of the sequences of messages that it has received and sent since the root. */
type Traffic = readonly number[];

export class Visited {
  readonly #keys = new Set<string>();
  readonly #ids = new Map<string, number>();
  readonly #stateIds = new WeakMap<object, number>();
  readonly #traffic = new WeakMap<Point, Traffic>();

  /** Adds the run's current state, and returns whether it is new. */
  add(run: Run): boolean {
    const nodes = run.nodes.map(({ state, cursor, unlogged }) => [
      cursor,
      unlogged,
      this.#idOfState(state),
    ]);
    const key = `${nodes.join(" ")} ${this.#trafficOf(run).join(" ")}`;
    return this.#keys.size < this.#keys.add(key).size;
  }

  #trafficOf({ points, nodes }: Run): Traffic {
    const start = Math.max(
      0,
      points.findLastIndex((point) => this.#traffic.has(point)),
    );
    let traffic = this.#traffic.get(points[start]!) ?? nodes.flatMap(() => [-1, -1]);
    for (const point of points.slice(start + 1)) {
      const next = [...traffic];
      const append = (at: number, { from, to, tag, payload }: Envelope) => {
        next[at] = this.#idOf(textOf([next[at], from, to, tag, payload]));
      };
      for (const { received, sends } of point.move!.taken) {
        if (received !== null) append(2 * received.to, received);
        for (const envelope of sends) append(2 * envelope.from + 1, envelope);
      }
      this.#traffic.set(point, (traffic = next));
    }
    return traffic;
  }

  #idOfState(state: object): number {
    if (!this.#stateIds.has(state)) this.#stateIds.set(state, this.#idOf(textOf(state)));
    return this.#stateIds.get(state)!;
  }

  #idOf(text: string): number {
    if (!this.#ids.has(text)) this.#ids.set(text, this.#ids.size);
    return this.#ids.get(text)!;
  }
}
