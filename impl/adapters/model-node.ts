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
  };
};
