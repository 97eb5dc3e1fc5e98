/** What a test under faults changes in a node's process: its disk, and the way to its peers. */
import { createInterface } from "node:readline";
import { LOOPBACK } from "../../../../impl/runtime/config.ts";
import { Random } from "../../../base/random.ts";
import type { ServeOptions } from "../serve-node.ts";
import { VolatileDisk } from "./volatile-disk.ts";

/** A line on the node's standard input. `losePower` is the seed that chooses what survives. */
export type DiskOrder = { readonly syncDelay: number } | { readonly losePower: number };

/** Many for each snapshot, whose sync of the folder would hide that a new segment lacks one. */
const SEGMENT_BYTES = 2 ** 10;

export const nodeHooks = (proxyPorts: readonly number[]): ServeOptions["chaos"] => {
  const disk = new VolatileDisk();
  createInterface({ input: process.stdin }).on("line", (line) => {
    const order = JSON.parse(line) as DiskOrder;
    if ("syncDelay" in order) return void (disk.syncDelay = order.syncDelay);
    disk.losePower(new Random(order.losePower));
    process.kill(process.pid, "SIGKILL");
  });
  return {
    disk,
    segmentBytes: SEGMENT_BYTES,
    dial: (peer) => ({ host: LOOPBACK, port: proxyPorts[peer]! }),
  };
};
