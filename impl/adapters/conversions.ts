/** Two-way conversions between the values of a model and those of a core. */
import type { NodeId } from "../../models/language/protocol.ts";
import type { ModelNode } from "./model-node.ts";
import type { NodeEvent } from "./types.ts";

/** Values of the model. Only it knows their types, and codecs and schemas check the results. */
// oxlint-disable-next-line typescript/no-explicit-any
export type Fields = any;

/**
 * Converts a value in both directions between its form in the model and its form in the
 * implementation (the core), for `adapt`.
 * @category Conversions
 */
export interface Conversion<Model, Core, P = Fields> {
  /**
   * Converts a value of the model to the implementation's form.
   * @param parent the model's struct that has the value; for a message's fields, the event
   */
  toCore(value: Model, node: ModelNode<P>, parent?: Fields): Core;
  /** Converts a value of the implementation to the model's form. */
  toModel(value: Core, node: ModelNode<P>): Model;
  /** The name of the model's field, if it is not that of the core's. */
  readonly name?: string;
}

/**
 * Describes the fields in which a record of the implementation differs from the model's. Give a
 * `Conversion` for a field that both have. For a field that the model lacks, give a constant, a
 * function of the fields before it, or `undefined`. Patterns may be nested, and fields that are
 * left out are the same in both.
 * @category Conversions
 */
export type Pattern<Core, P = Fields> = {
  readonly [Name in keyof Core]?: Part<Core[Name], Core, P> | undefined;
};

type Part<Value, Whole, P> =
  | Value
  | Conversion<Fields, Value, P>
  | ((fields: Whole, node: ModelNode<P>, event: NodeEvent) => Value)
  | { readonly [Name in keyof Value]: Part<Value[Name], Whole, P> };

const same = <Value>(value: Value): Value => value;

/**
 * Matches a field of the implementation with the model's field `name`, and optionally converts its
 * value.
 *
 * @example
 * ```ts
 * import { digits, field, struct } from "strategos/adapter";
 *
 * // The model's { order: 1 } is the implementation's { id: "1" }.
 * const letter = struct<{ id: string }>({ id: field("order", digits) });
 * ```
 * @category Conversions
 */
export const field = <Core = Fields, P = Fields>(
  name: string,
  conversion: Conversion<Fields, Core, P> = { toCore: same, toModel: same },
): Conversion<Fields, Core, P> => ({ ...conversion, name });

/**
 * Converts between a node's id in the model and its number in the implementation. Null stays null.
 * @category Conversions
 */
export const nodeId: Conversion<NodeId, number> = {
  toCore: (id, { numberOf }) => id && numberOf(id),
  toModel: (number, { idOf }) => idOf(number)!,
};

/**
 * Converts between a number in the model and its decimal string in the implementation.
 * @category Conversions
 */
export const digits: Conversion<number, string> = { toCore: String, toModel: Number };

/**
 * Converts between the model's strings and the values that the implementation (the core) uses for
 * them.
 *
 * @param table the core's word for each of the model's
 * @example
 * ```ts
 * import { words } from "strategos/adapter";
 *
 * const vote = words({ yes: true, no: false });
 * ```
 * @category Conversions
 */
export const words = <const Core>(table: Record<string, Core>): Conversion<string, Core> => ({
  toCore: (word) => table[word]!,
  toModel: (word) => Object.keys(table).find((key) => table[key] === word)!,
});

/**
 * Converts between a list in the model and an array in the implementation, item by item.
 *
 * @example
 * ```ts
 * import { list, nodeId, struct } from "strategos/adapter";
 *
 * const relayed = struct<{ path: readonly number[] }>({ path: list(nodeId) });
 * ```
 * @category Conversions
 */
export const list = <Model, Core, P>(
  item: Conversion<Model, Core, P>,
): Conversion<readonly Model[], readonly Core[], P> => ({
  toCore: (items, node) => items.map((element) => item.toCore(element, node)),
  toModel: (items, node) => items.map((element) => item.toModel(element, node)),
});

/**
 * Converts between a set in the model and an array in the implementation, item by item.
 *
 * @param compare orders the array
 * @example
 * ```ts
 * import { nodeId, set } from "strategos/adapter";
 *
 * const voters = set(nodeId, (a, b) => a - b);
 * ```
 * @category Conversions
 */
