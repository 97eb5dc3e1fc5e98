/** Tests that the report of a run in a queue equals that of one machine. */
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, it as plainIt } from "vitest";
import { machineOf, main, write } from "../../cli/strategos.ts";
import { texts } from "../../cli/texts.ts";
import { counterFolder } from "../../cli/worlds.ts";
import { runs } from "../../support/tiers.ts";
import { CHECK_ALL, Farm, gated, it, reportOf } from "./farm.ts";

/** One state of its trace is 1.2 MB large. Its bug throws an error. */
const LARGE = `import { always, become, Schema as S, vocabulary } from "strategos/model";
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { one: { state: S.Struct({ text: S.String }), requests: { Go: {} } } },
});
export default model({
  name: "large", source: "none", population: () => ({ one: 1 }),
  initial: { one: () => [become({ text: "" })] },
  rules: { one: rules.one({ Go: () => become({ text: "größer".repeat(150_000) }) }) },
  properties: { short: always(observe({ one: ({ text }) => text === "" }), ({ one }) => one[0]) },
  scenarios: { only: { parameters: {} } },
  bugs: {
    throws: { breaks: "short", in: "only", length: 1, rules: { one: { Go: () => { throw new Error("no"); } } } },
  },
});`;

type Command = readonly [status: number, line: string];

const COMMANDS: readonly Command[] = [
  [2, "check --all large.ts"],
  [0, "bounds oral-messages --nodes 3..4 --traitors 1"],
  [1, "simulate gated.ts --scenario second --runs 10100"],
  [0, "simulate two-phase-commit --bug decides-on-first-vote --no-guided --seed 3"],
  [1, "simulate counter.ts --world racy --runs 200"],
];
const MORE_COMMANDS: readonly Command[] = [
  [0, "check --all --shard 1/200"],
  [0, "simulate gated.ts --runs 25000"],
  [2, "simulate large.ts --bug throws"],
  // Enough jobs to travel in groups.
  [0, "simulate counter.ts --world atomic --runs 12345"],
];

describe.concurrent("workers in another checkout", () => {
  const farm = new Farm();
  afterAll(() => farm.end());
  beforeAll(async () => {
    const worlds = "export const racy = counter(false), atomic = counter(true);";
    const cwd = counterFolder("strategos/sim", worlds);
    gated(cwd);
    write(cwd, "large.ts", LARGE);
    cpSync(cwd, farm.folder, { recursive: true });
    await farm.server();
    farm.worker(["gated.ts", "./large.ts", "counter.ts", "--jobs", "2"], { cwd });
  });

  plainIt.for([...COMMANDS, ...runs({ usual: [], nightly: MORE_COMMANDS })])(
    "exit with %i and report as one machine: %s",
    async ([status, line], { expect }) => {
      const args = [...line.split(" "), "--json"];
      const [alone, queued] = [
        await farm.strategos(args).ended,
        await farm.coordinator(args).ended,
      ];
      expect(queued.status).toBe(status);
      expect(reportOf(queued)).toEqual(reportOf(alone));
    },
  );

  plainIt("give a page the excerpts of the coordinator's files", async ({ expect }) => {
    await farm.coordinator(["bounds", "gated.ts", "--traitors", "0", "--out", "page"]).ended;
    const page = readFileSync(join(farm.folder, "page/bounds.html"), "utf8");
    expect(page).toContain("nodes === 2 ? most : LIMIT");
  });
});

describe.concurrent("a job in a queue", () => {
  it("gets all its worker's memory if its share is too small", async ({ farm, expect }) => {
    write(farm.folder, "texts.ts", ...texts);
    await farm.server();
    farm.worker(["texts.ts", "--jobs", "8"], { program: [...machineOf(400), main] });
    const { out } = await farm.coordinator([
      "check",
      "--all",
      "texts.ts",
      "--json",
      "--shard",
      "1/4",
    ]).ended;
    expect(JSON.parse(out).results).toMatchObject([{ stopped: null, states: 76 }, { states: 5 }]);
  });

  it("that ends its process is repeated by the coordinator", async ({ farm, expect }) => {
    gated(farm.folder, "process.exit(0);");
    await farm.server();
    farm.worker(["gated.ts"]);
    const { out } = await farm.coordinator(CHECK_ALL).ended;
    expect(JSON.parse(out).results[1]).toMatchObject({ verdict: "violated" });
  });

  it.for([
    ["a model", ["two-phase-commit", "--runs", "1000000000"]],
    ["a world", ["counter.ts"]],
  ] as const)("of %s ends at the timeout, without a pass", async ([, args], { farm, expect }) => {
    const cwd = counterFolder("strategos/sim", "export default counter(true);");
    await farm.server();
    const { ended } = farm.coordinator(["simulate", ...args, "--timeout", "1", "--json"], "", {
      cwd,
    });
    expect(reportOf(await ended)).toMatchObject({
      status: 3,
      document: { verdict: "budget-exceeded", stopped: "time" },
    });
    expect(await farm.streams()).toEqual([]);
  });
});
