/** Describes the values that a schema allows, as Markdown. */
import { match } from "ts-pattern";
import { listed, sanitize } from "../../../checks/base/text.ts";
import { UNBOUNDED_RANGE } from "../../../checks/model/schema/bounds.ts";
import { print } from "../../../checks/model/schema/print.ts";
import type { Field, Literal, Shape } from "../../../checks/model/schema/shape.ts";
import { escapeMarkdown, nameCode } from "../../../checks/reports/render/markdown.ts";

/** Maps the placeholder numbers that stand for parameters in a schema back to their names. */
export type Names = ReadonlyMap<number, string>;

/** Describes a schema in English: `a set of nodes`, `idle, voting or decided`. */
export const wordsOf = (shape: Shape, names: Names): string =>
  match(shape)
    .with({ kind: "literal" }, ({ values }) => literalsText(values))
    .with({ kind: "node" }, () => "a node")
    .with(
      { kind: "int" },
      (range) => `${range.countdown ? "a countdown" : "an integer"}${fromTo(range, names)}`,
    )
    .with({ kind: "string" }, () => "a string")
    .with({ kind: "struct" }, ({ fields }) => {
      return `a record ${fieldsText(fields, names)}`;
    })
    .with({ kind: "tuple" }, ({ items }) => {
      const parts = items.map((item) => wordsOf(item, names));
      return `a tuple of ${listed(parts)}`;
    })
    .with({ kind: "list" }, ({ item, min, max }) => {
      return `a list of ${lengthText({ min, max }, names)}${severalOf(item, names)}`;
    })
    .with({ kind: "set" }, ({ item }) => `a set of ${severalOf(item, names)}`)
    .with({ kind: "map" }, ({ key, value }) => {
      return `a map from ${severalOf(key, names)} to ${severalOf(value, names)}`;
    })
    .with({ kind: "union" }, ({ members }) => unionText(members, names))
    .with({ kind: "refined" }, (it) => `${wordsOf(it.of, names)}${filterText(it.expected)}`)
    .exhaustive();

/** Describes a schema in the plural, for the items of a collection. */
const severalOf = (shape: Shape, names: Names): string =>
  match(shape)
    .with({ kind: "node" }, () => "nodes")
    .with(
      { kind: "int" },
      (range) => `${range.countdown ? "countdowns" : "integers"}${fromTo(range, names)}`,
    )
    .with({ kind: "string" }, () => "strings")
    .with({ kind: "struct" }, ({ fields }) => `records ${fieldsText(fields, names)}`)
    .otherwise((other) => `items, each ${wordsOf(other, names)}`);

const fieldsText = (fields: readonly Field[], names: Names): string => {
  const parts = fields.map(({ name, shape, optional }) => {
    const words = wordsOf(shape, names);
    return `${nameCode(name)} (${words}${optional ? ", or absent" : ""})`;
  });
  return parts.length === 0 ? "without fields" : `with ${listed(parts)}`;
};

/**
 * Describes a union. Literals come last, as in `a node or null`, unless they could then be read as
 * a part of the member before.
 */
const unionText = (members: readonly Shape[], names: Names): string => {
  const literals = members.flatMap((member) => (member.kind === "literal" ? member.values : []));
  const others = members.filter(({ kind }) => kind !== "literal");
  const parts = others.map((member) => wordsOf(member, names));
  const isSimple = others.every(({ kind }) => kind === "node" || kind === "int");
  const all = [...parts, ...literals.map(literalCode)];
  return listed(isSimple ? all : [...literals.map(literalCode), ...parts], "or");
};

const literalsText = (values: readonly Literal[]): string =>
  values.length === 1
    ? `always ${values.map(literalCode).join("")}`
    : listed(values.map(literalCode), "or");

const literalCode = (value: Literal): string => nameCode(print(value));

const fromTo = ({ min, max }: { readonly min: number; readonly max: number }, names: Names) => {
  const [above, below] = [min > UNBOUNDED_RANGE.min, max < UNBOUNDED_RANGE.max];
  if (above && below) return ` from ${boundText(min, names)} to ${boundText(max, names)}`;
  if (above) return ` of at least ${boundText(min, names)}`;
  return below ? ` of at most ${boundText(max, names)}` : "";
};

const lengthText = ({ min, max }: { readonly min: number; readonly max: number }, names: Names) => {
  const [minText, maxText] = [boundText(min, names), boundText(max, names)];
  if (max >= UNBOUNDED_RANGE.max) return min === 0 ? "" : `at least ${minText} `;
  if (min === max) return `exactly ${minText} `;
  return min === 0 ? `at most ${maxText} ` : `${minText} to ${maxText} `;
};

const boundText = (bound: number, names: Names): string => {
  const placeholder = [...names.keys()].find((value) => Math.abs(bound - value) < 10 ** 5);
  if (placeholder === undefined) return String(bound);
  const name = nameCode(names.get(placeholder)!);
  const more = bound - placeholder;
  return more === 0 ? name : `${name} ${more < 0 ? "-" : "+"} ${Math.abs(more)}`;
};

/** Describes a schema filter by its description; a filter without one is only mentioned. */
const filterText = (expected: string): string =>
  expected === NO_WORDS ? ", narrowed by a filter" : ` (${escapeMarkdown(sanitize(expected))})`;

const NO_WORDS = "a value that its filter accepts";
