/** Numbers the nodes of a model, since a core knows its peers by number. */
import type { Context, NodeId } from "../../models/language/protocol.ts";

/** A node as the model describes it. `P` is the type of the model's parameters. */
export interface ModelNode<P = unknown> {
  readonly parameters: P;
  /** The node's initial state in the model. */
  readonly initial: Readonly<Record<string, unknown>>;
  readonly self: number;
  /** The model's id of each node, by number. */
  readonly ids: readonly NodeId[];
  /** The numbers of a role's nodes. */
  readonly numbersIn: (role: string) => readonly number[];
  /** Returns -1 for anything but a node id. */
  readonly numberOf: (id: unknown) => number;
  readonly numbersOf: (ids: Iterable<unknown>) => readonly number[];
  readonly idOf: (number: number | null) => NodeId | null;
  readonly idsOf: (numbers: Iterable<number>) => readonly NodeId[];
  readonly setOf: (numbers: Iterable<number>) => ReadonlySet<NodeId>;
  /** Keys a map by ids instead of numbers. */
  readonly mapOf: <Value>(
    entries: Iterable<readonly [number, Value]>,
    valueOf?: (value: Value) => unknown,
  ) => ReadonlyMap<NodeId, unknown>;
  /** Lists the votes of a poll, which is keyed by number, each with the voter's id as `by`. */
  readonly votesIn: <Vote>(
    poll: Iterable<readonly [number, Vote]>,
    fieldsOf: (vote: Vote) => object,
  ) => readonly object[];
}

/** Numbers the nodes from 0, in the given order of roles. */
export const modelNodeOf = <P>(
  { nodes, parameters, self }: Context<string, P>,
  initial: object,
  roles: readonly string[],
): ModelNode<P> => {
  const ids = roles.flatMap((role) => nodes[role] ?? []);
  const numberOf = (id: unknown) => ids.indexOf(id as NodeId);
  const numbersOf = (some: Iterable<unknown>) => [...some].map(numberOf);
  const idsOf = (numbers: Iterable<number>) => [...numbers].map((number) => ids[number]!);
  return {
    parameters,
    initial: initial as ModelNode["initial"],
    self: numberOf(self),
    ids,
    numbersIn: (role) => numbersOf(nodes[role] ?? []),
    numberOf,
    numbersOf,
    idOf: (number) => (number === null ? null : ids[number]!),
    idsOf,
    setOf: (numbers) => new Set(idsOf(numbers)),
    mapOf: (entries, valueOf = (value) => value) =>
      new Map([...entries].map(([number, value]) => [ids[number]!, valueOf(value)])),
    votesIn: (poll, fieldsOf) =>
      [...poll].map(([by, vote]) => ({ by: ids[by], ...fieldsOf(vote) })),
  };
};

/** Memoises a value that is slow to make, such as keys, for all nodes of one check. */
export const shared = <P, Value>(make: (node: ModelNode<P>) => Value): typeof make => {
  const known = new WeakMap<object, Value>();
  return (node) => memoised(known, node.parameters as object, () => make(node));
};

export const memoised = <Key, Value>(
  known: { get(key: Key): Value | undefined; set(key: Key, value: Value): unknown },
  key: Key,
  make: () => Value,
): Value => {
  let value = known.get(key);
  if (value === undefined) known.set(key, (value = make()));
  return value;
};
