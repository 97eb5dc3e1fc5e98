/** A *pattern* is a value of which any fields may be left out, at any depth. */
import { unknownName } from "../../base/names.ts";
import { schemaErrorOf } from "../../model/schema/explain.ts";
import { isPlainObject, type Shape } from "../../model/schema/shape.ts";

/** Whether a value agrees with a pattern. Lists, sets and maps must have the same size. */
export const agreesWith = (pattern: unknown, value: unknown): boolean => {
  if (pattern === undefined) return true;
  if (Array.isArray(pattern))
    return (
      Array.isArray(value) &&
      pattern.length === value.length &&
      pattern.every((item, at) => agreesWith(item, value[at]))
    );
  if (pattern instanceof Set) return value instanceof Set && fitsAnyOrder([...pattern], [...value]);
  if (pattern instanceof Map) return value instanceof Map && fitsAnyOrder([...pattern], [...value]);
  if (!isPlainObject(pattern)) return pattern === value;
  return (
    isPlainObject(value) &&
    Object.entries(pattern).every(([name, item]) => agreesWith(item, value[name]))
  );
};

/**
 * Whether patterns and values can be paired off. This is bipartite matching by augmenting paths.
 */
export const fitsAnyOrder = (patterns: readonly unknown[], values: readonly unknown[]): boolean => {
  const patternOfValue = new Map<number, unknown>();
  const assign = (pattern: unknown, visited: Set<number>): boolean =>
    values.some((value, at) => {
      if (visited.has(at) || !agreesWith(pattern, value)) return false;
      visited.add(at);
      if (patternOfValue.has(at) && !assign(patternOfValue.get(at), visited)) return false;
      patternOfValue.set(at, pattern);
      return true;
    });
  return (
    patterns.length === values.length && patterns.every((pattern) => assign(pattern, new Set()))
  );
};

/**
 * Says why a pattern fits no value of a schema, such as for an unknown field; null if it may fit.
 * @param path names the pattern in the message.
 */
export const patternError = (
  shape: Shape,
  nodes: readonly string[],
  pattern: unknown,
  path: string,
): string | null => {
  if (pattern === undefined) return null;
  const firstError = (parts: readonly (readonly [Shape, unknown])[]): string | null =>
    parts.map(([inner, part]) => patternError(inner, nodes, part, path)).find(Boolean) ?? null;

  if (shape.kind === "refined") return patternError(shape.of, nodes, pattern, path);
  if (shape.kind === "union" && typeof pattern === "object" && pattern !== null) {
    const errors = shape.members.map((member) => patternError(member, nodes, pattern, path));
    return errors.includes(null)
      ? null
      : (errors[shape.members.findIndex(isCompoundShape)] ?? errors[0]!);
  }
  if (shape.kind === "struct" && isPlainObject(pattern)) {
    const known = shape.fields.map(({ name }) => name);
    const errors = Object.entries(pattern).map(([name, item]) => {
      const field = shape.fields[known.indexOf(name)];
      return field === undefined
        ? unknownName("field", name, known, { of: path })
        : patternError(field.shape, nodes, item, `${path}.${name}`);
    });
    return errors.find(Boolean) ?? null;
  }
  if (shape.kind === "tuple" && Array.isArray(pattern) && pattern.length === shape.items.length)
    return firstError(shape.items.map((item, at) => [item, pattern[at]]));
  if (shape.kind === "list" && Array.isArray(pattern))
    return firstError(pattern.map((item) => [shape.item, item]));
  if (shape.kind === "set" && pattern instanceof Set)
    return firstError([...pattern].map((item) => [shape.item, item]));
  if (shape.kind === "map") {
    const entries = entriesOf(pattern, shape.record);
    if (entries !== null)
      return firstError(
        entries.flatMap(([key, item]) => [[shape.key, key] as const, [shape.value, item] as const]),
      );
  }
  return schemaErrorOf(shape, nodes, pattern, path)?.message ?? null;
};

const isCompoundShape = ({ kind }: Shape): boolean =>
  !["literal", "node", "int", "string"].includes(kind);

const entriesOf = (
  pattern: unknown,
  isRecord: boolean,
): readonly (readonly [unknown, unknown])[] | null => {
  if (isRecord) return isPlainObject(pattern) ? Object.entries(pattern) : null;
  return pattern instanceof Map ? [...pattern] : null;
};
