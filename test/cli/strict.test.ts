/** A pass of a model rests only on what its scenario states or accepts, and on bounds that are printed. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { assertHolds, bounds, check, checkAll, simulate } from "../../checks/index.ts";
import { loadModel } from "../../checks/io/loaders/load-model.ts";
import { scopeOf } from "../../checks/reports/check/bounds-text.ts";
import { caveatPhrases } from "../../checks/reports/check/caveats.ts";
import { assume, withAssumptions, withVerification } from "../../checks/results/assumptions.ts";
import type { CheckAllReport } from "../../checks/results/check-all-report.ts";
import { conclusionOfReport } from "../../checks/results/conclusion.ts";
import type { CheckReport } from "../../checks/results/report.ts";
import { refusedField } from "../../checks/results/model-caveats.ts";
import lock from "../../checks/templates/models/lock.ts";
import "../../checks/vitest.ts";
import type { Scenario } from "../../models/language/protocol.ts";
import { lateLock } from "./late-lock.ts";
import { reported, strategosHere, temporaryFolder, write } from "./strategos.ts";

const KIND = "few-broken-connections";
const ALL = ["check", "--all", "a.js", "--jobs", "1"];
const ACCEPTS = `accepts: ["${KIND}"]`;

/** A correct lock whose connection breaks without end, so that the search must bound the breaks. */
const openLock = (fields = ""): string =>
  lateLock(fields)
    .replace("held: true", "held: node.open")
    .replace("disconnect: 1", "disconnect: Infinity");

const folderWith = (fields = ""): string => {
  const folder = temporaryFolder();
  write(folder, "a.js", openLock(fields));
  return folder;
};

describe("a pass under an unverified assumption", () => {
  it.each([
    ["", 3],
    ['accepts: ["no-half-open", "purity", "dense-time", "recursion"]', 3],
    [ACCEPTS, 0],
    ["faults: { disconnect: 2 }", 0],
  ])("with { %s } exits with %i", async (fields, status) => {
    const cwd = folderWith(fields);
    for (const args of [["check", "a.js"], ALL, [...ALL, "--strict"], ["cover", "a.js"]])
      expect((await strategosHere(args, { cwd })).status, args.join(" ")).toBe(status);
  });

  it("is refused with the assumption and both remedies, in every format", async () => {
    const cwd = folderWith();
    for (const args of [
      ["check", "a.js"],
      ...["text", "github", "junit", "markdown"].map((format) => [...ALL, "--format", format]),
    ]) {
      const { out } = await strategosHere(args, { cwd });
      expect(out.replaceAll(/\s+/g, " ")).toMatch(
        /it is not verified that no node has more .*small budgets.*; to accept it, add accepts: .*few-broken-connections/,
      );
    }
    expect((await reported(["check", "a.js"], { cwd })).report).toMatchObject({
      verdict: "holds-within-bounds",
      conclusion: "incomplete",
      refused: [{ kind: KIND }],
    });
  });

  it("still prints the assumption once it is accepted", async () => {
    const { out } = await strategosHere(["check", "a.js"], { cwd: folderWith(ACCEPTS) });
    expect(out).toMatch(/\nPASS [^]*\n +assumed +no node has more than 2 broken connections/);
  });

  it("is refused when it comes from the cache", async () => {
    const cwd = folderWith();
    const cached = [...ALL, "--cache", "cache"];
    expect((await strategosHere(cached, { cwd })).status).toBe(3);
    const { status, report } = await reported<CheckAllReport>(cached, { cwd });
    expect([status, report.results]).toMatchObject([3, [{ ok: false, refused: [{ kind: KIND }] }]]);
  });

  it("is refused after --update has rewritten its count", async () => {
    const cwd = folderWith('expect: { verdict: "holds-within-bounds", states: 1 }');
    const { report } = await reported([...ALL, "--update"], { cwd });
    expect(report).toMatchObject({ conclusion: "incomplete", results: [{ ok: false }] });
  });

  it("stays refused in merged shards, of which all or none must be strict", async () => {
    const cwd = folderWith();
    const shard = (index: number, file: string, ...more: string[]) =>
      strategosHere([...ALL, "--shard", `${index}/2`, "--output-file", file, ...more], { cwd });
    await shard(1, "1.json");
    await shard(2, "2.json");
    await shard(1, "strict.json", "--strict");
    expect((await strategosHere(["merge", "1.json", "2.json"], { cwd })).status).toBe(3);
    expect((await strategosHere(["merge", "strict.json", "2.json"], { cwd })).status).toBe(2);
  });

  it("fails a test, negated or not", async () => {
    const { model } = await loadModel(join(folderWith(), "a.js"));
    await expect(assertHolds(model)).rejects.toThrow(KIND);
    await expect(expect(model).toHold()).rejects.toThrow(KIND);
    await expect(expect(model).not.toViolate("freed")).rejects.toThrow(KIND);
    await expect(expect(model).not.toHold()).rejects.toThrow("it holds");
    expect((await checkAll(model)).results).toMatchObject([{ ok: false }]);
    await assertHolds((await loadModel(join(folderWith(ACCEPTS), "a.js"))).model);
  });

  it.each([
    ["", 3, [KIND]],
    [ACCEPTS, 0, []],
  ])("in a grid with { %s } exits with %i", async (fields, status, kinds) => {
    const cwd = temporaryFolder();
    const source = openLock(fields)
      .replace("become,", "become, int,")
      .replace("parameters: S.Struct({})", "parameters: S.Struct({ size: int(1, 2) })");
    write(cwd, "a.js", source.replace("parameters: {}", "parameters: { size: 1 }"));
    const args = ["bounds", "a.js", "--param", "size=1..2", "--jobs", "1"];
    expect((await strategosHere(args, { cwd })).status).toBe(status);

    const { model } = await loadModel(join(cwd, "a.js"));
    const { refused = [] } = await bounds(model, { axes: { size: "1..2" } });
    expect(refused.map(({ kind }) => kind)).toEqual(kinds);
  });
});

