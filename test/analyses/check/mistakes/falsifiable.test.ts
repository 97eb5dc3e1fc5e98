/** A property is refused as unable to fail only if no value, scenario or bug falsifies it. */
import { describe, expect, it } from "vitest";
import { check, simulate } from "../../../../checks/index.ts";
import { modelOf, runOn } from "./load.ts";

/** A node takes one step. `rest` has the model's scenarios and bugs. */
const withInvariant = (
  holds: string,
  rest = "scenarios: { one: { parameters: { on: false } } }",
) => `
import { always, become, int, Schema as S, vocabulary } from "strategos/model";
const State = S.Struct({
  done: S.Boolean, text: S.String, count: int(0, 1e6), log: S.Array(int(0, 1)), votes: S.ReadonlySet(S.String),
});
const { model, observe } = vocabulary({
  parameters: S.Struct({ on: S.Boolean }),
  history: S.Struct({ restarted: S.Boolean }),
  roles: { node: { state: State, durable: [], requests: { Go: {} } } },
});
const SECRET = ["open", "sesame"].join(" ");
const seen = observe({
  node: (node, { parameters: { on } }) => ({ ...node, on }),
  ${holds.includes("history") ? "history: (past) => past," : ""}
});
export default model({
  name: "step",
  population: () => ({ node: 1 }),
  initial: { node: () => [become({ done: false, text: "", count: 0, log: [], votes: new Set() })] },
  rules: { node: { Go: (node) => (node.done ? null : become({ ...node, done: true, votes: new Set(["voter1 yes"]) })) } },
  history: { initial: { restarted: false }, record: { node: { Restart: () => ({ restarted: true }) } } },
  properties: { safe: always(seen, (all) => { const [node] = all.node; return ${holds}; }) },
  ${rest},
});`;

const refusalsOf = async (source: string, options = {}): Promise<readonly string[]> => {
  const { verdict, refused = [] } = await check(await modelOf(source), options);
  expect(verdict).toBe("holds-within-bounds");
  return refused.map(({ kind }) => kind);
};

it.each([
  'node.text !== "corrupt"',
  '!node.text.startsWith("error:")',
  "node.count !== 4711",
  "node.log.length <= 40",
  "node.votes.size < 6",
  'new Set([...node.votes].map((vote) => vote.split(" ")[0])).size === node.votes.size',
])("a value of the schema falsifies %s", async (holds) => {
  expect(await refusalsOf(withInvariant(holds))).toEqual([]);
});

it.each([
  "node.count <= 1e6",
  "node.log.every((bit) => bit < 2)",
  'node.done !== "true"',
  "node.votes.length !== 2",
  "!node.on || !node.done",
])("nothing falsifies %s", async (holds) => {
  expect(await refusalsOf(withInvariant(holds))).toEqual(["always-true"]);
});

describe("another scenario", () => {
  const OFF = "parameters: { on: false }";

  it("may switch the only invariant on", async () => {
    const scenarios = `scenarios: { off: { ${OFF} }, on: { parameters: { on: true } } }`;
    expect(await refusalsOf(withInvariant("!node.on || node.count < 9", scenarios))).toEqual([]);
  });

  it("may be the checked one, without the user's parameters", async () => {
    const scenarios = "scenarios: { on: { parameters: { on: true } } }";
    const source = withInvariant("!node.on || node.count < 9", scenarios);
    expect(await refusalsOf(source, { parameters: { on: false } })).toEqual([]);
  });

  it("may have the fault that the invariant needs", async () => {
    const faults = "faults: { crash: 1, restart: 1 }";
    const scenarios = `scenarios: { calm: { ${OFF} }, crashes: { ${OFF}, ${faults} } }`;
    const source = withInvariant("!all.history.restarted || node.count < 9", scenarios);
    expect(await refusalsOf(source)).toEqual([]);
  });
});

describe("a violation that no made-up state has", () => {
  const withBug = (holds: string, breaks = "safe"): string =>
    withInvariant(
      holds,
      `scenarios: { one: { parameters: { on: false } } },
      bugs: { tells: { breaks: "${breaks}", in: "one", length: 1, rules: { node: { Go: (node) => become({ ...node, text: SECRET }) } } } }`,
    );

  it("is missed without a bug", async () => {
    expect(await refusalsOf(withInvariant("node.text !== SECRET"))).toEqual(["always-true"]);
  });

  it("is shown by a bug, to a check and to a simulation", async () => {
    const source = withBug("node.text !== SECRET");
    expect(await refusalsOf(source)).toEqual([]);
    expect((await simulate(await modelOf(source), { runs: 5 })).refused).toBeUndefined();
    expect((await runOn(source, "simulate", "--runs", "5")).status).toBe(0);
  });

  it("is shown by a bug that is declared for another property", async () => {
    const source = withBug("node.text !== SECRET", "empty").replace(
      "properties: {",
      'properties: { empty: always(seen, ({ node }) => node[0].text === ""),',
    );
    expect(await refusalsOf(source)).toEqual([]);
  });

  it("is not shown by a bug that only claims it", async () => {
    expect(await refusalsOf(withBug("node.text.length >= 0"))).toEqual(["always-true"]);
  });
});
