/** Raft cluster membership and membership changes (Raft thesis, chapter 4). */
import type { Membership } from "./values.ts";

/** The target of a membership change: the new voters and learners. */
export type Members = Omit<Membership, "outgoing">;

export const votersOf = ({ voters, outgoing }: Membership): readonly number[] => [
  ...new Set([...voters, ...outgoing]),
];

export const membersOf = (membership: Membership): readonly number[] => [
  ...new Set([...votersOf(membership), ...membership.learners]),
];

/**
 * Returns the next cluster configuration in a membership change. A change of one voter is applied
 * directly, since the majorities overlap. A larger change goes through joint consensus.
 */
export const nextMembership = ({ voters }: Membership, to: Members): Membership => {
  const isNew = (site: number): boolean => !voters.includes(site);
  const isGone = (site: number): boolean => !to.voters.includes(site);
  const differences = to.voters.filter(isNew).length + voters.filter(isGone).length;
  return { ...to, outgoing: differences > 1 ? voters : [] };
};

export const isJoint = ({ outgoing }: Membership): boolean => outgoing.length > 0;

/** Leaves joint consensus: returns the membership without the outgoing voters. */
export const leaveJoint = (joint: Membership): Membership => ({ ...joint, outgoing: [] });
