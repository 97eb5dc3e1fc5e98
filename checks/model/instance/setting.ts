/**
 * Builds a model's `Setting` for given parameters: the nodes of each role and the quorum predicate.
 * Also determines which nodes start as crashed or partitioned.
 */
import type { Bug, Model, NodeId, Scenario, Setting } from "../../../models/language/protocol.ts";
import { range } from "../../base/collections.ts";
import { InvalidModel, WrongCall } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { modelWarning } from "../../results/warnings.ts";
import { callModel } from "../apply.ts";
import { twoWayCut, sideOf, type Cut } from "../faults/partitions.ts";
import { deepFreeze } from "../freeze.ts";
import { describeValue, print } from "../schema/print.ts";
import { nameCheckerIn } from "../validation/assertions.ts";
import { guardedContext, guardedNodes } from "../misspelt-reads.ts";
import { warn } from "../warnings.ts";

export const settingOf = (model: Model, parameters: object, bug: Bug | null): Setting => {
  const counts = callModel(() => model.population(parameters), { rule: "population" });
  const nodes = Object.fromEntries(
    Object.keys(model.vocabulary.roles).map((role) => [role, nodeIdsOf(role, counts?.[role])]),
  );
  for (const name of Object.keys(counts).filter((key) => !Object.hasOwn(nodes, key))) {
    const unknown = unknownName("role", name, Object.keys(nodes));
    warn(parameters, model.population, modelWarning("unknown-role", unknown));
  }

  const everyone = Object.values(nodes).flat();
  const duplicate = everyone.find((name, at) => everyone.indexOf(name) !== at);
  if (duplicate !== undefined)
    throw new InvalidModel(`two nodes are called ${duplicate}: rename one of the roles`, {
      rule: "population",
    });

  const setting: Setting = {
    nodes: guardedNodes(nodes, parameters),
    everyone,
    quorum: quorumOf(bug?.quorum ?? model.quorum, parameters),
    parameters,
  };
  return deepFreeze(guardedContext(setting));
};

const nodeIdsOf = (role: string, count: number | undefined): readonly NodeId[] => {
  if (count === undefined || !Number.isInteger(count) || count < 0)
    throw new InvalidModel(
      `expected a whole number of nodes, actual ${String(count)}`,
      {
        rule: "population",
        field: role,
      },
      { advice: { remedy: `let population return a count for each role, as in { ${role}: 1 }` } },
    );
  return range(count).map((index) => `${role}${count === 1 ? "" : index + 1}` as NodeId);
};

type QuorumPredicate = NonNullable<Model["quorum"]>;

const majority: QuorumPredicate = (members, allVoters) => 2 * members.size > allVoters.length;

/**
 * Wraps the model's quorum predicate, by default a majority. The wrapper accepts any iterable of
 * nodes, and ignores members that are not voters.
 */
const quorumOf =
  (isQuorum: QuorumPredicate = majority, parameters: unknown): Setting["quorum"] =>
  (members, allVoters) => {
    const electorate = nodesIn(allVoters);
    const voters = new Set(electorate);
    const votingMembers = nodesIn(members).filter((node) => voters.has(node));
    const result: unknown = isQuorum(new Set(votingMembers), electorate, parameters);
    if (typeof result === "boolean") return result;
    throw new WrongCall(`quorum: expected true or false, actual ${describeValue(result)}`);
  };

const nodesIn = (nodes: unknown): readonly NodeId[] => {
  const isCollection = typeof nodes === "object" && nodes !== null && Symbol.iterator in nodes;
  const list = isCollection ? [...(nodes as Iterable<unknown>)] : [];
  if (isCollection && list.every((node) => typeof node === "string")) return list as NodeId[];
  throw new WrongCall(`quorum: expected a set or a list of nodes, actual ${print(nodes)}`);
};

/**
 * The nodes that are down in the initial state.
 * @throws UsageError for an unknown node.
 */
export const initiallyDown = (scenario: Scenario, setting: Setting): ReadonlySet<string> => {
  const { down = [] } = scenario;
  for (const id of down)
    nameCheckerIn("down", overridesHint(scenario, setting))("node", id, setting.everyone);
  return new Set(down);
};

/**
 * The network partition in the initial state; empty if the scenario has none.
 * @throws UsageError for an unknown node, or if one side of the partition is empty.
 */
export const initialPartition = (scenario: Scenario, setting: Setting): Cut => {
  const { apart } = scenario;
  if (apart === undefined) return { side: [], links: [] };
  const { everyone } = setting;
  const side = sideOf("apart", apart, everyone, overridesHint(scenario, setting));
  return twoWayCut(side, everyone.length);
};

/**
 * Lists the parameters that override the scenario's, as a hint in unknown-node errors: `--nodes 2`
 * may have removed the node.
 */
const overridesHint = ({ parameters: declared }: Scenario, { parameters }: Setting): string => {
  const actual = new Map(Object.entries(parameters as object));
  return Object.entries(declared ?? {})
    .filter(([name, value]) => print(actual.get(name)) !== print(value))
    .map(([name, value]) => `; ${name} is ${print(actual.get(name))}, and not ${print(value)}`)
    .join("");
};
