/** Raft cluster membership and membership changes (Raft thesis, chapter 4). */
import type { Membership } from "./values.ts";

/** The target of a membership change: the new voters and learners. */
export type Members = Pick<Membership, "voters" | "learners">;

/** The most members of a cluster, and the most removed ones that it remembers. */
const MEMBERS_MAX = 64;

/** Whether there is a voter, no server is named twice, and there are at most `MEMBERS_MAX`. */
export const areValid = ({ voters, learners }: Members): boolean => {
  const sites = [...voters, ...learners];
  return voters.length > 0 && sites.length <= MEMBERS_MAX && new Set(sites).size === sites.length;
};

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
export const nextMembership = (from: Membership, to: Members): Membership => {
  const { voters } = from;
  const isNew = (site: number): boolean => !voters.includes(site);
  const isGone = (site: number): boolean => !to.voters.includes(site);
  const differences = to.voters.filter(isNew).length + voters.filter(isGone).length;
  return successorOf(from, to, differences > 1 ? voters : []);
};

export const isJoint = ({ outgoing }: Membership): boolean => outgoing.length > 0;

/** Leaves joint consensus: returns the membership without the outgoing voters. */
export const leaveJoint = (joint: Membership): Membership => successorOf(joint, joint, []);

const successorOf = (
  from: Membership,
  { voters, learners }: Members,
  outgoing: readonly number[],
): Membership => {
  const members = new Set([...voters, ...outgoing, ...learners]);
  const removed = [...from.removed, ...membersOf(from)].filter((site) => !members.has(site));
  return { voters, outgoing, learners, removed: removed.slice(-MEMBERS_MAX) };
};
