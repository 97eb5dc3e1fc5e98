/**
 * `store-revision-1` has the files that commit 1d6136cc wrote for `claims.js`, before the store's
 * semantics were corrected. Never write them again: users have such files.
 */
import { cpSync, renameSync, symlinkSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it } from "vitest";
import { filesBelow } from "../../../checks/base/host/paths.ts";
import { root, strategos, strategosHere } from "../../cli/strategos.ts";
import { Project } from "../../docs/project.ts";

const project = new Project();
const run = (command: string) => strategos(command.split(" "), { cwd: project.folder });
const reportOf = async (command: string) =>
  JSON.parse((await strategosHere(command.split(" "), { cwd: project.folder })).out);

beforeAll(() => {
  const stored = join(import.meta.dirname, "store-revision-1");
  // A checkpoint recognises its model only if that imports the same package as the command.
  const installed = join(project.folder, "node_modules/strategos");
  unlinkSync(installed);
  symlinkSync(root, installed);

  cpSync(stored, project.folder, { recursive: true });
  for (const file of filesBelow(stored))
    renameSync(join(project.folder, file), join(project.folder, file.replace(/\.txt$/, "")));
});

const RESUMES = "another version of strategos wrote this; resuming from 18 states";
const RESTARTS = "the store's semantics have been corrected, so a new search replaces the saved";

it.for([
  ["lost", RESUMES],
  ["stale", RESUMES],
  ["stale-condition", RESTARTS],
  ["duplicate", RESTARTS],
  ["drop", RESTARTS],
  ["broken", RESTARTS],
])("a checkpoint restarts only if its states were wrong: %s", async ([scenario, note]) => {
  const command = `check claims.js --scenario ${scenario} --property short --threads 1 --json`;
  const { states, generated, verdict } = await reportOf(command);
  const { out, err } = await run(`${command} --checkpoint checkpoint-${scenario} --resume`);

  expect(err).toContain(note);
  expect(JSON.parse(out)).toMatchObject({ states, generated, verdict });
});

it.for([
  ["no-conflict", "violates"],
  ["unbroken", "violates"],
  ["once", "holds"],
])("a trace and its path replay, but a second reply is ignored: %s", async ([name, outcome]) => {
  const { scenario, counterexample } = JSON.parse(project.read(`${name}/trace.json`));
  const path = `claims.js --scenario ${scenario} --property ${name} --path ${counterexample.path}`;

  for (const source of [`${name}/trace.json`, path])
    expect(await reportOf(`replay ${source} --json`)).toMatchObject({ outcome });
});

it("a trace with an earlier digest gets the present one when it is written again", async () => {
  expect((await run("replay unbroken/trace.json --out again")).out).toContain("another version");
  expect((await run("replay again/trace.json")).out).not.toContain("another version");
});

it("an exported test still finds the conflict of a request with its own duplicate", async () => {
  const [result] = await project.run(["npx vitest run trace.test"]);
  expect(result?.text).toMatch(/violates no-conflict/);
});
