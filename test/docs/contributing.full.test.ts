/** Follows CONTRIBUTING.md's steps for adding a protocol, in a copy of this repository. */
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { beforeAll, describe, expect, it } from "vitest";
import { root, temporaryFolder } from "../cli/strategos.ts";
import { blocksOf, applyDiff, pageAt } from "./page.ts";
import { runNode } from "../support/processes.ts";

const SOURCES = ["models", "checks", "impl", "tools/queue", "tools/scripts", "test"];
const FILES = [
  "package.json",
  "tsconfig.json",
  "vitest.config.ts",
  "docs/generated/options.md",
  "dist/pages/index.html",
];
const VITEST = "node_modules/vitest/vitest.mjs";
const copy = temporaryFolder();
const read = (name: string): string => readFileSync(join(copy, name), "utf8");
const write = (name: string, text: string): void => {
  mkdirSync(dirname(join(copy, name)), { recursive: true });
  writeFileSync(join(copy, name), text);
};

/** Runs a program in the repository copy and returns its output. Rejects if it fails. */
const run = async (program: string, ...args: readonly string[]): Promise<string> => {
  const { status, out, err } = await runNode([program, ...args], { cwd: copy });
  if (status !== 0) throw new Error(`${program} failed:\n${out}${err}`);
  return stripVTControlCharacters(out);
};

/** Stubs for the page generators that need the other protocols. */
const NO_PAGES = {
  "tools/scripts/split-brain-page.ts": "export const splitBrainPages = async () => [];",
  "tools/scripts/comparison-page.ts": `export const COMPARISON = "page.md";
export const comparisonPage = async () => "";
`,
};

describe("a protocol added by following CONTRIBUTING.md", () => {
  beforeAll(() => {
    for (const name of [...SOURCES, ...FILES])
      cpSync(join(root, name), join(copy, name), { recursive: true });
    symlinkSync(join(root, "node_modules"), join(copy, "node_modules"), "junction");
    for (const { language, name, text } of blocksOf(pageAt("CONTRIBUTING.md")))
      write(name, language === "diff" ? applyDiff(read(name), text) : text);
    // Generating the pages of the other protocols would take half a minute.
    const alone = read("models/index.ts")
      .replaceAll(/^import (?!type|ping).*\n/gm, "")
      .replaceAll(/models: \[[^\]]*\]/g, (models) =>
        models.includes("ping") ? "models: [ping]" : "models: []",
      );
    write("models/index.ts", alone);
    for (const [name, text] of Object.entries(NO_PAGES)) write(name, text);
    write(
      "models/gallery.ts",
      read("models/gallery.ts").replaceAll(/^ {2}\.\.\.of(?:Protocols|Products)\b.*\n/gm, ""),
    );
  });

  it("is listed, can be checked by name, and gets a page and traces", async () => {
    // Run all commands in one process, since each process would reload all sources.
    const commands = ["list", "check ping"].map(
      (line) => `await run(${JSON.stringify(line)}.split(" "));`,
    );
    const lines = ['import { run } from "./checks/cli/run.ts";', ...commands];
    write("commands.ts", [...lines, 'await import("./tools/scripts/docs.ts");'].join("\n"));
    const printed = await run("commands.ts");
    expect(printed).toMatch(/^ping +1 scenario +1 bug +CONTRIBUTING.md\n/m);
    expect(printed).toMatch(/^PASS.* ping > two-clients: .*as\s+expected$/m);
    expect(read("docs/protocols/README.md")).toContain("[ping](ping.md)");
    expect(read("docs/protocols/ping.md")).toMatch(/^### does-not-wait\n[^]*^counterexample: /m);
  });

  it("passes the tests shared by all protocols", async () => {
    const files = ["test/models/kit/catalogue", "test/impl/adapters.full.test.ts"];
    const printed = await run(VITEST, "run", ...files, "-t", "ping", "--maxWorkers=1");
    expect(printed).toMatch(/Test Files +3 passed/);
  });

  it("compiles", async () => {
    const settings = {
      extends: "./tsconfig.json",
      include: [],
      files: ["models/index.ts", "impl/index.ts"],
    };
    write("tsconfig.added.json", JSON.stringify(settings));
    await run("node_modules/typescript/bin/tsc", "--noEmit", "-p", "tsconfig.added.json");
  });
});
