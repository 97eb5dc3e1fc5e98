/** A model that `check` finds is run, whatever its export, or the check does not pass. */
import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import type { CheckAllReport } from "../../checks/results/check-all-report.ts";
import { counter } from "./counter.ts";
import { reported, strategos, strategosHere, temporaryFolder, write } from "./strategos.ts";

const VIOLATED = counter().join("\n").replace("states: 5", "states: 4");
const HOLDING = VIOLATED.replace("most: 5", "most: 1");
const ALL = ["check", "--all", ".", "--jobs", "1"];

const exported = (source: string, as: string, rest = ""): string =>
  source.replace("export default", as) + rest;

const projectWith = (source: string): string => {
  const folder = temporaryFolder();
  write(folder, "package.json", "{}");
  write(folder, "a.ts", HOLDING);
  write(folder, "b.ts", source);
  return folder;
};

it.each([
  ["export const b =", ""],
  ["const b =", "export { b };"],
  ["const make = () =>", "export const b = make();"],
  [
    "export const b =",
    "export default { ...b, scenarios: { three: b.scenarios.three }, bugs: {} };",
  ],
])("a model is run after `%s`", async (as, rest) => {
  const cwd = projectWith(exported(VIOLATED, as, rest));
  const { status, report } = await reported<CheckAllReport>(ALL, { cwd });
  expect([status, report.results.filter(({ ok }) => !ok)]).toMatchObject([
    1,
    [{ module: "b.ts#b", scenario: "many", verdict: "violated" }],
  ]);
  const correct = projectWith(exported(HOLDING, as, rest));
  expect((await strategosHere(ALL, { cwd: correct })).status).toBe(0);
});

it.each([
  ["export const sizes = [3].map(() =>", ");"],
  ["export const make = () =>", ""],
  ["const b =", "export default b; export const more = { large: [{ ...b }] };"],
])("a model that is not run after `%s` fails the check", async (as, rest) => {
  const cwd = projectWith(exported(HOLDING.replace(/;$/, as.endsWith("=") ? ";" : "\n"), as, rest));
  const { status, report } = await reported<CheckAllReport>(ALL, { cwd });
  expect([status, report.notRun]).toMatchObject([3, [{ module: expect.stringMatching(/^b.ts/) }]]);
});

it("every format names a model that was not run, also after a merge", async () => {
  const cwd = projectWith(exported(HOLDING, "export const make = () =>"));
  await strategosHere([...ALL, "--output-file", "all.json"], { cwd });
  for (const [format, pattern] of Object.entries({
    text: /^INCOMPLETE .* 1 found but not run\n {2}b.ts may hold a model/m,
    junit: /classname="b.ts".*\n *<error message="b.ts may hold/,
    github: /^::error file=b.ts,line=1,.*::b.ts may hold/m,
    markdown: /not run: `+ b.ts may hold/,
  }))
    expect(await strategosHere(["merge", "all.json", "--format", format], { cwd })).toMatchObject({
      status: 3,
      out: expect.stringMatching(pattern),
    });
});

it("a module that asks to be ignored is only listed as not covered", async () => {
  const cwd = projectWith(`// strategos-ignore\n${VIOLATED}`);
  expect(await strategosHere([...ALL, "--strict"], { cwd })).toMatchObject({
    status: 0,
    out: expect.stringContaining("any models in b.ts"),
  });
});

it.each([
  ["", 3, ".drafts is hidden"],
  ["// strategos-ignore\n", 0, "any models in .drafts"],
])("a hidden model that begins with %j gives the status %i", async (head, status, text) => {
  const cwd = projectWith("");
  mkdirSync(join(cwd, ".drafts"));
  write(cwd, ".drafts/b.ts", head + VIOLATED);
  expect(await strategosHere(ALL, { cwd })).toMatchObject({
    status,
    out: expect.stringContaining(text),
  });
});

it("workers and the cache keep apart two exports that differ only in a closure", async () => {
  const factory = exported(HOLDING, "const base =");
  const cwd = projectWith(`${factory}
    const make = (max) => model({ ...base, properties: {
      ...properties, low: always(counts, ({ one }) => one[0] < max) } });
    export const safe = make(4);
    export const unsafe = make(3);`);
  for (const cached of [undefined, true]) {
    const args = ["check", "--all", "b.ts", "--jobs", "2", "--cache", "cache", "--json"];
    const { results }: CheckAllReport = JSON.parse((await strategos(args, { cwd })).out);
    expect(results.filter(({ scenario }) => scenario === "three")).toMatchObject([
      { module: "b.ts#safe", ok: true, ...(cached && { cached }) },
      { module: "b.ts#unsafe", verdict: "violated" },
    ]);
  }
});

it("the trace of a named export replays, and its test imports that export", async () => {
  const cwd = projectWith(exported(VIOLATED, "export const b ="));
  await strategosHere(["check", "b.ts#b", "--scenario", "many", "--out", "out"], { cwd });
  expect((await strategosHere(["replay", "out/trace.json"], { cwd })).status).toBe(0);
  expect(readFileSync(join(cwd, "out/trace.test.ts"), "utf8")).toContain(
    'import { b as model } from "../b.js";',
  );
});

it("the workflow passes after init, and fails for a later model in any folder", async () => {
  const cwd = temporaryFolder();
  write(cwd, "package.json", '{ "type": "module" }');
  for (const flags of [[], ["--adapter", "models/lock.js", "client"], ["--sim"], ["--ci"]])
    expect((await strategosHere(["init", ...flags], { cwd })).status).toBe(0);
  const workflow = readFileSync(join(cwd, ".github/workflows/strategos.yml"), "utf8");
  const args = [.../npx strategos (check.*)/.exec(workflow)![1]!.split(" "), "--jobs", "1"];

  expect(args).toContain("--strict");
  expect((await strategosHere(args, { cwd })).status).toBe(0);
  write(cwd, "later.ts", VIOLATED);
  expect((await strategosHere(args, { cwd })).status).toBe(1);
});

it("a named variant of a model that another module exports is run", async () => {
  const scenarios = "{ large: { parameters: { most: 5 } } }";
  const source = `import a from "./a.ts"; export const b = { ...a, bugs: {}, scenarios: ${scenarios} };`;
  const { out } = await strategos([...ALL, "--json"], { cwd: projectWith(source) });
  const { results, notRun } = JSON.parse(out) as CheckAllReport;
  expect(notRun).toBeUndefined();
  expect(results.map(({ scenario }) => scenario)).toContain("large");
});
