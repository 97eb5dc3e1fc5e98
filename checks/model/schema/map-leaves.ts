/** Maps the leaves of one kind in values of a schema. Parts without them are shared, not copied. */
import { getOrCreate } from "../../base/collections.ts";
import { accepts } from "./explain.ts";
import { chooserOf } from "./members.ts";
import { isPlainObject, partsOf, type Shape } from "./shape.ts";

type Mapper<Leaf> = (value: unknown, map: (leaf: Leaf) => Leaf) => unknown;

export interface Leaves<Leaf> {
  /** Whether values of a schema can contain such leaves. */
  readonly occurIn: (shape: Shape) => boolean;
  /** The cached mapper for values of a schema. It does not validate them. */
  readonly mapperOf: (shape: Shape) => Mapper<Leaf>;
}

export const leavesOf = <Leaf>(
  isLeaf: (shape: Shape) => boolean,
  isValue: (value: unknown) => value is Leaf,
): Leaves<Leaf> => {
  const known = new WeakMap<Shape, Mapper<Leaf>>();
  const leaves: Leaves<Leaf> = {
    occurIn: (shape) => isLeaf(shape) || partsOf(shape).some(leaves.occurIn),
    mapperOf: (shape) =>
      getOrCreate(known, shape, () =>
        isLeaf(shape)
          ? (value, map) => (isValue(value) ? map(value) : value)
          : compiled(shape, leaves),
      ),
  };
  return leaves;
};

const compiled = <Leaf>(shape: Shape, { occurIn, mapperOf }: Leaves<Leaf>): Mapper<Leaf> => {
  if (!occurIn(shape)) return (value) => value;
  switch (shape.kind) {
    case "struct":
      return ofFields(
        shape.fields.flatMap(({ name, shape: of }) => (occurIn(of) ? [[name, mapperOf(of)]] : [])),
      );
    case "tuple": {
      const mappers = shape.items.map(mapperOf);
      return (value, map) =>
        Array.isArray(value) ? mappers.map((each, i) => each(value[i], map)) : value;
    }
    case "list": {
      const each = mapperOf(shape.item);
      return (value, map) =>
        Array.isArray(value) ? value.map((item: unknown) => each(item, map)) : value;
    }
    case "set": {
      const each = mapperOf(shape.item);
      return (value, map) =>
        value instanceof Set ? new Set(Array.from(value, (item) => each(item, map))) : value;
    }
    case "map":
      return ofEntries(mapperOf(shape.key), mapperOf(shape.value));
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

const ofFields =
  <Leaf>(fields: readonly (readonly [string, Mapper<Leaf>])[]): Mapper<Leaf> =>
  (value, map) => {
    if (!isPlainObject(value)) return value;
    const mapped = { ...value };
    for (const [name, each] of fields)
      if (value[name] !== undefined) mapped[name] = each(value[name], map);
    return mapped;
  };

const ofEntries =
  <Leaf>(key: Mapper<Leaf>, item: Mapper<Leaf>): Mapper<Leaf> =>
  (value, map) => {
    const entry = ([name, one]: readonly [unknown, unknown]): [unknown, unknown] => [
      key(name, map),
      item(one, map),
    ];
    if (value instanceof Map) return new Map(Array.from(value, entry));
    if (!isPlainObject(value)) return value;
    const entries = Object.entries(value).map(entry);
    return Object.fromEntries(entries.map(([name, one]) => [String(name), one]));
  };

const IDS: Leaves<string> = leavesOf(
  ({ kind }) => kind === "node",
  (value) => typeof value === "string",
);

/** The function that renames node ids in values of a schema. It does not validate them. */
export const renamerOf: Leaves<string>["mapperOf"] = IDS.mapperOf;

/** Whether values of a schema can contain node ids. */
export const holdsNode: Leaves<string>["occurIn"] = IDS.occurIn;
