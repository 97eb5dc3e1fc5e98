/**
 * Collects the strings and numbers on which a property is likely to depend. A schema such as
 * `S.String` has too many values to hit the right one by chance, so, like a fuzzer's dictionary,
 * these come from the reached states and from the literals in the property's source text.
 */
import { range } from "../../../base/collections.ts";
import type { Random } from "../../../base/random.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import type { Dictionary } from "../../../model/schema/random-value.ts";

/** The most values of one node, or of the history variable, that are read. */
const MAX_VALUES = 500;

const STRING_LITERAL = /"([^"\\\n]*)"|'([^'\\\n]*)'|`([^`\\$]*)`/g;
const NUMBER_LITERAL = /(?<![\w.])\d[\d_]*(?:e\d+)?/g;

/**
 * Builds a dictionary from the reached states, and from the literals in source text.
 * @param functions the model's functions whose literals are used.
 */
export const dictionaryOf = (
  tables: Tables,
  functions: readonly unknown[],
  random: Random,
): Dictionary => {
  const { parameters, setting } = tables.instance;
  const leaves = [...new Set([parameters, ...reachedValuesOf(tables)].flatMap(leavesOf))];
  const source = functions.filter((part) => typeof part === "function").join("\n");

  const reached = leaves.filter((leaf) => typeof leaf === "string");
  const written = Array.from(source.matchAll(STRING_LITERAL), ([text]) => text.slice(1, -1)).filter(
    (literal) => !isMisspelt(literal, reached),
  );
  const strings = [reached, written, setting.everyone, ["", "a", "b"]];
  const numbers = [
    leaves.filter((leaf) => typeof leaf === "number"),
    Array.from(source.matchAll(NUMBER_LITERAL), ([text]) => Number(text.replaceAll("_", ""))),
    [0],
  ];

  const pick = <T>(items: readonly T[]): T => items[random.below(items.length)]!;
  const pickAmong = <T>(groups: readonly (readonly T[])[]): T =>
    pick(pick(groups.filter(({ length }) => length > 0)));
  // A string often encodes a record, as `server1 a` does, so one of its words is replaced.
  const varied = (text: string): string => {
    const words = text.split(/\b/);
    return words
      .with(random.below(words.length), pick(pickAmong(strings).split(/\b/)) ?? "")
      .join("");
  };

  return {
    string: () => {
      const text = pickAmong(strings);
      const change = random.below(4);
      if (change === 0) return text + pickAmong(strings);
      return change === 1 && text !== "" ? varied(text) : text;
    },
    integer: () => pick([1, 1, 1, -1]) * pickAmong(numbers) + pick([0, 0, 1, -1]),
  };
};

/** Whether a literal differs from a reached string only in case. Trying it would hide the typo. */
const isMisspelt = (literal: string, reached: readonly string[]): boolean =>
  !reached.includes(literal) &&
  reached.some((text) => text.toLowerCase() === literal.toLowerCase());

const reachedValuesOf = ({ instance, steps, history }: Tables): readonly unknown[] => {
  const spread = (count: number): readonly number[] => {
    const size = Math.min(count, MAX_VALUES);
    return range(size).map((at) => Math.floor((at * count) / size));
  };
  return [
    ...instance.nodes.flatMap(({ index }) =>
      spread(steps.localCount(index)).map((local) => steps.state(index, local)),
    ),
    ...(history.isKept ? spread(history.size).map((id) => history.value(id)) : []),
  ];
};

const leavesOf = (value: unknown): readonly unknown[] => {
  if (typeof value !== "object" || value === null) return [value];
  const parts = value instanceof Set || value instanceof Map ? [...value] : Object.values(value);
  return parts.flatMap(leavesOf);
};
