/**
 * Helpers for conformance adapters: map an implementation's node numbers to the model's node ids.
 */
import type { Context, NodeId, Send } from "../models/language/protocol.ts";
import type { Addressed, Step } from "./step.ts";

interface Sites {
  /** The model's node id for each node number of the implementation. */
  readonly ids: readonly NodeId[];
  /** Returns the implementation's number for a model node id, or -1 for any other value. */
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

/** Logs the disk writes of an implementation's step, and translates its messages for the model. */
export const carryOut = <Message extends Addressed, Record>(
  { records, messages }: Step<Message, Record>,
  log: Record[],
  sendOf: (message: Message) => Send,
): readonly Send[] => {
  log.push(...records);
  return messages.map(sendOf);
};
