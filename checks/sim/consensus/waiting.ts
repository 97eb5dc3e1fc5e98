/** Says what each node of a stalled cluster waits for, as far as its status and its messages show. */
import { listed, nonEmptyTexts, truncated } from "../../base/text.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import { isLeading } from "./leaders.ts";
import type { MemberChanges } from "./membership.ts";

/** A message or a new term is recent for this many election timeouts. */
const RECENT_TIMEOUTS = 5;
const MAX_ERROR = 100;

/** Returns a clause for each node that is or may be a member. */
export const waitingTexts = (
  nodes: readonly ObservedNode[],
  members: MemberChanges,
  now: number,
  electionTimeout: number,
): readonly string[] => {
  const isRecent = (time: number): boolean => time > now - RECENT_TIMEOUTS * electionTimeout;
  const usesTransport = nodes.some(({ hasSent }) => hasSent);
  const hasLeader = nodes.some((node) => isLeading(node) && node.outage === null);

  const membershipOf = ({ id, status: { voters } }: ObservedNode): string | false => {
    if (voters !== undefined) return !voters.includes(id) && "is no member";
    if (members.isRemoved(id) || !members.mayVote(id)) return "is no member";
    return members.wasDismissed(id) && "was asked to leave";
  };

  const roleOf = (node: ObservedNode): string | false => {
    const { term, leader, isLeader } = node.status;
    if (isLeading(node)) {
      const membership = membershipOf(node);
      return `leads${term === undefined ? "" : ` term ${term}`}${membership ? `, but ${membership}` : ""}`;
    }
    if (node.status.voters?.includes(node.id) === false && !isRecent(node.termChangedAt))
      return "is no voter";
    if (isRecent(node.termChangedAt)) return `keeps entering new terms (now ${term})`;
    if (typeof leader === "string") return `follows ${leader}`;
    return isLeader === false && (!hasLeader || leader === null) && "waits for a leader";
  };

  const refusalOf = (node: ObservedNode): string | false => {
    const { refusal } = node;
    if (refusal === null || !isLeading(node) || !isRecent(refusal.at)) return false;
    return `refuses \`${refusal.operation}\` with ${truncated(String(refusal.error), MAX_ERROR)}`;
  };

  const sourcesOf = ({ name, heardAt }: ObservedNode): string | false => {
    const heard = [...heardAt].filter(([from, at]) => from !== name && isRecent(at));
    const senders = heard.map(([from]) => from).toSorted();
    return usesTransport && `hears from ${senders.length === 0 ? "nobody" : listed(senders)}`;
  };

  return nodes
    .filter(
      (node) => isLeading(node) || members.mayVote(node.id) || members.isCertainMember(node.id),
    )
    .flatMap((node) => {
      if (node.phase === "exited") return [];
      if (node.machine.incarnation === null) return `${node.name} is down`;
      if (node.outage === "partition") return `${node.name} is cut off`;

      const parts = nonEmptyTexts([roleOf(node), refusalOf(node), sourcesOf(node)]);
      return parts.length === 0 ? [] : `${node.name} ${parts.join(", and ")}`;
    });
};
