/** When a host without the option `cwd` runs in its project's folder. */
import { expect, test } from "vitest";
import { type HostOptions, simulate, world, type WorldBuilder } from "../../../checks/sim.ts";
import { project } from "../modules/project.ts";

const READ = 'fs.readFileSync("settings")';

const start = (code: string, options: (w: WorldBuilder) => HostOptions = () => ({})) => {
  const folder = project({ "main.cjs": `const fs = require("node:fs"); ${code}`, settings: "" });
  const subject = world((w) => {
    for (const name of ["a", "B"]) w.host(name, options(w), (host) => host.import("./main.cjs"));
  });
  return simulate({ ...subject, file: `${folder}/world.ts` }, { runs: 5 });
};

test("hosts that fail without a file of their project run there, which the verdict says", async () => {
  const { reason, problem, assumptions } = await start(READ);
  expect([reason, problem]).toEqual([null, null]);
  for (const name of ["a", "B"])
    expect(assumptions.join()).toContain(
      `${name} runs in its project's folder, as with { cwd: "." }`,
    );
});

test("the option `cwd` needs no assumption", async () => {
  const { reason, problem, assumptions } = await start(READ, () => ({ cwd: "." }));
  expect([reason, problem]).toEqual([null, null]);
  expect(assumptions.join()).not.toContain("project's folder");
});

test("a host that tolerates the missing file stays in /, with a warning", async () => {
  const { reason, warnings } = await start(`require("node:assert").throws(() => ${READ})`);
  expect(reason).toBeNull();
  expect(warnings.join()).toContain("the option `cwd`");
});

test("an absent file, an absolute path and a chosen disk still give ENOENT", async () => {
  for (const { reason, assumptions } of [
    await start('fs.readFileSync("absent")'),
    await start('fs.readFileSync("/settings")'),
    await start(READ, (w) => ({ disk: w.disk() })),
  ]) {
    expect(reason).toContain("ENOENT");
    expect(assumptions.join()).not.toContain("project's folder");
  }
});
