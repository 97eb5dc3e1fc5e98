/** Computes a Raft leader's commit index from the replication progress of its followers. */
import type { Context, NodeId } from "../../language/protocol.ts";

interface Leader {
  readonly term: number;
  readonly log: readonly number[];
  readonly commit: number;
}

/**
 * Returns the leader's new commit index: the last entry of its term that a quorum stores.
 *
 * @param match the match index of each server, including the leader.
 */
export const committable = (
  { term, log, commit }: Leader,
  match: ReadonlyMap<NodeId, number>,
  { everyone, quorum }: Context,
): number => {
  const isHeld = (index: number): boolean => {
    const holders = everyone.filter((id) => (match.get(id) ?? 0) >= index);
    return quorum(holders, everyone);
  };
  const last = log.findLastIndex((entry, at) => entry === term && isHeld(at + 1));
  return Math.max(commit, last + 1);
};
