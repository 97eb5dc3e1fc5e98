/** Tests how `bounds` shows metrics (`figures`) that a model computes from its parameters. */
import { describe, expect, it } from "vitest";
import type { Cell } from "../../checks/results/bounds-report.ts";
import { strategosHere, temporaryFolder, write } from "./strategos.ts";

const folder = temporaryFolder();

/** A dice model with a metric that no search can compute: the probability that all show a six. */
const dice = (figures: string, predicts = '"holds"'): readonly string[] => [
  'import { Schema as S } from "@effect/schema";',
  'import { always, become, int, sometimes, vocabulary } from "strategos/model";',
  "const { model, observe, rules } = vocabulary({",
  "  parameters: S.Struct({ dice: int(1, 9), sides: int(2, 9), most: int(1, 9) }),",
  "  roles: { die: { state: S.Struct({ side: int(0, 9) }), requests: { Throw: {} } } },",
  "});",
  "const die = rules.die({ Throw: ({ side }) => (side === 0 ? become({ side: 1 }) : null) });",
  "const sides = observe({ die: ({ side }) => side });",
  "export default model({",
  '  name: "dice", source: "none", population: ({ dice }) => ({ die: dice }),',
  "  defaults: { most: () => 2 },",
  `  predicts: ({ dice, most }) => ${predicts},`,
  `  figures: { ${figures} },`,
  "  initial: { die: () => [become({ side: 0 })] },",
  "  rules: { die },",
  "  properties: {",
  "    thrown: sometimes(sides, ({ die }) => die.every((side) => side > 0)),",
  "    low: always(sides, ({ die }) => die.every((side) => side < 2)),",
  "  },",
  "  scenarios: { one: { parameters: { dice: 1, sides: 6 } } },",
  "});",
];

const SIXES = '"all show a six": ({ dice, sides }) => sides ** -dice';
const LINES = "throws: ({ dice }) => dice, ones: ({ dice }) => dice, faces: () => 12345.6";
const axes = ["--param", "dice=1..3", "--param", "sides=5..6"];

const boundsOf = (name: string, ...args: readonly string[]) =>
  strategosHere(["bounds", `./${name}.ts`, ...axes, ...args], { cwd: folder });

write(folder, "dice.ts", ...dice(`${SIXES}, ${LINES}`));

describe("the metrics of a model", () => {
  it("are printed below the verdicts, each by the parameters that affect it", async () => {
    const { status, out, err } = await boundsOf("dice");
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out.slice(out.indexOf("all show a six"), out.indexOf("\nDONE"))).toBe(
      [
        "all show a six, by dice and sides",
        "        sides",
        "  dice  5         6",
        "  1     0.2000    0.1667",
        "  2     0.04000   0.02778",
        "  3     0.008000  0.004630",
        "",
        "metrics by dice",
        "          dice",
        "  metric  1  2  3",
        "  throws  1  2  3",
        "  ones    1  2  3",
        "",
        "metrics by sides",
        "          sides",
        "  metric  5       6",
        "  faces   12,346  12,346",
        "",
      ].join("\n"),
    );
  });

  it("are tables in Markdown, and numbers in JSON", async () => {
    const { out } = await boundsOf("dice", "--format", "markdown");
    expect(out).toContain(
      [
        "All show a six, by dice and sides:",
        "",
        "| dice | sides 5 | sides 6 |",
        "| ---: | --- | --- |",
        "| 1 | 0.2000 | 0.1667 |",
      ].join("\n"),
    );
    const { cells } = JSON.parse((await boundsOf("dice", "--json")).out) as {
      readonly cells: readonly Cell[];
    };
    expect(cells[0]!.figures).toEqual({
      "all show a six": 1 / 5,
      throws: 1,
      ones: 1,
      faces: 12345.6,
    });
  });

  it("are shown for a list of values, sorted and deduplicated", async () => {
    const args = ["bounds", "./dice.ts", "--param", "dice=1", "--param", "sides=8,2,4..5,2"];
    const { out } = await strategosHere([...args, "--param", "most=3..4"], { cwd: folder });
    expect(out).toContain(
      [
        "metrics by sides",
        "                  sides",
        "  metric          2       4       5       8",
        "  all show a six  0.5000  0.2500  0.2000  0.1250",
      ].join("\n"),
    );
  });

  it("are n/a for parameter combinations that the model rejects", async () => {
    const lines = dice(SIXES).map((line) =>
      line.replace("dice: int(1, 9)", 'dice: int(1, "sides")'),
    );
    write(folder, "few.ts", ...lines);
    const args = ["bounds", "./few.ts", "--param", "sides=2..3", "--param", "dice=2..3"];
    const { out } = await strategosHere(args, { cwd: folder });
    expect(out).toContain("  2      0.2500  n/a\n  3      0.1111  0.03704\n");
  });
});

describe("bounds exits with 2 and an error for", () => {
  const place = 'invalid model: figure "odds" for {dice: 1, sides: 5, most: 2}';

  it.each([
    ["a metric that throws", "odds: () => { throw new Error('no luck'); }", "it throws: no luck"],
    [
      "a metric that divides by 0",
      "odds: () => 1 / 0",
      "expected a finite number, actual Infinity",
    ],
    ["a metric that misspells a parameter", "odds: (given) => 2 * given.die", "actual NaN"],
    ["a string-valued metric", "odds: () => '1/6'", 'expected a finite number, actual "1/6"'],
    ["an asynchronous metric", "odds: async () => 1", "it is asynchronous"],
    ["a metric that mutates its input", "odds: (given) => given.dice++", "it mutates its input"],
    ["a nondeterministic metric", "odds: () => Math.random()", "odds"],
  ])("%s", async (_, figure, message) => {
    write(folder, "odd.ts", ...dice(figure));
    const { status, out, err } = await boundsOf("odd");
    expect({ status, out }).toEqual({ status: 2, out: expect.stringMatching(/^ERROR /) });
    expect(err).toMatch(/^strategos: [^\n]*\n$/);
    expect(err).toContain(place);
    expect(err).toContain(message);
  });

  it("a metric that is not a function", async () => {
    write(folder, "odd.ts", ...dice("odds: 0.5"));
    const { status, err } = await boundsOf("odd");
    expect(status).toBe(2);
    expect(err).toBe("strategos: dice: figures.odds: expected a function, actual 0.5\n");
  });

  it("an invalid prediction, on any axes", async () => {
    write(folder, "odd.ts", ...dice(SIXES, '"perhaps"'));
    const { status, err } = await boundsOf("odd");
    expect(status).toBe(2);
    expect(err).toContain("predicts of dice: expected holds, violated or n/a, actual perhaps");
  });
});
