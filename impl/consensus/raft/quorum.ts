/** Raft quorums: simple majorities, and joint majorities during a membership change. */
import { reachedByMajority } from "../majority.ts";
import type { Membership } from "./values.ts";

type Voters = Pick<Membership, "voters" | "outgoing">;

/**
 * Returns the highest value, such as a log index, that a quorum has reached; in joint consensus,
 * both majorities.
 */
export const reachedByQuorum = (
  { voters, outgoing }: Voters,
  valueOf: (site: number) => number,
): number => {
  const reached = reachedByMajority(voters, valueOf) ?? 0;
  return outgoing.length === 0 ? reached : Math.min(reached, reachedByMajority(outgoing, valueOf)!);
};

export const isQuorum = (membership: Voters, has: (site: number) => boolean): boolean =>
  reachedByQuorum(membership, (site) => (has(site) ? 1 : 0)) === 1;
