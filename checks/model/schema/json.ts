/** Decodes the output of `toJson`, using the schema to restore sets and maps. */
import type { Json } from "../../results/report.ts";
import { accepts, assertMatches } from "./explain.ts";
import { chooserOf, type Class, classesOfValues } from "./members.ts";
import { isPlainObject, type Shape } from "./shape.ts";

/** @throws OutsideSchema */
export const fromJson = (shape: Shape, nodes: readonly string[], json: Json): unknown => {
  const value = revived(shape, json);
  assertMatches(shape, nodes, value);
  return value;
};

/** Restores sets and maps from JSON. Leaves malformed values for `assertMatches` to report. */
const revived = (shape: Shape | undefined, json: unknown): unknown => {
  switch (shape?.kind) {
    case undefined:
    case "literal":
    case "node":
    case "int":
    case "string":
      return json;
    case "struct": {
      const shapes = new Map(shape.fields.map((field) => [field.name, field.shape]));
      return revivedFields(json, (name) => shapes.get(name));
    }
    case "tuple":
      return Array.isArray(json) ? json.map((item, at) => revived(shape.items[at], item)) : json;
    case "list":
      return Array.isArray(json) ? json.map((item) => revived(shape.item, item)) : json;
    case "set":
      return Array.isArray(json) ? new Set(json.map((item) => revived(shape.item, item))) : json;
    case "map":
      return shape.record ? revivedFields(json, () => shape.value) : revivedMap(shape, json);
    case "union":
      return revived(memberOf(shape, json), json);
    case "refined":
      return revived(shape.of, json);
  }
};

/** The member of a union that a JSON value belongs to. */
export const memberOf = (
  { members }: Shape & { readonly kind: "union" },
  json: unknown,
): Shape | undefined => members[chooserOf(members, fits, classesOfJson)(json)];

const fits = (shape: Shape, json: unknown): boolean => accepts(shape, revived(shape, json));

/** Sets and maps are arrays in JSON. `shapeOf` rejects unions in which this would be ambiguous. */
const classesOfJson = (shape: Shape): readonly Class[] =>
  classesOfValues(shape).map((one) => (one === "set" || one === "map" ? "list" : one));

const revivedFields = (json: unknown, shapeOf: (name: string) => Shape | undefined): unknown => {
  if (!isPlainObject(json)) return json;
  const fields = Object.entries(json).map(([name, item]) => [name, revived(shapeOf(name), item)]);
  return Object.fromEntries(fields);
};

const revivedMap = (shape: Shape & { kind: "map" }, json: unknown): unknown => {
  if (!Array.isArray(json)) return json;
  const pairs = json.filter(
    (one): one is readonly unknown[] => Array.isArray(one) && one.length === 2,
  );
  const map = new Map(
    pairs.map(([key, item]) => [revived(shape.key, key), revived(shape.value, item)]),
  );
  return map.size === json.length ? map : json;
};
