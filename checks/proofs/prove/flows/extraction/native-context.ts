/** Builds the context with which JavaScript repeats an execution path of a rule. */
import type { Context, NodeId } from "../../../../../models/language/protocol.ts";
import type { Fields } from "../../../../base/values.ts";
import { giveUp } from "../../../../model/functions/syntax/unsupported.ts";
import type { NamedNode, Party } from "../automaton.ts";
import type { Cast } from "./cast.ts";

/** The thresholds that a path leaves open get multiples of this, so that a mix-up shows. */
export const UNREACHED = 10_000;

/** Returns the id that a named node has in a native call. */
export const nativeIdOf = ({ named }: Cast, name: NamedNode): NodeId =>
  named.get(name)!.id ?? (name as NodeId);

/** The interpreter refuses `context.quorum`, so a native call of it has left the interpreted path. */
const quorum = (): never => giveUp("it calls context.quorum");

/** @param idsOf lists the nodes of a party that has any number of them. */
export const nativeContextOf = (
  cast: Cast,
  idsOf: (party: Party) => readonly NodeId[],
  parameters: Fields,
): Context => {
  const { family, parties, named } = cast;
  const nodes = Object.fromEntries(
    Object.keys(family.model.vocabulary.roles).map((name) => [
      name,
      parties.filter(({ role }) => role.name === name).flatMap((party) => party.id ?? idsOf(party)),
    ]),
  );
  const self = nativeIdOf(cast, "self");
  const peers = nodes[named.get("self")!.role.name]!.filter((id) => id !== self);
  const everyone = Object.values(nodes).flat();
  return { self, peers, nodes, everyone, quorum, parameters };
};
