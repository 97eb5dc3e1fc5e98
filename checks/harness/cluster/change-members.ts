/** Has a running Raft cluster put one node in the place of another. */
import type { ClusterConfig } from "../../../impl/runtime.ts";
import { sleep } from "../run/sleep.ts";
import { urlOf } from "./addresses.ts";
import { requestJson } from "./http-client.ts";
import type { Replacement } from "./replacements.ts";
import { leaderOf, type MembersView, statusesOf } from "./statuses.ts";

const [POLL_MS, REQUEST_MS] = [100, 10_000];

/**
 * Each step follows from the leader's present members, so it may begin after any interruption.
 * Resolves to true once members without the old node are committed; to false after the signal.
 */
export const replaceMember = async (
  config: ClusterConfig,
  replacement: Replacement,
  signal: AbortSignal,
): Promise<boolean> => {
  for (; !signal.aborted; await sleep(POLL_MS, signal)) {
    const statuses = await statusesOf(config);
    const leader = leaderOf(statuses)?.node;
    const next = leader === undefined ? null : nextMembers(statuses[leader]!.view, replacement);
    if (next === null) continue;
    const url = `${urlOf(config.nodes[leader!]!)}/members`;
    const patience = AbortSignal.any([signal, AbortSignal.timeout(REQUEST_MS)]);
    const response = await requestJson("PUT", url, patience, JSON.stringify(next)).catch(
      () => null,
    );
    if (response?.status === 200 && ![...next.voters, ...next.learners].includes(replacement.node))
      return true;
  }
  return false;
};

/** Null while it has to wait. The same members are proposed again to learn that they are committed. */
const nextMembers = (view: MembersView, { node, by }: Replacement) => {
  const { voters = [], outgoing = [], learners = [], match = {}, commit = 0 } = view;
  if (outgoing.length > 0) return null;
  const swapped = (members: readonly number[]) => [
    ...new Set(members.map((one) => (one === node ? by : one))),
  ];
  if (!voters.includes(node))
    return { voters, learners: swapped(learners).filter((one) => !voters.includes(one)) };
  // A voter that lacks the log would stall commits, so it first catches up (Raft thesis, 4.2.1).
  if (![...voters, ...learners].includes(by)) return { voters, learners: [...learners, by] };
  if (learners.includes(by) && (match[by] ?? 0) < commit - LAG) return null;
  if (match[by] === 0) return null;
  return { voters: swapped(voters), learners: learners.filter((one) => one !== by) };
};

/** The entries by which a learner may trail, since clients may write all the time. */
const LAG = 100;
