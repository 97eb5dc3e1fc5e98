/**
 * Computes which messages of a random model can safely be pruned as `obsolete`, as a greatest
 * fixpoint: all pairs of node state and message where the handler is disabled in that state and all
 * later ones.
 */
import type { Context, Model } from "../../models/language/protocol.ts";
import { SCENARIO } from "./names.ts";
import { arenaOf, type Arena } from "./semantics/arena.ts";
import { isTraitor } from "./semantics/traitors.ts";
import { keyOfWorld, systemOf, type World } from "./semantics.ts";
import { keyOf } from "./values.ts";

/** One node's reachable local states, received messages and local transitions. */
interface NodeGraph {
  readonly states: Map<string, object>;
  /** The messages that the node can receive, keyed by type and payload. */
  readonly messages: Map<string, { readonly tag: string; readonly event: object }>;
  /** Maps the key of each local state to the keys of its successors. */
  readonly next: Map<string, Set<string>>;
}

/** Makes a model prune every message that can never be handled; null if over `most` states. */
export const withObsolete = (model: Model, most: number): Model | null => {
  const scenario = model.scenarios[SCENARIO]!;
  const { nodes } = arenaOf(model, scenario, []);
  const graphs = nodeGraphsOf(model, nodes, most);
  if (graphs === null) return null;
  const gone = graphs.map((graph, at) => {
    const { role, context } = nodes[at]!;
    return obsoletePairs(graph, (state, tag, event) => {
      return model.rules[role]![tag]!(state, event, context) === null;
    });
  });
  const indexOf = new Map(nodes.map(({ self }, at) => [self, at]));
  const predicateOf =
    (tag: string) =>
    (state: object, event: object, { self }: Context) =>
      gone[indexOf.get(self)!]!.has(pairOf(keyOf(state), `${tag} ${keyOf(event)}`));
  const obsolete = Object.entries(model.vocabulary.roles).map(([role, { receives = {} }]) => [
    role,
    Object.fromEntries(Object.keys(receives).map((tag) => [tag, predicateOf(tag)])),
  ]);
  return { ...model, obsolete: Object.fromEntries(obsolete) };
};

const pairOf = (state: string, message: string): string => `${state}\n${message}`;

const nodeGraphsOf = (
  model: Model,
  nodes: Arena["nodes"],
  most: number,
): readonly NodeGraph[] | null => {
  const graphs = nodes.map((): NodeGraph => ({
    states: new Map(),
    messages: new Map(),
    next: new Map(),
  }));
  const system = systemOf(model, model.scenarios[SCENARIO]!, Object.values(model.properties));
  const found = new Set<string>();
  const queue: World[] = [...system.initial];
  for (const world of queue) {
    const key = keyOfWorld(world);
    if (found.has(key)) continue;
    if (found.add(key).size > most) return null;
    const following = system.actions(world).map(({ next }) => next);
    queue.push(...following);
    for (const [at, { states, messages, next }] of graphs.entries()) {
      const { self, forgeable } = nodes[at]!;
      if (isTraitor(world, self)) continue;
      const { state, inbox } = world.cells[at]!;
      const before = keyOf(state);
      states.set(before, state);
      const said = world.traitors.flatMap((from) => forgeable.map((it) => ({ ...it, from })));
      for (const { tag, from, payload } of [...inbox, ...said]) {
        const event = { from, ...payload };
        messages.set(`${tag} ${keyOf(event)}`, { tag, event });
      }
      const after = next.get(before) ?? new Set();
      next.set(before, after);
      for (const { cells } of following) after.add(keyOf(cells[at]!.state));
    }
  }
  return graphs;
};

const obsoletePairs = (
  { states, messages, next }: NodeGraph,
  isDeclined: (state: object, tag: string, event: object) => boolean,
): ReadonlySet<string> => {
  const pairs = new Set<string>();
  for (const [before, state] of states)
    for (const [message, { tag, event }] of messages)
      if (isDeclined(state, tag, event)) pairs.add(pairOf(before, message));
  let size: number;
  do {
    size = pairs.size;
    for (const before of states.keys())
      for (const message of messages.keys())
        if ([...next.get(before)!].some((after) => !pairs.has(pairOf(after, message))))
          pairs.delete(pairOf(before, message));
  } while (pairs.size < size);
  return pairs;
};
