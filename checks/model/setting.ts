/** Builds the cluster for given parameters: the nodes of each role, and the quorum predicate. */
import type { Bug, Model, NodeId, Setting } from "../../models/language/protocol.ts";
import { InvalidModel } from "../base/errors.ts";
import { unknownName } from "../base/names.ts";
import { callModel } from "./apply.ts";
import { deepFreeze } from "./freeze.ts";
import { guardedContext, guardedNodes } from "./misspelt-reads.ts";
import { quorumOf } from "./quorum.ts";
import { warn } from "./warnings.ts";

export const settingOf = (model: Model, parameters: object, bug: Bug | null): Setting => {
  const counts = callModel(() => model.population(parameters), { rule: "population" });
  const nodes = Object.fromEntries(
    Object.keys(model.vocabulary.roles).map((role) => [role, namesOf(role, counts?.[role])]),
  );
  for (const name of Object.keys(counts).filter((one) => !Object.hasOwn(nodes, one))) {
    const unknown = unknownName("role", name, Object.keys(nodes));
    warn(parameters, model.population, `population: ${unknown}; it has no effect`);
  }
  const duplicate = firstDuplicate(Object.values(nodes).flat());
  if (duplicate !== null)
    throw new InvalidModel(`two nodes are called ${duplicate}: rename one of the roles`, {
      rule: "population",
    });
  const setting: Setting = {
    nodes: guardedNodes(nodes, parameters),
    everyone: Object.values(nodes).flat(),
    quorum: quorumOf(bug?.quorum ?? model.quorum, parameters),
    parameters,
  };
  return deepFreeze(guardedContext(setting));
};

const firstDuplicate = (names: readonly string[]): string | null =>
  names.find((name, at) => names.indexOf(name) !== at) ?? null;

const namesOf = (role: string, count: number | undefined): readonly NodeId[] => {
  if (count === undefined || !Number.isInteger(count) || count < 0)
    throw new InvalidModel(`expected a whole number of nodes, actual ${String(count)}`, {
      rule: "population",
      field: role,
    });
  const names = Array.from(
    { length: count },
    (_, index) => `${role}${count === 1 ? "" : index + 1}`,
  );
  return names as NodeId[];
};
