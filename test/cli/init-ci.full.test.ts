/** The workflow that `init --ci` writes. Its commands run here as they would on a runner. */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { Project } from "../docs/project.ts";
import { findOldActions } from "../tidy/workflows.ts";
import { strategos, strategosHere } from "./strategos.ts";

const FILE = ".github/workflows/strategos.yml";

const commandsOf = (workflow: string): readonly string[] =>
  [...workflow.matchAll(/- run: (.*)/g)].map(([, text = ""]) =>
    text.startsWith('"') ? JSON.parse(text) : text,
  );

describe("init --ci", () => {
  it("checks each model, from the cache if it can, and no other file", async () => {
    const project = new Project();
    await strategosHere(["init"], { cwd: project.folder });
    const lock = project.read("models/lock.js");
    project.write("models/it's #2/broken.js", lock.replace("store },", "store: unfenced },"));
    project.write("models/shared.js", 'export { int } from "strategos/model";\n');
    project.write("models/user.js", 'throw new Error("no database");\n');
    expect((await strategos(["init", "--ci"], { cwd: project.folder })).status).toBe(0);
    const text = project.read(FILE);
    expect(findOldActions([{ path: FILE, text }])).toEqual([]);
    const [install, ...checks] = commandsOf(text);
    expect([install, checks.pop()]).toEqual(["npm ci", "npx vitest run"]);
    const [first, second] = await project.run([...checks, ...checks]);
    expect(first).toMatchObject({ status: 1, text: expect.stringContaining("::error file=") });
    expect(second).toMatchObject({ status: 1, text: expect.stringContaining("4 from the cache") });
  });

  it("writes at the root of the repository, and runs in the folder of the package", async () => {
    const project = new Project();
    mkdirSync(join(project.folder, ".git"));
    project.write("lib/package.json", '{ "type": "module", "devDependencies": { "vitest": "5" } }');
    const cwd = join(project.folder, "lib");
    await strategosHere(["init"], { cwd });
    expect((await strategos(["init", "--ci"], { cwd })).out).toContain(`wrote ../${FILE}\n`);
    const text = project.read(FILE);
    expect(text).toContain("working-directory: lib\n");
    expect(text.match(/(?<=path: ).*cache/g)).toEqual([
      "lib/.strategos-cache",
      "lib/.strategos-cache",
    ]);
    expect(commandsOf(text).slice(1)).toEqual([
      "npx strategos check --all . --strict --cache .strategos-cache --format github",
      "npx vitest run",
    ]);
  });

  it.each([
    [
      [],
      "there is no model, and no world or test that imports strategos; npx strategos init writes one",
    ],
    [["--sim"], "--ci and --sim are mutually exclusive; run init for each"],
  ])("writes nothing that would check nothing: %j", async (more, message) => {
    const { folder: cwd } = new Project();
    const { status, err } = await strategosHere(["init", "--ci", ...more], { cwd });
    expect({ status, err }).toEqual({ status: 2, err: `strategos: ${message}\n` });
    expect(existsSync(join(cwd, ".github"))).toBe(false);
  });
});
