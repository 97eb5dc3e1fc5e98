/** Adapter helpers that map an implementation's site numbers to the model's node ids. */
import type { Context, NodeId, Send } from "../models/language/protocol.ts";
import type { Addressed, Output } from "./output.ts";

interface Sites {
  /** The model's node id for each site number. */
  readonly ids: readonly NodeId[];
  /** Returns the site number of a node id, or -1 for any other value. */
  readonly siteOf: (id: unknown) => number;
  readonly idsOf: (sites: readonly number[]) => readonly NodeId[];
}

/** Numbers the model's nodes from 0, in the given order of roles. */
export const sitesOf = ({ nodes }: Context, ...roles: readonly string[]): Sites => {
  const ids = roles.flatMap((role) => nodes[role] ?? []);
  return {
    ids,
    siteOf: (id) => ids.indexOf(id as NodeId),
    idsOf: (sites) => sites.map((site) => ids[site]!),
  };
};

/** Appends an output's records to the log, and returns its messages translated for the model. */
export const carryOut = <Message extends Addressed, Record>(
  { records, messages }: Output<Message, Record>,
  log: Record[],
  sendOf: (message: Message) => Send,
): readonly Send[] => {
  log.push(...records);
  return messages.map(sendOf);
};