export const set = <Model, Core, P>(
  item: Conversion<Model, Core, P>,
  compare = (_one: Core, _other: Core): number => 0,
): Conversion<ReadonlySet<Model>, readonly Core[], P> => ({
  toCore: (items, node) =>
    [...items].map((element) => item.toCore(element, node)).toSorted(compare),
  toModel: (items, node) => new Set(items.map((element) => item.toModel(element, node))),
});

/**
 * Converts between a map in the model and an array of records in the implementation, each of which
 * has its key in the field `key`.
 *
 * @example
 * ```ts
 * import { digits, map, struct } from "strategos/adapter";
 *
 * const accepted = map(
 *   "slot",
 *   struct<{ slot: number; value: string }>({ slot: undefined, value: digits }),
 * );
 * ```
 * @category Conversions
 */
export const map = <Core, P>(
  key: NoInfer<keyof Core>,
  item: Conversion<Fields, Core, P>,
): Conversion<ReadonlyMap<unknown, Fields>, readonly Core[], P> => ({
  toCore: (items, node) =>
    [...items].map(([at, one]) => ({ [key]: at, ...item.toCore(one, node) })),
  toModel: (items, node) =>
    new Map(items.map((element) => [element[key], item.toModel(element, node)])),
});

/**
 * Converts between a record in the model and one in the implementation, given a pattern of the
 * fields that differ. Null stays null.
 *
 * @example
 * ```ts
 * import { nodeId, struct } from "strategos/adapter";
 *
 * // `term` is the same in both, so the pattern leaves it out.
 * const vote = struct<{ term: number; leader: number }>({ leader: nodeId });
 * ```
 * @category Conversions
 */
export const struct = <Core = Fields, P = Fields>(
  pattern: NoInfer<Pattern<Core, P>>,
): Conversion<Fields, Core, P> => {
  const parts = Object.entries(pattern);
  const holes = parts.flatMap(([key, part]) => holesIn(part, [key]));
  const inCore = Object.keys(pattern);
  const inModel = holes.map(({ name }) => name);
  return {
    toCore: (model, node, event) => {
      if (model === null) return null;
      const core = without(model, inModel);
      const build = ([key, part]: [string, Fields]): [string, unknown] => {
        if (typeof part === "function") return [key, part(core, node, event)];
        if (!isNested(part)) return [key, part];
        if (!isConversion(part)) return [key, Object.fromEntries(Object.entries(part).map(build))];
        const value = model[part.name ?? key];
        return [key, value === undefined ? value : part.toCore(value, node, model)];
      };
      for (const entry of parts) {
        const [key, value] = build(entry);
        if (value !== undefined) core[key] = value;
      }
      return core;
    },
    toModel: (core: Fields, node) => {
      if (core === null) return null;
      const model = without(core, inCore);
      for (const { path, name, conversion } of holes) {
        const value = path.reduce((outer, key) => outer?.[key], core);
        if (value !== undefined) model[name] = conversion.toModel(value, node);
      }
      return model;
    },
  };
};

/** Converts a message. A conversion with a name stands for the only field of the model's. */
export const messageOf = (own: object, common?: object): Conversion<Fields, Fields> => {
  if (!isConversion(own)) return struct<object>({ ...common, ...own });
  const { name } = own;
  if (name === undefined) return own;
  return {
    toCore: (model, node) => own.toCore(model[name], node, model),
    toModel: (core, node) => ({ [name]: own.toModel(core, node) }),
  };
};

/** Where in a pattern the model's field `name` is. */
interface Hole {
  readonly path: readonly string[];
  readonly name: string;
  readonly conversion: Conversion<unknown, unknown>;
}

const holesIn = (part: unknown, path: readonly string[]): readonly Hole[] => {
  if (!isNested(part)) return [];
  if (isConversion(part)) return [{ path, name: part.name ?? path.at(-1)!, conversion: part }];
  return Object.entries(part).flatMap(([key, inner]) => holesIn(inner, [...path, key]));
};

const isConversion = (part: object): part is Conversion<Fields, Fields> => "toCore" in part;

const isNested = (part: unknown): part is object =>
  Object.prototype.toString.call(part) === "[object Object]";

const without = (whole: Fields, names: readonly string[]): Fields => {
  const rest: Fields = {};
  for (const name in whole) if (!names.includes(name)) rest[name] = whole[name];
  return rest;
};
