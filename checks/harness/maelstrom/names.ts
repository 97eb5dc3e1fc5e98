/** The names of Maelstrom's workloads and topologies. Imports nothing, so that `--help` is fast. */

export const WORKLOAD_NAMES = [
  "echo",
  "unique-ids",
  "broadcast",
  "g-set",
  "g-counter",
  "pn-counter",
  "lin-kv",
  "txn-list-append",
  "txn-rw-register",
  "kafka",
] as const;
export type WorkloadName = (typeof WORKLOAD_NAMES)[number];

export const TOPOLOGY_NAMES = ["grid", "line", "total", "tree", "tree2", "tree3", "tree4"] as const;
export type TopologyName = (typeof TOPOLOGY_NAMES)[number];
