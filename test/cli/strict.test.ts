/** `--strict`, and `strict` in tests, refuse a pass that rests on what its scenario does not accept. */
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { assertHolds, check, checkAll, simulate } from "../../checks/index.ts";
import { loadModel } from "../../checks/io/loaders/load-model.ts";
import { assume, withAssumptions } from "../../checks/results/assumptions.ts";
import type { CheckAllReport } from "../../checks/results/check-all-report.ts";
import { SAMPLED_DENSE_TIME } from "../../checks/results/constants.ts";
import type { CheckReport } from "../../checks/results/report.ts";
import { refusedField } from "../../checks/results/strict.ts";
import lock from "../../checks/templates/models/lock.ts";
import "../../checks/vitest.ts";
import type { Scenario } from "../../models/language/protocol.ts";
import { lateLock } from "./late-lock.ts";
import { reported, strategosHere, temporaryFolder, write } from "./strategos.ts";

const KIND = "no-read-after-close";
const ALL = ["check", "--all", "a.js", "--jobs", "1"];

const folderWith = (fields = ""): string => {
  const folder = temporaryFolder();
  write(folder, "a.js", lateLock(fields));
  return folder;
};

describe("a pass under an assumption", () => {
  it.each([
    ["", 3],
    ['accepts: ["no-half-open"]', 3],
    [`accepts: ["${KIND}"]`, 0],
    ["connections: { readsAfterClose: [] }", 0],
    ['connections: { readsAfterClose: ["server"] }', 1],
  ])("with { %s } exits with %i", async (fields, status) => {
    const cwd = folderWith(fields);
    expect((await strategosHere(["check", "a.js", "--strict"], { cwd })).status).toBe(status);
    expect((await strategosHere([...ALL, "--strict"], { cwd })).status).toBe(status);
  });

  it("is refused with the assumption and both remedies, in every format", async () => {
    const cwd = folderWith();
    for (const args of [
      ["check", "a.js"],
      ...["text", "github", "junit", "markdown"].map((format) => [...ALL, "--format", format]),
    ]) {
      const { out } = await strategosHere([...args, "--strict"], { cwd });
      expect(out.replaceAll(/\s+/g, " ")).toMatch(
        /rests on the assumption that no message .*state it in connections.readsAfterClose; to accept it, add accepts: .*no-read-after-close/,
      );
    }
    expect((await reported(["check", "a.js", "--strict"], { cwd })).report).toMatchObject({
      verdict: "holds-within-bounds",
      conclusion: "incomplete",
      refused: [{ kind: KIND }],
    });
  });

  it("is refused when it comes from the cache, and still passes without --strict", async () => {
    const cwd = folderWith();
    const cached = [...ALL, "--cache", "cache"];
    expect((await strategosHere(cached, { cwd })).status).toBe(0);
    const { status, report } = await reported<CheckAllReport>([...cached, "--strict"], { cwd });
    expect([status, report.results]).toMatchObject([3, [{ ok: false, refused: [{ kind: KIND }] }]]);
    expect((await strategosHere(cached, { cwd })).status).toBe(0);
  });

  it("is refused after --update has rewritten its count", async () => {
    const cwd = folderWith('expect: { verdict: "holds-within-bounds", states: 1 }');
    const { report } = await reported([...ALL, "--strict", "--update"], { cwd });
    expect(report).toMatchObject({ conclusion: "incomplete", results: [{ ok: false }] });
  });

  it("stays refused in merged shards, which must all be strict", async () => {
    const cwd = folderWith();
    const shard = (index: number, file: string, ...more: string[]) =>
      strategosHere([...ALL, "--shard", `${index}/2`, "--output-file", file, ...more], { cwd });
    await shard(1, "1.json", "--strict");
    await shard(2, "2.json", "--strict");
    await shard(1, "lax.json");
    expect((await strategosHere(["merge", "1.json", "2.json"], { cwd })).status).toBe(3);
    expect((await strategosHere(["merge", "lax.json", "2.json"], { cwd })).status).toBe(2);
  });

  it("fails a strict test, negated or not", async () => {
    const { model } = await loadModel(join(folderWith(), "a.js"));
    const strict = { strict: true };
    await assertHolds(model);
    await expect(assertHolds(model, strict)).rejects.toThrow(KIND);
    await expect(expect(model).toHold(strict)).rejects.toThrow(KIND);
    await expect(expect(model).not.toViolate("freed", strict)).rejects.toThrow(KIND);
    await expect(expect(model).not.toHold(strict)).rejects.toThrow("it holds");
    expect((await checkAll(model, strict)).results).toMatchObject([{ ok: false }]);
  });
});

it.each([
  ["no-read-after-closed", `did you mean "${KIND}"?`],
  ["recursion", "accepts: recursion is a sample, which cannot be accepted"],
])("a scenario cannot accept %s", async (name, message) => {
  const cwd = folderWith(`accepts: ["${name}"]`);
  expect(await strategosHere(["check", "a.js"], { cwd })).toMatchObject({
    status: 2,
    err: expect.stringContaining(message),
  });
});

it("a grid is refused if one of its cells is", async () => {
  const cwd = temporaryFolder();
  const sized = "parameters: S.Struct({ size: int(1, 2) })";
  const source = lateLock()
    .replace("become,", "become, int,")
    .replace("parameters: S.Struct({})", sized);
  write(cwd, "a.js", source.replace("parameters: {}", "parameters: { size: 1 }"));
  const args = ["bounds", "a.js", "--param", "size=1..2", "--jobs", "1"];
  expect((await strategosHere(args, { cwd })).status).toBe(0);
  expect((await strategosHere([...args, "--strict"], { cwd })).status).toBe(3);
});

const pass = await check(lock);
const unjudged = { properties: [{ ...pass.properties[0]!, status: "not-judged" as const }] };
const skip = { skip: ["fenced"] };

it.each<[Partial<CheckReport>, Partial<Scenario>, string[]]>([
  [withAssumptions({}, [assume("recursion")]), { accepts: ["recursion"] }, ["recursion"]],
  [withAssumptions({}, [assume("strong-fairness", "Lock")]), {}, []],
  [withAssumptions({}, [assume("queue-inputs", "inputs are equal")]), {}, ["queue-inputs"]],
  [{ assumptions: ["a text without data"] }, {}, ["unnamed"]],
  [{ sampled: [SAMPLED_DENSE_TIME, "purity: 1 of 2"] }, {}, ["dense-time", "purity"]],
  [{ sampled: [SAMPLED_DENSE_TIME] }, { accepts: ["dense-time"] }, []],
  [unjudged, { accepts: ["skipped-properties"] }, ["unchecked-property"]],
  [unjudged, skip, ["skipped-properties"]],
  [unjudged, { ...skip, accepts: ["skipped-properties"] }, []],
])("of a pass with %j and the scenario %j, strict refuses %j", (fields, scenario, kinds) => {
  const model = { ...lock, scenarios: { [pass.scenario]: { parameters: {}, ...scenario } } };
  const { refused = [] } = refusedField(model, { ...pass, ...fields }, true);
  expect(refused.map(({ kind }) => kind)).toEqual(kinds);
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
