import type { Core, Types } from "../../impl/core.ts";
import type { Cluster } from "./cluster.ts";

/**
 * Delivers packets one at a time in random order, until none is in flight, and returns their number.
 * @param roll draws a whole number
 * @param order `fifo` keeps the order of each link
 * @param limit stops after this many packets
 */
export const deliverAtRandom = <T extends Types, C extends Core<T>>(
  cluster: Cluster<T, C>,
  roll: () => number,
  order: "any" | "fifo" = "any",
  limit = 100_000,
): number => {
  for (let count = 0; ; count++) {
    for (const node of cluster.nodes) node.endTurn();
    const { inFlight } = cluster;
    if (inFlight.length === 0 || count === limit) return count;
    const drawn = roll() % inFlight.length;
    const { from, to } = inFlight[drawn]!;
    const at =
      order === "any"
        ? drawn
        : inFlight.findIndex((message) => message.from === from && message.to === to);
    const [packet] = inFlight.splice(at, 1);
    if (cluster.passes(packet!)) cluster.deliver(packet!);
  }
};
