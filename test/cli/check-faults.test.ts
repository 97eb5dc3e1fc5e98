/** `check --fault` and the option `faults` act as an edit of the scenario's budgets would. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { check, replay } from "../../checks/index.ts";
import type { CheckReport } from "../../checks/results/report.ts";
import "../../checks/vitest.ts";
import commit from "../../models/commit/two-phase-commit.ts";
import type { Faults } from "../../models/language/protocol.ts";
import { reported, strategosHere, temporaryFolder } from "./strategos.ts";

const CHECK = ["check", "two-phase-commit", "--param", "participants=1", "--threads", "1"];
const parameters = { participants: 1 };

const resultOf = ({ verdict, property, states, generated }: CheckReport) => ({
  verdict,
  property,
  states,
  generated,
});

it.each<[string, string, Faults]>([
  ["nobody-crashes", "crash", { crash: 1 }],
  [
    "nobody-crashes",
    "crash.participant=1,drop=unlimited",
    { crash: { participant: 1 }, drop: Infinity },
  ],
  ["coordinator-crashes", "duplicate=1", { duplicate: 1 }],
])("%s with --fault %s equals the edited scenario", async (scenario, flag, faults) => {
  const written = commit.scenarios[scenario]!;
  const edited = { ...written, faults: { ...written.faults, ...faults } };
  const options = { scenario, parameters };
  const expected = resultOf(await check({ ...commit, scenarios: { [scenario]: edited } }, options));
  expect(expected).not.toEqual(resultOf(await check(commit, options)));

  const { report } = await reported<CheckReport>([
    ...CHECK,
    "--scenario",
    scenario,
    "--fault",
    flag,
  ]);
  expect(resultOf(report)).toEqual(expected);
  expect(resultOf(await check(commit, { ...options, faults }))).toEqual(expected);
});

it("a matcher injects the faults, and the report replays with them", async () => {
  const options = { parameters: { participants: 2 }, faults: { crash: 1 } };
  await expect(expect(commit).toHold(options)).rejects.toThrow("--fault crash=1");
  const { counterexample, ...report } = await check(commit, options);
  expect(replay(commit, { ...report, counterexample: counterexample! }).outcome).toBe("violates");
});

it("the saved trace and the printed path replay with the faults", async () => {
  const cwd = temporaryFolder();
  const args = ["check", "two-phase-commit", "--fault", "crash", "--out", "out", "--verbose"];
  const { status, out } = await strategosHere(args, { cwd });
  const path = /strategos (replay two-phase-commit --path .*)/.exec(out)![1]!.split(" ");

  expect(status).toBe(1);
  expect((await strategosHere(path, { cwd })).status).toBe(0);
  expect((await strategosHere(["replay", "out/trace.json"], { cwd })).status).toBe(0);
  expect(readFileSync(join(cwd, "out/trace.test.ts"), "utf8")).toContain("faults: { crash: 1 }");
});

it("a checkpoint is not resumed with other faults", async () => {
  const cwd = temporaryFolder();
  const args = [...CHECK, "--checkpoint", "saved"];
  await strategosHere([...args, "--max-states", "5"], { cwd });
  expect(await strategosHere([...args, "--resume", "--fault", "crash"], { cwd })).toMatchObject({
    status: 2,
    err: expect.stringContaining("without --fault"),
  });
});

it.each([
  [["--fault", "crahs"], 'unknown fault "crahs"; did you mean "crash"?'],
  [["--fault", "crash.nobody"], '"nobody"'],
  [["--fault", "crash=many"], "--fault: expected NAME[=N]"],
  [["--fault", "crash", "--all"], "--all cannot be combined with --fault"],
])("refuses %j", async (args, message) => {
  expect(await strategosHere(["check", "two-phase-commit", ...args])).toMatchObject({
    status: 2,
    err: expect.stringContaining(message),
  });
});
