/** The bounds of the papers, derived from the catalogue's models. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { loadZ3 } from "../../../checks/base/host/host.ts";
import { prove, resilience } from "../../../checks/index.ts";
import { SizeChecker } from "../../../checks/proofs/prove/size-checker.ts";
import { catalogue } from "../../../models/index.ts";
import { refute } from "./refute.ts";

const PUBLISHED = [
  ["reliable-broadcast", "n > 3t"],
  ["srikanth-toueg", "n > 3t"],
  ["binary-value-broadcast", "n > 3t"],
  ["imbs-raynal", "n > 5t"],
  ["bosco", "n > 7t"],
  ["ben-or", "n > 5t"],
  ["ben-or-crash", "n > 2t"],
  ["phase-king", "n > 4t"],
  ["phase-king-three-rounds", "n > 3t"],
] as const;

const modelOf = (name: string) => catalogue.find((entry) => entry.name === name)!;

/** `prove` and `resilience` cross-check one model with the same searches and queries, which run once. */
const shareWork = async (): Promise<void> => {
  const z3 = await loadZ3()!;
  const { check } = z3;
  const answers = new Map<string, ReturnType<typeof check>>();
  vi.spyOn(z3, "check").mockImplementation((script, isOver, effort) =>
    answers.getOrInsertComputed(`${effort} ${script}`, () => check(script, isOver, effort)),
  );

  const search = Reflect.get(SizeChecker.prototype, "search");
  const reports = new Map<string, ReturnType<typeof search>>();
  vi.spyOn(SizeChecker.prototype, "search").mockImplementation(function (
    this: SizeChecker,
    ...query
  ) {
    return reports.getOrInsertComputed(JSON.stringify(query), () => search.apply(this, query));
  });
};
afterEach(() => void vi.restoreAllMocks());

describe("a published bound", () => {
  it.each(PUBLISHED)("is proved, derived and tight: %s needs %s", async (name, condition) => {
    await shareWork();

    const report = await prove(modelOf(name));
    expect(report).toMatchObject({ verdict: "proved", condition, assumptions: [] });
    expect(report.sampled).toBeUndefined();

    expect(await resilience(modelOf(name))).toMatchObject({
      verdict: "proved",
      condition,
      tight: true,
    });
  });

  it("is weaker for Bosco if no node fails", async () => {
    const report = await resilience(modelOf("bosco"), { assume: "f = 0" });
    expect(report).toMatchObject({ condition: "n > 5t", tight: true });
  });

  it("is refuted with a counterexample", async () => {
    const model = modelOf("srikanth-toueg");
    const bug = "joins-a-traitor";
    const { breaks } = model.bugs[bug]!;

    const report = await prove(model, { bug, properties: [breaks] });

    expect(report).toMatchObject({ verdict: "violated", violation: { property: breaks } });
    expect(report.violation?.counterexample).toBeTruthy();
  });

  const bugs = PUBLISHED.flatMap(([name]) =>
    Object.keys(modelOf(name).bugs).map((bug) => [name, bug] as const),
  );

  it.each(bugs)("is refuted for a bug: %s, %s", async (name, bug) => {
    const { breaks } = modelOf(name).bugs[bug]!;
    const { status, trace } = await refute(modelOf(name), breaks, { bug });
    expect(status).toBe("violated");
    expect(trace).toBeTruthy();
  });
});
