/** Tests the library function `checkAll`, which checks every scenario and bug of a model. */
import { describe, expect, it } from "vitest";
import {
  checkAll,
  UsageError,
  type CheckAllOptions,
  type CheckAllReport,
  type CheckResult,
} from "../../../checks/index.ts";
import { mergeReports } from "../../../checks/analyses/suite/merge-reports.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import { document } from "../../cli/strategos.ts";
import { counter, graph } from "../../support/toys.ts";

const walk = graph({ a: ["b"], b: ["a"] });
const count = counter({ add: 3, tick: 3 });

const named = ({ results }: Pick<CheckAllReport, "results">): readonly string[] =>
  results.map(({ model, scenario, bug }) => `${model} ${bug ?? scenario}`);

/** Zeroes the time and memory measurements, which vary between runs. */
const timeless = (results: readonly object[]): readonly object[] =>
  results.map((result) => ({ ...result, seconds: 0, memory: 0 }));

describe("checkAll", () => {
  it("returns the document that check --all prints as JSON", async () => {
    const report = await checkAll(twoPhaseCommit);
    const { results, conclusion, ...head } = await document(["check", "--all", "two-phase-commit"]);
    expect(conclusion).toBe("passed");
    expect(report).toMatchObject(head);
    expect(Object.keys(report)).toEqual(["version", "results"]);
    expect(timeless(report.results)).toEqual(timeless(results as readonly object[]));
    expect(report.results.every(({ ok }) => ok)).toBe(true);
  });

  it("checks several models in order, and calls onResult after each check", async () => {
    const reported: CheckResult[] = [];
    const report = await checkAll([walk, count], { onResult: (result) => reported.push(result) });
    expect(named(report)).toEqual(["graph only", "counter only"]);
    expect(named({ results: reported })).toEqual(named(report));
  });

  it("names the count that differs from the expected one", async () => {
    const expected = { verdict: "holds-within-bounds", states: 9 } as const;
    const scenarios = { only: { parameters: {}, expect: expected } };
    const { results } = await checkAll({ ...walk, scenarios });
    expect(results).toMatchObject([{ ok: false, differences: ["states: expected 9, actual 2"] }]);
  });

  it("lists a skipped nightly bug with a scenario field, even if it names no scenario", async () => {
    const bugs = { late: { breaks: "anything", nightly: true } };
    const { nightly } = await checkAll({ ...walk, bugs } as never);
    expect(nightly).toEqual([{ model: "graph", scenario: "", bug: "late" }]);
  });

  it("reports the memory of the process for each check", async () => {
    const { results } = await checkAll([walk, count]);
    // A bare Node process already uses about 30 MiB.
    expect(results.map(({ memory = 0 }) => memory > 20 * 2 ** 20)).toEqual([true, true]);
  });

  it("applies search limits to each check separately", async () => {
    const { results } = await checkAll([walk, count], { maxStates: 1 });
    expect(results).toMatchObject([
      { verdict: "budget-exceeded", states: 1, stopped: "states", ok: false },
      { verdict: "budget-exceeded", states: 1, stopped: "states", ok: false },
    ]);
  });

  it("reports progress with the position of the check and the total", async () => {
    const reported = new Set<string>();
    await checkAll([walk, count], {
      onProgress: (_, { model, place, count: all }) => reported.add(`${model} ${place}/${all}`),
    });
    expect([...reported]).toEqual(["graph 1/2", "counter 2/2"]);
  });

  it("stops after the current check when its signal is aborted", async () => {
    const controller = new AbortController();
    const options: CheckAllOptions = {
      signal: controller.signal,
      onResult: () => controller.abort(),
    };
    const report = await checkAll([walk, count], options);
    expect(report.interrupted).toBe(true);
    expect(named(report)).toEqual(["graph only"]);
  });

  it("throws if there is nothing to check", async () => {
    await expect(async () => checkAll([])).rejects.toThrow(UsageError);
  });
});

describe("shards of checkAll", () => {
  it.each([{ index: 0, count: 2 }, { index: 3, count: 2 }, "1/2"])(
    "reject %j, which would check nothing",
    async (shard) => {
      const options = { shard } as unknown as Parameters<typeof checkAll>[1];
      await expect(checkAll(walk, options)).rejects.toThrow("shard: expected { index, count }");
    },
  );

  it("merge into the results of the unsharded run", async () => {
    const [whole, ...shards] = await Promise.all([
      checkAll([twoPhaseCommit, walk]),
      ...[1, 2].map((index) => checkAll([twoPhaseCommit, walk], { shard: { index, count: 2 } })),
    ]);
    const parts = shards.map((report, at) => ({ file: `${at}.json`, document: report }));
    expect(named(shards[0]!)).toHaveLength(5);
    const merged = [...mergeReports(parts).models.values()].flat();
    expect(timeless(merged)).toEqual(timeless(whole.results));
  });
});
