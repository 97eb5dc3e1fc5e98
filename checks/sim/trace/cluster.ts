/** Copies the current state of a consensus test, for its trace. */
import type { WorldCluster } from "../../results/world-report.ts";
import type { ConsensusState } from "../world/consensus-state.ts";

export const copyCluster = ({ nodes, log, missing }: ConsensusState): WorldCluster => ({
  nodes: nodes.map(({ name, machine, isByzantine, status, applied }) => ({
    name,
    isUp: machine.incarnation !== null,
    isByzantine,
    term: status.term?.toString() ?? null,
    isLeader: status.isLeader ?? null,
    leader: status.leader ?? null,
    ...(status.voters && { voters: [...status.voters] }),
    applied: [...applied],
  })),
  log: log.map(({ command, node }) => ({ command, node })),
  missing,
});
