/** Runs a `Cluster` with one fault in the middle, for tests that try every moment of it. */
import type { Core, Types } from "../../impl/core.ts";
import type { Cluster } from "./cluster.ts";

/** Delivers up to `count` messages, one at a time and in order. No time passes. */
export const deliverSome = <T extends Types, C extends Core<T>>(
  cluster: Cluster<T, C>,
  count: number,
): void => {
  for (let left = count; ; left--) {
    for (const node of cluster.nodes) node.endTurn();
    const packet = left > 0 ? cluster.inFlight.shift() : undefined;
    if (packet === undefined) return;
    cluster.deliver(packet);
  }
};

/**
 * Restarts each node after each number of messages below `moments`, which loses its messages in
 * flight. Returns the clusters once they have run on, and no timer is left.
 */
export const afterEveryRestart = <T extends Types, C extends Core<T>>(
  begin: () => Cluster<T, C>,
  moments: number,
): readonly Cluster<T, C>[] =>
  begin().peers.flatMap((self) =>
    Array.from({ length: moments }, (_, count) => {
      const cluster = begin();
      deliverSome(cluster, count);
      cluster.restart(self);
      cluster.run(100_000);
      if (cluster.nodes.some(({ timers }) => timers.size > 0))
        throw new Error(
          `the nodes still wait, since node ${self} restarted after ${count} messages`,
        );
      return cluster;
    }),
  );
