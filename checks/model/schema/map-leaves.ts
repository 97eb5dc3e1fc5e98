/**
 * Compiles a schema to a function that transforms all leaves of one kind within a value, such as
 * all node ids or all countdowns. Parts without such leaves are shared with the input, not copied.
 */
import { accepts } from "./explain.ts";
import { chooserOf } from "./members.ts";
import { isPlainObject, partsOf, type Shape } from "./shape.ts";

type Mapper<Leaf> = (value: unknown, map: (leaf: Leaf) => Leaf) => unknown;

export interface Leaves<Leaf> {
  /** Whether values of a schema can contain a leaf of the selected kind, such as a node id. */
  readonly occurIn: (shape: Shape) => boolean;
  /**
   * Returns a function `(value, map)` for values of the given schema. It replaces each leaf of the
   * chosen kind, such as each node id, with `map(leaf)`. The function is cached, and does not
   * validate the value.
   */
  readonly mapperOf: (shape: Shape) => Mapper<Leaf>;
}

export const leavesOf = <Leaf>(
  isLeaf: (shape: Shape) => boolean,
  isValue: (value: unknown) => value is Leaf,
): Leaves<Leaf> => {
  const cache = new WeakMap<Shape, Mapper<Leaf>>();
  const leaves: Leaves<Leaf> = {
    occurIn: (shape) => isLeaf(shape) || partsOf(shape).some(leaves.occurIn),
    mapperOf: (shape) =>
      cache.getOrInsertComputed(shape, () =>
        isLeaf(shape)
          ? (value, map) => (isValue(value) ? map(value) : value)
          : compileMapper(shape, leaves),
      ),
  };
  return leaves;
};

const compileMapper = <Leaf>(shape: Shape, { occurIn, mapperOf }: Leaves<Leaf>): Mapper<Leaf> => {
  if (!occurIn(shape)) return (value) => value;
  switch (shape.kind) {
    case "struct":
      return structMapperOf(
        shape.fields.flatMap(({ name, shape: inner }) =>
          occurIn(inner) ? [[name, mapperOf(inner)]] : [],
        ),
      );
    case "tuple": {
      const mappers = shape.items.map(mapperOf);
      return (value, map) =>
        Array.isArray(value) ? mappers.map((mapPart, i) => mapPart(value[i], map)) : value;
    }
    case "list": {
      const mapPart = mapperOf(shape.item);
      return (value, map) =>
        Array.isArray(value) ? value.map((item: unknown) => mapPart(item, map)) : value;
    }
    case "set": {
      const mapPart = mapperOf(shape.item);
      return (value, map) =>
        value instanceof Set ? new Set(Array.from(value, (item) => mapPart(item, map))) : value;
    }
    case "map":
      return dictionaryMapperOf(mapperOf(shape.key), mapperOf(shape.value));
    case "union": {
      const mappers = shape.members.map(mapperOf);
      const choose = chooserOf(shape.members, accepts);
      return (value, map) => mappers[choose(value)]?.(value, map) ?? value;
    }
    case "refined":
      return mapperOf(shape.of);
    case "node":
    case "literal":
    case "int":
    case "string":
      return (value) => value;
  }
};

const structMapperOf =
  <Leaf>(fields: readonly (readonly [string, Mapper<Leaf>])[]): Mapper<Leaf> =>
  (value, map) => {
    if (!isPlainObject(value)) return value;
    const mapped = { ...value };
    for (const [name, mapPart] of fields)
      if (value[name] !== undefined) mapped[name] = mapPart(value[name], map);
    return mapped;
  };

const dictionaryMapperOf =
  <Leaf>(key: Mapper<Leaf>, item: Mapper<Leaf>): Mapper<Leaf> =>
  (value, map) => {
    const entry = ([name, entryValue]: readonly [unknown, unknown]): [unknown, unknown] => [
      key(name, map),
      item(entryValue, map),
    ];
    if (value instanceof Map) return new Map(Array.from(value, entry));
    if (!isPlainObject(value)) return value;
    const entries = Object.entries(value).map(entry);
    return Object.fromEntries(entries.map(([name, entryValue]) => [String(name), entryValue]));
  };

const IDS: Leaves<string> = leavesOf(
  ({ kind }) => kind === "node",
  (value) => typeof value === "string",
);

/** Returns a function that renames the node ids in a value of a schema, without validating it. */
export const renamerOf: Leaves<string>["mapperOf"] = IDS.mapperOf;

/** Whether values of a schema can contain node ids. */
export const holdsNode: Leaves<string>["occurIn"] = IDS.occurIn;
