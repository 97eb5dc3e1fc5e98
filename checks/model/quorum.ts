/** The `quorum` function with which rules test whether a set of nodes is a quorum. */
import type { Model, NodeId, Setting } from "../../models/language/protocol.ts";
import { WrongCall } from "../base/errors.ts";
import { described, print } from "./schema/print.ts";

type Decides = NonNullable<Model["quorum"]>;

const majority: Decides = (members, of) => 2 * members.size > of.length;

/**
 * Wraps the model's quorum predicate, by default a majority. The wrapper accepts any iterable of
 * nodes, and ignores members that are not voters.
 */
export const quorumOf =
  (decides: Decides = majority, parameters: unknown): Setting["quorum"] =>
  (members, of) => {
    const electorate = nodesIn(of);
    const voters = new Set(electorate);
    const some = nodesIn(members).filter((node) => voters.has(node));
    const result: unknown = decides(new Set(some), electorate, parameters);
    if (typeof result === "boolean") return result;
    throw new WrongCall(`quorum: expected true or false, actual ${described(result)}`);
  };

const nodesIn = (nodes: unknown): readonly NodeId[] => {
  const isCollection = typeof nodes === "object" && nodes !== null && Symbol.iterator in nodes;
  const list = isCollection ? [...(nodes as Iterable<unknown>)] : [];
  if (isCollection && list.every((node) => typeof node === "string")) return list as NodeId[];
  throw new WrongCall(`quorum: expected a set or a list of nodes, actual ${print(nodes)}`);
};
