/**
 * Schema validation with error messages. Encoders validate faster, and call this only to explain
 * why they rejected a value.
 */
import { firstFound } from "../../base/collections.ts";
import { OutsideSchema } from "../../base/errors.ts";
import { isHiddenField } from "../../results/hidden-fields.ts";
import { chooserOf, classesOfValues, classOf, literalsOf, tagOf } from "./members.ts";
import { print } from "./print.ts";
import { type Field, isPlainObject, type Shape } from "./shape.ts";
import { sameJson, toJson } from "./to-json.ts";
import {
  actualOf,
  expectedOf,
  fieldPath,
  itemPath,
  itemCountText,
  literalText,
  shortenedText,
} from "./wording.ts";

/** The valid node ids; null if they are unknown, in which case any string is accepted. */
type Nodes = readonly string[] | null;

/** The first schema violation in a value, in declaration order; null if the value is valid. */
export const schemaErrorOf = (
  shape: Shape,
  nodes: Nodes,
  value: unknown,
  path = "",
): OutsideSchema | null => {
  const errorInPart = (inner: Shape, item: unknown, at: string): OutsideSchema | null =>
    schemaErrorOf(inner, nodes, item, at);
  const mismatch = (actual = actualOf(value)): OutsideSchema =>
    new OutsideSchema(path, expectedOf(shape, nodes), actual, exceedsRange(shape, value));
  switch (shape.kind) {
    case "literal":
      return shape.values.some((literal) => literal === value) ? null : mismatch();
    case "node":
      return typeof value === "string" && (nodes === null || nodes.includes(value))
        ? null
        : mismatch();
    case "int":
      return typeof value === "number" &&
        Number.isSafeInteger(value * (shape.scale ?? 1)) &&
        value >= shape.min &&
        value <= shape.max
        ? null
        : mismatch();
    case "string":
      return typeof value === "string" ? null : mismatch();
    case "struct":
      return isPlainObject(value)
        ? errorInFields(shape.fields, value, path, errorInPart)
        : mismatch();
    case "tuple":
      return Array.isArray(value) && value.length === shape.items.length
        ? firstFound(shape.items, (item, i) => errorInPart(item, value[i], itemPath(path, i)))
        : mismatch(Array.isArray(value) ? itemCountText(value.length) : undefined);
    case "list":
      if (!Array.isArray(value)) return mismatch();
      if (value.length > shape.max)
        return new OutsideSchema(
          path,
          `at most ${itemCountText(shape.max)}`,
          itemCountText(value.length),
          true,
        );
      if (value.length < shape.min)
        return new OutsideSchema(
          path,
          `at least ${itemCountText(shape.min)}`,
          itemCountText(value.length),
        );
      return firstFound(value, (item, i) => errorInPart(shape.item, item, itemPath(path, i)));
    case "set":
      return value instanceof Set
        ? firstFound([...value], (item, i) => errorInPart(shape.item, item, itemPath(path, i)))
        : mismatch();
    case "map":
      return value instanceof Map !== shape.record && (value instanceof Map || isPlainObject(value))
        ? errorInEntries(shape, value, path, errorInPart)
        : mismatch();
    case "union":
      return errorInUnion(shape.members, value, path, errorInPart, mismatch);
    case "refined":
      return (
        errorInPart(shape.of, value, path) ??
        (shape.holds(value) ? null : mismatch(refinedText(value)))
      );
  }
};

const exceedsRange = (shape: Shape, value: unknown): boolean =>
  shape.kind === "union"
    ? shape.members.some((member) => exceedsRange(member, value))
    : shape.kind === "int" && Number.isSafeInteger(value) && Number(value) > shape.max;

/**
 * Whether a value matches a schema, with any string accepted as a node id. Among other uses, this
 * chooses between union members that no cheaper test distinguishes (see `members.ts`).
 */
export const accepts = (shape: Shape, value: unknown): boolean =>
  schemaErrorOf(shape, null, value) === null;

/** @throws OutsideSchema for the first part of the value that violates the schema. */
export const assertMatches = (shape: Shape, nodes: readonly string[], value: unknown): void => {
  const error = schemaErrorOf(shape, nodes, value);
  if (error !== null) throw error;
};

type ErrorInPart = (inner: Shape, item: unknown, at: string) => OutsideSchema | null;

/**
 * Prints a value that a schema's custom predicate rejected. Its structure is valid, so it is safe
 * to print.
 */
const refinedText = (value: unknown): string =>
  shortenedText(typeof value === "string" ? literalText(value) : print(value));

/**
 * Returns the first schema violation in a struct, or null. An unknown field is reported before a
 * missing field, since a misspelt name causes both errors.
 */
const errorInFields = (
  fields: readonly Field[],
  value: Record<string, unknown>,
  path: string,
  errorInPart: ErrorInPart,
): OutsideSchema | null => {
  const names = fields.map(({ name }) => name);
  const extra = Object.keys(value).find((key) => !names.includes(key));
  if (extra !== undefined) {
    const shown = names.filter((name) => !isHiddenField(name));
    const known = shown.length === 0 ? "no field" : `no field but ${shown.join(", ")}`;
    return new OutsideSchema(fieldPath(path, extra), known, actualOf(value[extra]));
  }

  return firstFound(fields, ({ name, shape, optional }) =>
    optional && value[name] === undefined
      ? null
      : errorInPart(shape, value[name], fieldPath(path, name)),
  );
};

const errorInEntries = (
  shape: Shape & { kind: "map" },
  value: object,
  path: string,
  errorInPart: ErrorInPart,
): OutsideSchema | null => {
  const entries: readonly (readonly [unknown, unknown])[] =
    value instanceof Map ? [...value] : Object.entries(value);
  return firstFound(entries, ([key, item], i) => {
    const error = errorInPart(shape.key, key, shape.record ? fieldPath(path, String(key)) : path);
    if (error !== null) return error;
    if (entries.slice(0, i).some(([other]) => sameJson(toJson(other), toJson(key))))
      return new OutsideSchema(path, "keys that differ", `${shortenedText(print(key))} twice`);

    const at = shape.record
      ? fieldPath(path, String(key))
      : itemPath(path, shortenedText(print(key)));
    return errorInPart(shape.value, item, at);
  });
};

const errorInUnion = (
  members: readonly Shape[],
  value: unknown,
  path: string,
  errorInPart: ErrorInPart,
  mismatch: () => OutsideSchema,
): OutsideSchema | null => {
  const chosen = members[chooserOf(members, accepts)(value)];
  if (chosen !== undefined) {
    const error = errorInPart(chosen, value, path);
    // An invalid scalar could be meant for any union member, so the message lists them all.
    return error?.path === path && typeof value !== "object" ? mismatch() : error;
  }

  const sameType = members.filter((member) =>
    classesOfValues(member).some((runtimeType) => runtimeType === classOf(value)),
  );
  const tag = tagOf(sameType);
  if (tag === null || !isPlainObject(value)) return mismatch();
  const values = sameType.flatMap((member) => literalsOf(member, tag) ?? []);
  const expected = expectedOf({ kind: "literal", values }, null);
  return new OutsideSchema(fieldPath(path, tag), expected, actualOf(value[tag]));
};
