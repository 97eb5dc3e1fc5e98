/**
 * The fields of a role over which a state diagram can be drawn, and the words for their values.
 * Values that differ only in a detail get the same words: every client is "some client", and a set
 * is "empty" or "not empty".
 */
import type { Instance } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import { isPlainObject, partsOf, type Shape, structFields } from "../../model/schema/shape.ts";
import { toJson } from "../../model/schema/to-json.ts";
import { isHiddenField } from "../../results/hidden-fields.ts";

export interface DrawableField {
  /** The path to the field, such as `phase` or `job.status`. `each` stands for any entry. */
  readonly name: string;
  /** The map or list whose entries have this field; null if the node has it once. */
  readonly collection: string | null;
  /** Whether the schema lists the field's values, and they are not just `true` and `false`. */
  readonly isEnumeration: boolean;
  /** Returns the field's value in each entry of the collection, by key; else under the key "". */
  readonly read: (state: object) => ReadonlyMap<string, string>;
}

/** The value of a field that a state does not have, and of an entry that a collection lacks. */
export const NO_VALUE = "(none)";

/** A position inside a state, with all schemas that a value there may have. */
interface Position {
  readonly path: readonly string[];
  readonly shapes: readonly Shape[];
  readonly collection: string | null;
  readonly valuesIn: (state: object) => readonly (readonly [key: string, value: unknown])[];
}

/** Lists the fields of a state's schema, nested fields included, in the order of declaration. */
export const drawableFields = ({ nodes }: Instance, state: Shape): readonly DrawableField[] => {
  const roles = new Map(nodes.map(({ id, role }) => [id as string, role]));
  const root: Position = {
    path: [],
    shapes: variantsOf(state),
    collection: null,
    valuesIn: (whole) => [["", whole]],
  };

  return positionsBelow(root).map(({ path, shapes, collection, valuesIn }) => ({
    name: path.join("."),
    collection,
    isEnumeration: shapes.every(({ kind }) => kind === "literal") && shapes.some(hasWords),
    read: (whole) =>
      new Map(valuesIn(whole).map(([key, value]) => [key, wordsFor(value, shapes, roles)])),
  }));
};

const hasWords = (shape: Shape): boolean =>
  shape.kind === "literal" && shape.values.some((value) => typeof value === "string");

const variantsOf = (shape: Shape): readonly Shape[] =>
  shape.kind === "union" || shape.kind === "refined" ? partsOf(shape).flatMap(variantsOf) : [shape];

const positionsBelow = (parent: Position): readonly Position[] =>
  [...fieldsAt(parent), ...entriesAt(parent)].flatMap((child) => [child, ...positionsBelow(child)]);

const fieldsAt = ({ path, shapes, collection, valuesIn }: Position): readonly Position[] => {
  const fields = shapes.flatMap(structFields).filter(({ name }) => !isHiddenField(name));
  return [...Map.groupBy(fields, ({ name }) => name)].map(([name, declared]) => ({
    path: [...path, name],
    shapes: declared.flatMap(({ shape }) => variantsOf(shape)),
    collection,
    valuesIn: (state) =>
      valuesIn(state).map(([key, value]) => [key, isPlainObject(value) ? value[name] : undefined]),
  }));
};

/** The position of the entries of a map, list or tuple. Collections in entries are not opened. */
const entriesAt = ({ path, shapes, collection, valuesIn }: Position): readonly Position[] => {
  const entryShapes = shapes.flatMap((shape) => {
    if (shape.kind === "map") return [shape.value];
    return shape.kind === "list" || shape.kind === "tuple" ? partsOf(shape) : [];
  });
  if (collection !== null || entryShapes.length === 0) return [];

  const entries: Position = {
    path: [...path, "each"],
    shapes: entryShapes.flatMap(variantsOf),
    collection: path.join("."),
    valuesIn: (state) => valuesIn(state).flatMap(([, value]) => entriesOf(value)),
  };
  return [entries];
};

const entriesOf = (value: unknown): readonly (readonly [string, unknown])[] => {
  if (value instanceof Map) return [...value].map(([key, entry]) => [print(toJson(key)), entry]);
  return typeof value === "object" && value !== null ? Object.entries(value) : [];
};

const wordsFor = (
  value: unknown,
  shapes: readonly Shape[],
  roles: ReadonlyMap<string, string>,
): string => {
  if (value === undefined) return NO_VALUE;
  if (typeof value === "number") return wordsForNumber(value, shapes);
  if (typeof value === "string") {
    const isNode = roles.has(value) && shapes.some(({ kind }) => kind === "node");
    return isNode ? `some ${roles.get(value)}` : value || '""';
  }
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (shapes.some(({ kind }) => kind === "struct" || kind === "tuple")) return "present";

  const size = value instanceof Set ? value.size : entriesOf(value).length;
  return size === 0 ? "empty" : "not empty";
};

const wordsForNumber = (value: number, shapes: readonly Shape[]): string => {
  const int = shapes.find((shape) => shape.kind === "int");
  if (value > 0 && int?.countdown) return "counting down";
  return value > 0 && int?.version ? "some version" : String(value);
};
