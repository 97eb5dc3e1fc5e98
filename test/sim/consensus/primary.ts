/**
 * The simplest correct replicated log: n1 stores it, and keeps sending it to the other nodes. No node
 * can replace n1, so its `tolerance` is 0.
 */
import {
  consensus,
  type ConsensusNode,
  type ConsensusOptions,
  type Replica,
  simulate,
  type WorldOptions,
} from "../../../checks/sim.ts";

export const primary = (node: ConsensusNode) => {
  const isLeader = node.id === "n1";
  const learn = (log: string[]) => log.slice(node.applied().length).forEach(node.apply);
  const publish = () => node.peers.forEach((peer) => node.send(peer, node.applied()));
  learn(node.storage.get("log") ?? []);
  if (isLeader) setInterval(publish, 100);

  return {
    receive: (_from: string, log: string[]) => learn(log),
    status: () => ({ term: 1, isLeader }),
    read: () => (isLeader ? node.applied() : undefined),
    propose: async (command: string) => {
      if (!isLeader) throw new Error("not the leader");
      node.storage.set("log", [...node.applied(), command]);
      node.apply(command);
      return true;
    },
  };
};

export type Change = (node: ConsensusNode, base: ReturnType<typeof primary>) => Replica;

/** Searches `primary`, with the operations that `change` returns in the place of its own. */
export const searchPrimary = (
  change: Change = () => ({}),
  options: Partial<ConsensusOptions> = {},
  search: WorldOptions = { runs: 60 },
) => {
  const start = (node: ConsensusNode) => {
    const base = primary(node);
    return { ...base, ...change(node, base) };
  };
  const times = { electionTimeout: 100, duration: 1000, settle: 3000 };
  return simulate(consensus({ ...times, tolerance: 0, start, ...options }), search);
};
