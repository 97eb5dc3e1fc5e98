/** The operations that Raft, Multi-Paxos and ZAB have in common. */
import type { ConsensusNode, Replica, ReplicaStatus } from "strategos/sim";
import type {
  LogCore,
  LogRequest,
  LogTypes,
  LogView,
  ReplicatedLog,
} from "../../../impl/consensus/replicated-log.ts";
import { chunksOf, idOf, runCore } from "./core.ts";

/** One entry fits in a message, and a follower that lags behind a snapshot needs all of it. */
export const TINY_LOG = {
  heartbeat: 50,
  electionTimeout: 150,
  batchLengthMax: 100,
  windowLengthMax: 400,
  tailLength: 0,
  tailLengthMax: 0,
};

export const statusOf = ({
  term,
  role,
  leader,
  votedFor = null,
}: LogView & { votedFor?: number | null }): ReplicaStatus => ({
  term,
  isLeader: role === "leader",
  leader: leader === null ? null : idOf(leader),
  votedFor: votedFor === null ? null : idOf(votedFor),
});

export function runLog<T extends LogTypes, C extends LogCore<T>>(
  node: ConsensusNode,
  protocol: ReplicatedLog<T, C>,
  spares?: readonly string[],
) {
  const { core, view, receive, request, appliedIndex } = runCore(node, protocol, spares);
  const perform = async (operation: LogRequest) => (await request(operation)).outcome === "done";

  const replica: Replica = {
    receive,
    propose: (command) => perform({ kind: "propose", command }),
    read: async () => ((await perform({ kind: "read" })) ? node.applied() : undefined),
    compact: () =>
      perform({ kind: "compact", index: appliedIndex(), chunks: chunksOf(node.snapshot()) }),
    status: () => statusOf(view()),
  };
  return { replica, core, view, perform };
}
