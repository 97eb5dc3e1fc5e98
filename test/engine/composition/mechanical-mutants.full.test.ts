/** Mutates hand-written rules of Oral Messages mechanically, and checks each among seven generals. */
import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { shuffled } from "../../../tools/queue/order.ts";
import { runs, SEED } from "../../support/tiers.ts";
import { generalsOfText, RULES, SEVEN } from "./written-generals.ts";

const OPERATORS: readonly (readonly [RegExp, string])[] = [
  [/===/g, "!=="],
  [/!==/g, "==="],
  [/!== (?=path)/g, "< "],
  [/!== (?=path)/g, "> "],
  [/ > /g, " >= "],
  [/ > /g, " < "],
  [/ \+ 1/g, ""],
  [/ \+ 1/g, " + 2"],
  [/ - 1/g, ""],
  [/2 \*/g, "3 *"],
  [/2 \*/g, ""],
  [/\|\|/g, "&&"],
  [/!(?=path)/g, ""],
  [/"retreat"/g, '"attack"'],
  [/"attack"/g, '"retreat"'],
  [/\[\.\.\.path, (\w+)\]/g, "[$1, ...path]"],
  [/\.at\(-1\)/g, ".at(0)"],
  [/\bm(?=[ ,)])(?! \})(?!, path\))/g, "(m - 1)"],
  [/if \(.*\) return null;/g, ""],
  [/, \.\.\.relayed/g, ""],
  [/heardAt\(heard, path\) \?\? "retreat", /g, ""],
  [/heardAt\((?:node\.)?heard, path\)(?= \?\?)/g, "undefined"],
  [/(?<=heardAt\((?:node\.)?heard, )path(?=\))/g, "[]"],
];

const MUTANTS = OPERATORS.flatMap(([pattern, replacement]) =>
  Array.from(RULES.matchAll(pattern), ({ index, 0: found }) => {
    const sticky = Object.assign(new RegExp(pattern.source, "y"), { lastIndex: index });
    const rules = RULES.replace(sticky, replacement);
    const line = RULES.slice(0, index).split("\n").length;
    return { name: `line ${line}: ${found.trim()} => ${replacement.trim()}`, rules };
  }),
);

/**
 * The mutants with which no run violates `ic1` or `ic2` at this size, by the verdict that they get.
 * Those that pass differ in nothing that matters. The others break ties the other way, never
 * decide, or throw, and so differ from the recursion.
 */
const NOT_VIOLATED: Readonly<Record<string, readonly string[]>> = {
  "holds-within-bounds": [
    "line 13: !== => ===",
    "line 16: !== => >",
    "line 18: || => &&",
    'line 18: if (path.includes(self) || path.includes("commander")) return null; => ',
    "line 19: || => &&",
    "line 19: if (node.decision !== null || heardAt(node.heard, path)) return null; => ",
    "line 23: + 1 => + 2",
    // Later rounds compute the same decision again, and so change nothing.
    "line 23: if (round > m + 1) return null; => ",
  ],
  "budget-exceeded": [
    "line 4: > => >=",
    "line 23: > => >=",
    "line 23: + 1 => ",
    "line 23: m => (m - 1)",
    "line 24: > => <",
    "line 25: - 1 => ",
  ],
};

const sample = shuffled(MUTANTS, SEED, ({ rules }) => rules).slice(
  0,
  runs({ usual: 4, nightly: Infinity }),
);

it.each(sample)("the mutant $name gets its run, if it has one", async ({ name, rules }) => {
  const expected = Object.keys(NOT_VIOLATED).find((verdict) =>
    NOT_VIOLATED[verdict]!.includes(name),
  );
  expect((await check(generalsOfText(rules), SEVEN)).verdict).toBe(expected ?? "violated");
});
