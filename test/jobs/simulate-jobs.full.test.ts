/** Guided simulation in worker processes. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { SEARCH_SIZE } from "../../checks/results/constants.ts";
import { cached } from "../../checks/base/collections.ts";
import { strategos, temporaryFolder, write } from "../cli/strategos.ts";

/**
 * Two numbers, on one of whose many initial values the predicate runs `atNeedle`. A worker that evaluates it
 * creates the file `worked`, and then runs `inWorker`. Until then, the main process is slow.
 */
const numbers = (atNeedle: string, inWorker = "") => {
  const folder = temporaryFolder();
  write(
    folder,
    "numbers.ts",
    `import { existsSync, writeFileSync } from "node:fs";
import { always, become, int, Schema as S, vocabulary } from "strategos/model";
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({ n: int(0, 39), isDone: S.Boolean }), requests: { Go: {} } } },
});
let isFirst = process.argv[1].endsWith("worker.js");
const beginWork = () => { writeFileSync("worked", ""); ${inWorker} };
const block = (ms) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
let isWaiting = process.argv.join(" ").includes("--jobs 2");
export default model({
  name: "numbers", source: "none", population: () => ({ node: 2 }),
  initial: { node: () => Array.from({ length: 40 }, (_, n) => become({ n, isDone: false })) },
  rules: { node: rules.node({ Go: ({ n }) => become({ n, isDone: true }) }) },
  properties: {
    hay: always(observe({ node: ({ n }) => n }), ({ node }) => {
      if (isFirst) { isFirst = false; beginWork(); }
      if (isWaiting && (isWaiting = !existsSync("worked"))) block(20);
      if (node.join() === "7,11") ${atNeedle};
      return true;
    }),
  },
  scenarios: { only: { parameters: {} } },
});`,
  );
  const run = async (...more: readonly string[]) => {
    const args = ["simulate", "numbers.ts", "--json", ...more];
    const { status, out } = await strategos(args, { cwd: folder, freeMemory: 8_000 });
    const { seconds: _, ...report } = JSON.parse(out);
    return { status, report };
  };
  return { run, hasWorked: () => existsSync(join(folder, "worked")) };
};

const runAlone = cached(async (atNeedle: string) => {
  const { run, hasWorked } = numbers(atNeedle);
  const result = await run("--jobs", "1");
  expect(hasWorked()).toBe(false);
  return result;
});

describe("simulate --jobs", () => {
  it.each([
    ["a violation", "return false", "", 1],
    ["an invalid model", 'throw new Error("needle")', "", 2],
    ["a violation if workers die", "return false", "process.exit(1);", 1],
    ["a violation if workers hang", "return false", "for (;;);", 1],
  ])("reports %s as one process does", async (_, atNeedle, inWorker, status) => {
    const { run, hasWorked } = numbers(atNeedle, inWorker);
    const alone = await runAlone(atNeedle);
    expect(alone.status).toBe(status);
    if (status === 1) expect(alone.report.random.done).toBeGreaterThan(2 * SEARCH_SIZE);
    expect(await run("--jobs", "2")).toEqual(alone);
    expect(hasWorked()).toBe(true);
  });

  it("divides unguided schedules too, and reports them as one process does", async () => {
    const { run, hasWorked } = numbers("return true");
    const args = ["--no-guided", "--runs", String(SEARCH_SIZE + 100)];
    const alone = await run(...args, "--jobs", "1");
    expect(alone.report.random.done).toBe(SEARCH_SIZE + 100);
    expect(await run(...args, "--jobs", "2")).toEqual(alone);
    expect(hasWorked()).toBe(true);
  });

  it("exits with 3 at a timeout", async () => {
    const args = ["--runs", "1000000000", "--jobs", "2", "--timeout", "1"];
    expect(await numbers("return true").run(...args)).toMatchObject({
      status: 3,
      report: { verdict: "budget-exceeded", stopped: "time" },
    });
  });
});
