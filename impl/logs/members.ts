/** What the mappings of clusters with fixed members share. */
import type { LogMapping } from "../../models/language/protocol.ts";
import type { TraceLine } from "../trace.ts";

/** The options for a model whose parameter `servers` is the number of nodes. */
export const serversOf = (servers: number): Pick<LogMapping, "parameters" | "nodes"> => ({
  parameters: { servers },
  nodes: [...Array(servers).keys()],
});

/**
 * Whether a line restarts its node.
 * @throws Error if the trace lacks its beginning, or is of a cluster of another size
 */
export const restarts = ({ input }: TraceLine, before: unknown, nodes: number): boolean => {
  if (before === undefined && (input.kind !== "start" || input.stored !== undefined))
    throw new Error("a trace must begin with the node's first start");
  if (input.kind !== "start") return false;
  if (input.peers.length !== nodes)
    throw new Error(`the cluster has ${input.peers.length} nodes, not ${nodes}: omit --mapping`);
  return before !== undefined;
};