it("a scenario cannot accept an unknown name", async () => {
  const cwd = folderWith('accepts: ["few-broken-connection"]');
  expect(await strategosHere(["check", "a.js"], { cwd })).toMatchObject({
    status: 2,
    err: expect.stringContaining(`did you mean "${KIND}"?`),
  });
});

const pass = await check(lock);
const unjudged = { properties: [{ ...pass.properties[0]!, status: "not-judged" as const }] };
const skip = { skip: ["fenced"] };
const sample = withAssumptions({}, [assume("recursion")]);
const otherOrder = withVerification(assume("inbox-order"), "other-inbox-order", "a is violated");

it.each<[Partial<CheckReport>, Partial<Scenario>, string, string]>([
  [sample, {}, "incomplete", "incomplete"],
  [sample, { accepts: ["recursion"] }, "passed", "passed"],
  [withAssumptions({}, [otherOrder]), {}, "failed", "failed"],
  [withAssumptions({}, [assume("strong-fairness", "Lock")]), {}, "passed", "passed"],
  [withAssumptions({}, [assume("valid-recorders")]), {}, "passed", "passed"],
  [withAssumptions({}, [assume("queue-inputs", "all is equal")]), {}, "incomplete", "incomplete"],
  [{ assumptions: ["a text without data"] }, {}, "incomplete", "incomplete"],
  [{ sampled: ["purity: 1 of 2"] }, {}, "passed", "passed"],
  [unjudged, { accepts: ["skipped-properties"] }, "incomplete", "incomplete"],
  [unjudged, skip, "passed", "incomplete"],
  [unjudged, { ...skip, accepts: ["skipped-properties"] }, "passed", "passed"],
])("a pass with %j and the scenario %j has %s, and %s if strict", (fields, scenario, ...both) => {
  const scenarios = { [pass.scenario]: { parameters: {}, ...scenario }, other: { parameters: {} } };
  const model = { ...lock, scenarios };
  const report = { ...pass, ...fields };
  const conclusions = [false, true].map((isStrict) =>
    conclusionOfReport({ ...report, ...refusedField(model, report, isStrict) }),
  );
  expect(conclusions).toEqual(both);
});

it("an ending has the assumptions that can hide no failure only if it is verbose", () => {
  const caveats = withAssumptions({}, [assume("valid-recorders"), assume("bounds-end-runs")]);
  expect(caveatPhrases(caveats)).toEqual(caveats.assumptions!.slice(1));
  expect(caveatPhrases(caveats, true)).toEqual(caveats.assumptions);
});

it.each([
  ["pbft-one-slot", 1, true],
  ["pbft-one-slot", 0, false],
  ["fab", 1, false],
  ["bracha", 1, false],
])("%s with %i traitors bounds the size of their certificates: %s", async (name, traitors, is) => {
  const { model } = await loadModel(name);
  const scenario = Object.keys(model.scenarios)[0]!;
  const { boundsOfPass } = scopeOf(model, { scenario, parameters: { traitors } });
  expect(boundsOfPass!.join().includes("exactly a quorum of signatures")).toBe(is);
});

it.each<[string, () => Promise<void>]>([
  ['unknown option "stirct"', () => expect(lock).toHold({ stirct: true } as never)],
  ['unknown option "within"', () => expect(lock).toHold({ within: 3 } as never)],
  ['unknown option "seek"', () => expect(lock).toHold({ seek: "saves-twice" } as never)],
  ["strict: expected true or false", () => expect(lock).toHold({ strict: "no" } as never)],
  ["at least one name", () => expect(lock).toHold({ bug: "no-fence", properties: [] })],
  ["must be an object", () => expect(lock).toReach("saves-twice", 3 as never)],
  ["checks only", () => expect(lock).toReach("saves-twice", { properties: ["fenced"] })],
  ["checks only", () => expect(lock).not.toViolate("fenced", { properties: ["saves-twice"] })],
  ["the property first", () => expect(lock).not.toViolate(...([{}, {}] as unknown as []))],
])("a matcher refuses what it would ignore: %s", (message, match) =>
  expect(match()).rejects.toThrow(message),
);

it("refuses an option that the library would otherwise ignore on its way to a pass", async () => {
  const faults = { faults: { duplicate: 1 } };
  await expect(simulate(lock, faults as never)).rejects.toThrow(/^faults: simulate takes/);
  await expect(checkAll(lock, { mutate: true } as never)).rejects.toThrow(/tries no mutants/);
});
