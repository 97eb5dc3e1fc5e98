/** Tests checkpoints that another build has written. */
import { cpSync, readdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { minifySync } from "rolldown/utils";
import { describe, expect, it } from "vitest";
import { withoutComments } from "../../../checks/io/modules/bare-code.ts";
import { builtSources } from "../../cli/built-sources.ts";
import { root, strategos, temporaryFolder } from "../../cli/strategos.ts";
import { ended, start } from "../../support/processes.ts";
import { project } from "../cache/project.ts";
import { COMPUTED, DESTRUCTURED, NAMED } from "./buffer.ts";

const RESUME = ["--checkpoint", "saved", "--resume"];

const copyOfBuild = (): string => {
  const cwd = temporaryFolder();
  for (const part of ["dist", "package.json"])
    cpSync(join(root, part), join(cwd, part), { recursive: true });
  symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"));
  return cwd;
};

describe("a checkpoint of a catalogue model", () => {
  it("survives comments and renamed chunks in the build, but no change of the model", async () => {
    const cwd = copyOfBuild();
    const args = ["dist/checks/cli/main.js", "check", "two-phase-commit", ...RESUME];
    const run = (states: string) =>
      ended(start(process.execPath, [...args, "--max-states", states], { cwd }));
    const edit = (file: string, change: (text: string) => string): void => {
      const text = readFileSync(join(cwd, "dist", file), "utf8");
      if (change(text) !== text) writeFileSync(join(cwd, "dist", file), change(text));
    };
    const rename = (old: string, name: string): void => {
      renameSync(join(cwd, "dist/chunks", old), join(cwd, "dist/chunks", name));
      for (const file of readdirSync(join(cwd, "dist"), { encoding: "utf8", recursive: true }))
        if (file.endsWith(".js") && !file.startsWith("models/two"))
          edit(file, (text) => text.replaceAll(`/${old}"`, `/${name}"`));
    };
    await run("20");
    edit("chunks/two-phase-commit.js", (text) => `// It's new.\n${text.replace("=>", "=> /**/")}`);
    rename("collections.js", "sets.js");
    rename("two-phase-commit.js", "commit.js");
    expect((await run("30")).err).toMatch(/resuming from 20 states\n.* continues from 30 states/);
    edit("chunks/commit.js", (text) => text.replace(".every(", ".some("));
    expect((await run("40")).err).toContain("the checkpoint may be of another model");
  });

  it("depends on all code of the catalogue's chunks", () => {
    const chunks = [...builtSources()]
      .filter(([, sources]) => sources.some((source) => /^models\/(?!language)/.test(source)))
      .map(([file]) => readFileSync(file, "utf8"));
    const printed = (text: string): string =>
      minifySync("a.js", text, { compress: false, mangle: false }).code;
    expect(chunks.length).toBeGreaterThan(50);
    for (const text of chunks) expect(printed(withoutComments(text))).toBe(printed(text));
  });
});

describe("a checkpoint of an earlier wording of a catalogue model", () => {
  /** Never write these again: users have such files. That of Oral Messages has format 1. */
  const copyCheckpoint = (name: string, cwd: string): void =>
    cpSync(new URL(`reworded/${name}`, import.meta.url), join(cwd, "saved"), { recursive: true });

  it("is searched again for raft, and then resumed", async () => {
    const cwd = temporaryFolder();
    copyCheckpoint("raft", cwd);
    const args = ["check", "raft", "--bug=votes-twice", ...RESUME, "--json"];
    const { out, err } = await strategos(args, { cwd });

    expect(err).toMatch(/searching again through 30 states[^]*resuming from 30 states/);
    expect(JSON.parse(out)).toMatchObject({ verdict: "violated", counterexample: { length: 6 } });
  });

  it.each([
    ["paxos", "--scenario=two-ballots", 315],
    ["pbft", "--scenario=one-view", 382],
  ])("is searched again for %s, which has a newer property", async (name, choice, states) => {
    const cwd = temporaryFolder();
    copyCheckpoint(name, cwd);
    const { out, err } = await strategos(["check", name, choice, ...RESUME, "--json"], { cwd });

    expect(err).toMatch(/searching again through 30 states[^]*resuming from 30 states/);
    expect(JSON.parse(out)).toMatchObject({ verdict: "holds-within-bounds", states });
  });

  it("is replaced for oral-messages, whose traitors can now repeat themselves", async () => {
    const cwd = temporaryFolder();
    copyCheckpoint("oral-messages", cwd);
    const args = ["check", "oral-messages", "--scenario=four-generals-one-traitor", ...RESUME];
    const { out, err } = await strategos([...args, "--json"], { cwd });

    expect(err).toContain("a traitor can now repeat");
    expect(JSON.parse(out)).toMatchObject({ verdict: "holds-within-bounds", states: 222 });
  });

  it("is refused if a rule has changed too", async () => {
    const cwd = copyOfBuild();
    copyCheckpoint("paxos", cwd);
    const chunk = join(cwd, "dist/chunks/paxos.js");
    writeFileSync(chunk, readFileSync(chunk, "utf8").replace("(parameters.prepare,", "(1,"));
    const args = ["dist/checks/cli/main.js", "check", "paxos", "--scenario=two-ballots", ...RESUME];
    const { err } = await ended(start(process.execPath, args, { cwd }));

    expect(err).toContain("has changed");
    expect(err).toContain("it now has other states");
  });
});

describe("a checkpoint that the program wrote in format 1", () => {
  /** Never write these again: users have such files. Each was written with a capacity of 3. */
  const resumed = (name: string, text: string | null, CAPACITY = "3") => {
    const cwd = project(text === null ? {} : { "a.ts": text });
    const saved = new URL(`format-1-programs/${name}`, import.meta.url);
    cpSync(saved, join(cwd, "saved"), { recursive: true });
    const args = ["check", text === null ? name : "a.ts", ...RESUME, "--json"];
    return strategos(args, { cwd, env: { CAPACITY } });
  };

  it.each([
    ["two-phase-commit", null, undefined],
    // No state of the buffer exceeds a capacity of 3, so a fresh check is vacuous too.
    ["named", NAMED, [expect.objectContaining({ kind: "always-true" })]],
  ])("is resumed for %s", async (name, text, refusals) => {
    const { out, err } = await resumed(name, text);
    const { verdict, assumptions, refused } = JSON.parse(out);
    expect(err).toContain("resuming from");
    expect([verdict, assumptions, refused]).toEqual(["holds-within-bounds", undefined, refusals]);
  });

  it.each([
    ["destructured", "not notice that the model reads the environment variable", DESTRUCTURED],
    ["named", "the environment variable CAPACITY has changed", NAMED],
    ["computed", "not notice that the model reads the environment variable", COMPUTED],
  ])("is refused for %s with another capacity", async (name, reason, text) => {
    const { status, err } = await resumed(name, text, "1");
    expect([status, err]).toEqual([2, expect.stringContaining(reason)]);
  });
});
