/**
 * Checks that rules are symmetric (equivariant) in the nodes of a role: swapping two nodes in a
 * rule's input must swap the same two nodes in its result.
 */
import { check } from "../../../checks/index.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import type { Instance, Node } from "../../../checks/model/instance.ts";
import { renamerOf } from "../../../checks/model/schema/map-leaves.ts";
import { toJson } from "../../../checks/model/schema/to-json.ts";
import { isChoice } from "../../../models/language/one-of.ts";
import type { Model, NodeId, Outcome } from "../../../models/language/protocol.ts";
import type { RuleCall } from "./rule-call.ts";

type Rename = (id: string) => string;

/** The adjacent transpositions of a role's nodes, which generate all their permutations. */
const transpositions = (instance: Instance, role: string): readonly Rename[] => {
  const ids = instance.setting.nodes[role]!;
  return ids.slice(1).map((second, at) => {
    const first = ids[at]!;
    const other = new Map<string, string>([
      [first, second],
      [second, first],
    ]);
    return (id) => other.get(id) ?? id;
  });
};

/** A rule's result as canonical text. The order of sends matters only per receiver, under FIFO. */
const textOf = (
  instance: Instance,
  outcome: Outcome<object> | null,
  rename: Rename,
  node: Node,
): string => {
  if (outcome === null) return "not enabled";
  if (isChoice(outcome)) {
    const texts = outcome.oneOf.map((option) => textOf(instance, option.outcome, rename, node));
    return texts.toSorted().join();
  }
  const { indexOf, nodes } = instance;
  const byReceiver: Record<string, string[]> = {};
  for (const { to, tag, payload } of outcome.sends)
    for (const id of to) {
      const receiver = nodes[indexOf.get(id)!]!;
      const { shape } = receiver.receives[receiver.tagNumber.get(tag)!]!;
      (byReceiver[rename(id)] ??= []).push(
        JSON.stringify([tag, toJson(renamerOf(shape)(payload, rename))]),
      );
    }
  const isQueued = nodes.some(({ receives }) => receives.some(({ network }) => network === "fifo"));
  if (!isQueued) for (const sent of Object.values(byReceiver)) sent.sort();
  const sends = Object.entries(byReceiver).toSorted(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify([toJson(renamerOf(node.shape)(outcome.state, rename)), sends]);
};

const same: Rename = (id) => id;

/** The distinct names of the rules that are not symmetric in the nodes of a role. */
export const asymmetricRules = (
  instance: Instance,
  calls: readonly RuleCall[],
  role: string,
): readonly string[] => {
  const found = new Set<string>();
  for (const rename of transpositions(instance, role)) {
    for (const call of calls) if (!isEquivariant(instance, call, rename)) found.add(call.name);
    for (const name of asymmetricStarts(instance, rename)) found.add(name);
  }
  return [...found];
};

/**
 * Whether joint (multi-node) steps depend on the node order of a role, as detected by a search that
 * assumes symmetry and has to fall back.
 */
export const usesOrderInSteps = async (model: Model, role: string): Promise<boolean> => {
  const { roles } = model.vocabulary;
  const { ordered: _, ...unordered } = roles[role]!;
  const [scenario] = Object.values(model.scenarios);
  const { fallbacks = [] } = await check(
    {
      ...model,
      vocabulary: { ...model.vocabulary, roles: { ...roles, [role]: unordered } },
      scenarios: { alike: { ...scenario!, symmetric: true } },
      bugs: {},
    },
    { scenario: "alike" },
  );
  return fallbacks.some(({ reason }) => reason.startsWith("joint."));
};

const isEquivariant = (instance: Instance, call: RuleCall, rename: Rename): boolean => {
  const { node, state, event, payload, rule } = call;
  const other = instance.nodes[instance.indexOf.get(rename(node.id))!]!;
  const { from, ...fields } = event as { from?: string };
  const renamedEvent = {
    ...(renamerOf(payload)(fields, rename) as object),
    ...(from !== undefined && { from: rename(from) as NodeId }),
  };
  const renamedState = renamerOf(node.shape)(state, rename) as object;
  const expected = textOf(instance, rule(state, event, node.context), rename, node);
  return (
    textOf(instance, rule(renamedState, renamedEvent, other.context), same, other) === expected
  );
};

const asymmetricStarts = (instance: Instance, rename: Rename): readonly string[] => {
  const starts = initialOutcomes(instance);
  return instance.nodes
    .filter((node) => {
      const other = instance.nodes[instance.indexOf.get(rename(node.id))!]!;
      const renamed = starts[node.index]!.map((start) => textOf(instance, start, rename, node));
      const theirs = starts[other.index]!.map((start) => textOf(instance, start, same, other));
      return renamed.toSorted().join() !== theirs.toSorted().join();
    })
    .map(({ role }) => `initial.${role}`);
};
