/** What to do about a node that cannot start. */
import { commandLine } from "../../base/text.ts";
import { nameOf } from "./folders.ts";
import type { Service } from "./service.ts";

/** Whether a node's message says that its files are lost, and not that a port or disk is at fault. */
export const isLoss = (message: string): boolean =>
  /is (?:damaged|missing|not a data folder|not a private key)|was created for|does not match the publicKey/.test(
    message,
  );

export const NEVER_RESTORE =
  "Never give it a new folder or an older copy: it would have forgotten its votes";

/** Whether the cluster can change its members through `PUT /members`, and shows them. */
export const canReplace = ({ changesMembers, log }: Service): boolean =>
  changesMembers &&
  log !== undefined &&
  "voters" in log.start({ self: 0, peers: [0], incarnation: 1, records: [] }).core.view();

export const replaceCommand = (argument: string, root: string, node: number): string =>
  commandLine("cluster", argument, "--data", root, "--replace", nameOf(node));

/** How many of these members must be up for the service to answer. */
export const neededOf = ({ name, kind, log }: Service, members: number): number => {
  if (log !== undefined) return Math.floor(members / 2) + 1;
  return name === "pbft" && kind === "store" ? members - Math.floor((members - 1) / 3) : members;
};
