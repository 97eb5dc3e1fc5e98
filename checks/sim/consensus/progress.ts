/** The liveness of the contract: what the nodes must achieve once the faults are over. */
import { counted, listed } from "../../base/text.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { AgreedLog } from "./agreed-log.ts";
import { isLeading } from "./leaders.ts";

const namesOf = (nodes: readonly ObservedNode[]): string => listed(nodes.map(({ name }) => name));

/**
 * Says why a log has not recovered yet; null if it has.
 * @param required the nodes that must apply a command that was proposed after the faults.
 */
export const logStall = (log: AgreedLog, required: readonly ObservedNode[]): string | null => {
  if (log.recoveryIndex === Infinity) return "no new command is committed";

  const lagging = required.find(({ applied }) => applied.length < log.recoveryIndex);
  if (lagging === undefined) return null;
  return `${lagging.name} has applied only ${lagging.applied.length} of ${counted(log.entries.length, "command")}`;
};

/**
 * Says why an election has not settled yet; null if it has.
 * @param required the nodes that must follow the leader, if they report whom they follow.
 * @param isStable whether the latest election is long enough ago.
 */
export const electionStall = (
  nodes: readonly ObservedNode[],
  required: readonly ObservedNode[],
  isStable: boolean,
): string | null => {
  const claimants = nodes.filter(isLeading);
  const correct = claimants.filter(({ isByzantine }) => !isByzantine);
  const elected = correct[0] ?? claimants[0];
  if (elected === undefined) return "no node leads";
  if (correct.length > 1) return `${namesOf(correct)} lead at the same time`;

  const stray = required.find(
    ({ id, status: { leader } }) =>
      id !== elected.id && leader !== undefined && leader !== elected.id,
  );
  if (stray !== undefined)
    return `${elected.name} leads, but ${stray.name} follows ${stray.status.leader ?? "nobody"}`;
  return isStable ? null : "elections go on";
};
