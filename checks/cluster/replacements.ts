/**
 * `cluster --replace`: puts a new node in the place of one whose files are lost. A node that has
 * forgotten its votes must never vote again, so its successor has a new number and a new key (Raft
 * thesis, 3.8).
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { ClusterConfig } from "../../impl/runtime.ts";
import { Schema as S } from "../../models/language/schema.ts";
import { decodeJsonFile, readJson } from "../io/files/json-file.ts";
import { abortableSleep } from "../harness/processes/sleep.ts";
import { writeJson } from "./folders.ts";
import { leaderOf, type MembersView, requestNode, fetchStatuses } from "./http-client.ts";
import type { Service } from "./service.ts";

const Replacement = S.Struct({
  node: S.Int,
  by: S.Int,
  /**
   * How far the replacement has got. `planned`: the new node's number is reserved. `begun`: the
   * cluster has served without the old node, which must never start again. `done`: the membership
   * change is committed.
   */
  stage: S.Literal("planned", "begun", "done"),
});
export type Replacement = typeof Replacement.Type;

/**
 * The schema of `replaced.json`, which lets an interrupted node replacement resume at the next
 * start.
 */
const Replacements = S.Struct({ version: S.Literal(1), replacements: S.Array(Replacement) });

const fileIn = (root: string): string => join(root, "replaced.json");

/**
 * Reads the node replacements recorded in a cluster's folder.
 * @throws UsageError if the file is invalid
 */
export const readReplacements = (root: string): readonly Replacement[] =>
  existsSync(fileIn(root)) ? decodeJsonFile(Replacements, readJson(fileIn(root))).replacements : [];

export const saveReplacement = (root: string, replacement: Replacement): Promise<void> => {
  const others = readReplacements(root).filter(({ node }) => node !== replacement.node);
  return writeJson(fileIn(root), { version: 1, replacements: [...others, replacement] });
};

const POLL_MS = 100;
const REQUEST_MS = 10_000;

/**
 * Replaces one member of a running Raft cluster by another. Each step is derived from the leader's
 * current membership, so this can resume after any interruption. Resolves to true once a membership
 * without the old node is committed, or to false if `signal` aborts first.
 */
export const replaceMember = async (
  config: ClusterConfig,
  replacement: Replacement,
  signal: AbortSignal,
): Promise<boolean> => {
  for (; !signal.aborted; await abortableSleep(POLL_MS, signal)) {
    const statuses = await fetchStatuses(config);
    const leader = leaderOf(statuses)?.node;
    const next = leader === undefined ? null : nextMembers(statuses[leader]!.view, replacement);
    if (next === null) continue;

    const requestSignal = AbortSignal.any([signal, AbortSignal.timeout(REQUEST_MS)]);
    const response = await requestNode(config, leader!, "/members", requestSignal, next);
    if (response?.status === 200 && ![...next.voters, ...next.learners].includes(replacement.node))
      return true;
  }
  return false;
};

/**
 * The next membership to propose in order to replace `node` with `by`. Returns null while a change
 * is in progress or the new node is catching up. If the leader already shows the final membership,
 * it is proposed again to confirm that it is committed.
 */
const nextMembers = (view: MembersView, { node, by }: Replacement) => {
  const { voters = [], outgoing = [], learners = [], match = {}, commit = 0 } = view;
  if (outgoing.length > 0) return null;

  const swapped = (members: readonly number[]) => [
    ...new Set(members.map((member) => (member === node ? by : member))),
  ];
  if (!voters.includes(node))
    return { voters, learners: swapped(learners).filter((member) => !voters.includes(member)) };

  // The new node first copies the log as a non-voting learner. As a voter without the log, it could
  // delay commits (Raft thesis, 4.2.1).
  if (![...voters, ...learners].includes(by)) return { voters, learners: [...learners, by] };
  if (learners.includes(by) && (match[by] ?? 0) < commit - MAX_LEARNER_LAG) return null;
  if (match[by] === 0) return null;
  return { voters: swapped(voters), learners: learners.filter((member) => member !== by) };
};

/**
 * A learner is promoted once it is within this many entries of the commit index. It may never catch
 * up fully while clients keep writing.
 */
const MAX_LEARNER_LAG = 100;

export const NEVER_RESTORE =
  "Never give it a new folder or an older copy: it would have forgotten its votes";

/**
 * Whether a service supports `--replace`: it accepts `PUT /members`, and its status lists the
 * voters.
 */
export const canReplace = ({ changesMembers, log }: Service): boolean =>
  changesMembers &&
  log !== undefined &&
  "voters" in log.start({ self: 0, peers: [0], incarnation: 1, records: [] }).core.view();
