/** Tests that errors in a model's source are rejected or warned about, with a line and a fix. */
import { describe, expect, it } from "vitest";
import { strategos, strategosHere, temporaryFolder, write } from "./strategos.ts";

/** A correct model with each part on its own line, into which the tests inject errors. */
const LINES = [
  'import * as language from "strategos/model";',
  "const { always, become, certificate, eventually, int, leadsTo, list } = language;",
  "const { mixedCertificate, position, Schema: S, signed, sometimes, vocabulary } = language;",
  "const Vote = signed({ value: int(0, 1) });",
  "const { model, observe, rules, to } = vocabulary({",
  "  parameters: S.Struct({ traitors: int(0, 1) }),",
  "  roles: { node: { state: S.Struct({ n: int(0, 2) }), timers: { Start: {} },",
  "    receives: { Go: {}, Vote: { vote: Vote } } } },",
  "});",
  "const seen = observe({ node: ({ n }) => n });",
  "const began = ({ node }) => node.every((n) => n > 0);",
  "export default model({",
  '  name: "toy", source: "none", traitors: "traitors",',
  "  population: () => ({ node: 3 }),",
  "  initial: { node: () => [become({ n: 0 })] },",
  "  rules: { node: {",
  '    Start: ({ n }, _, { peers }) => (n === 0 ? become({ n: 1 }, to(peers, "Go")) : null),',
  "    Go: ({ n }) => (n === 1 ? become({ n: 2 }) : null),",
  "    Vote: ({ n }) => (n === 0 ? become({ n: 2 }) : null),",
  "  } },",
  "  obsolete: { node: { Go: ({ n }) => n === 2 } },",
  "  properties: { begins: eventually(seen, began) },",
  "  scenarios: { one: { parameters: { traitors: 1 } } },",
  "});",
];

const checkedBy =
  (run: typeof strategosHere) =>
  (right: string, wrong: string, ...options: readonly string[]) => {
    const cwd = temporaryFolder();
    write(cwd, "toy.js", LINES.join("\n").replace(right, wrong));
    return run(["check", "toy.js", ...options], { cwd });
  };
const checked = checkedBy(strategosHere);

const FIELDS = "signed({ value: int(0, 1) })";
const GOAL = "eventually(seen, began)";
const SCENARIO = "parameters: { traitors: 1 }";

describe("a model error that prevents checking is reported", () => {
  it.each([
    [
      FIELDS,
      "signed(S.Struct({ value: int(0, 1) }))",
      "toy.js:4: signed takes fields, not a schema",
    ],
    [FIELDS, "signed({ value: 1 })", "toy.js:4: expected a schema: write signed({ value: int"],
    [
      FIELDS,
      "certificate({ value: int(0, 1) })",
      "toy.js:4: expected a schema: write certificate(",
    ],
    [
      "int(0, 2)",
      "int(2)",
      "toy.js:7: expected a number or a parameter's name as the upper bound: write int(0, 3)",
    ],
    [
      "Start: {}",
      "Start: {}, Go: {}",
      "toy.js:5: role node: Go is both a message and a timer: write another name in timers",
    ],
    [
      GOAL,
      "eventually(seen, began, began)",
      "toy.js:22: expected fewer predicates: write eventually(",
    ],
    [FIELDS, "mixedCertificate({}, 2)", "toy.js:4: expected a schema: write mixedCertificate("],
    [FIELDS, "list({ value: int(0, 1) }, 2)", "toy.js:4: expected a schema: write list(S.Struct("],
    [FIELDS, "position({ value: int(0, 1) })", "toy.js:4: expected a schema: write position("],
    [
      FIELDS,
      "signed({ note: S.String })",
      "toy.js:19: node.Vote: note: cannot enumerate a traitor's messages",
    ],
    [
      "Start: {}",
      "Start: { note: S.String }",
      "node.Start: every value is tried, and note has infinitely many values",
    ],
    ["{ vote: Vote }", "Vote", "receives.Vote: expected fields, actual a schema; write {"],
    [GOAL, `always(${GOAL})`, "cannot be nested; write infinitelyOften("],
    [GOAL, "always(seen, sometimes(seen, began))", "toy.js:11: property begins: always(some"],
    [SCENARIO, `${SCENARIO}, fair: ["Start"]`, '"fair"; all messages, timers and'],
    [SCENARIO, `${SCENARIO}, lossless: true`, '"lossless"; "lossy" means the opposite'],
    [SCENARIO, `${SCENARIO}, asymmetric: true`, '"asymmetric"; "symmetric" means the opposite'],
  ])("if %s is replaced by %s", async (right, wrong, message) => {
    // The line of an error at load time needs the built program.
    const run = message.startsWith("toy.js:") ? strategos : strategosHere;
    const { status, err } = await checkedBy(run)(right, wrong);
    expect([status, err]).toEqual([2, expect.stringContaining(message)]);
  });
});

it.each([
  ['to(peers, "Go")', 'to(peers, "Og")', "it sends Og to node"],
  ['to(peers, "Go")', '[to(peers, "Go")]', "expected messages after the state: write become("],
])(
  "a rule is invalid, also among traitors, if %s is replaced by %s",
  async (right, wrong, message) => {
    const { status, out } = await checked(right, wrong, "--json");
    const source = expect.stringContaining("toy.js:17");
    expect([status, JSON.parse(out).problem]).toMatchObject([
      2,
      { source, message: expect.stringContaining(message) },
    ]);
  },
);

describe("a model error that does not affect the verdict", () => {
  const warningsOf = async (right: string, wrong: string) => {
    const { status, out } = await checked(right, wrong, "--json");
    return { status, warnings: JSON.parse(out).warnings };
  };

  it("is not reported for the correct model", async () => {
    expect(await warningsOf("", "")).toEqual({ status: 0, warnings: [] });
    expect(await warningsOf(GOAL, "leadsTo(seen, () => true, began)")).toEqual({
      status: 0,
      warnings: [],
    });
  });

  it.each([
    [GOAL, "eventually(seen, ({ node }) => node.includes(0))", "22: property begins holds triv", 1],
    [GOAL, "leadsTo(seen, began, ({ node }) => !node.includes(0))", "22: property begins holds", 1],
    ["=> n === 2 }", "=> { n === 2; } }", "21: obsolete.node.Go returns undefined", 0],
    ["{ node: 3 }", "{ node: 3, nodes: 4 }", '14: population: unknown role "nodes"', 2],
    ["{ vote: Vote }", "{ from: int(0, 1) }", "19: node.Vote reads the sender instead of its", 2],
    [
      "Vote: ({ n }) => (n === 0 ? become({ n: 2 }) : null)",
      "Vote: (_, __, all) => all.quorumm ?? null",
      "19: context has no quorumm",
      2,
    ],
  ])("causes a warning if %s is replaced by %s", async (right, wrong, message, status) => {
    const warnings = [expect.stringContaining(`toy.js:${message}`)];
    expect(await warningsOf(right, wrong)).toEqual({ status, warnings });
  });

  it.each([
    [[], "but toy.js:14: population"],
    [["--all"], "warning      toy one  toy.js:14: population"],
    [["--all", "--format", "markdown"], "- warning: `toy one  toy.js:14: population"],
  ])("is shown with the options %j", async (options, message) => {
    expect((await checked("{ node: 3 }", "{ node: 3, nodes: 4 }", ...options)).out).toContain(
      message,
    );
  });
});
