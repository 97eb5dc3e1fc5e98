import { fileURLToPath } from "node:url";
import { describe, expect, it } from "vitest";
import { findCycles, findForbiddenImports, findHostAccess, findNodeInPages } from "./imports.ts";
import { isProgram, readSources, toCode, type Code } from "./source.ts";
import {
  findAmbiguousNames,
  findBannedSpellings,
  findBannedWords,
  findMachinePaths,
} from "./words.ts";
import { findOldActions } from "./workflows.ts";

const sources = readSources(fileURLToPath(new URL("../..", import.meta.url)));
const programs = sources.filter(isProgram).map(toCode);

const KEBAB = /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.[a-z0-9]+(?:-[a-z0-9]+)*)*$/;

function findOddNames(files: readonly Code[]): string[] {
  return files
    .filter(({ path }) => !path.split("/").every((name) => KEBAB.test(name)))
    .map(({ path }) => `${path}:1 is not named in kebab-case`);
}

describe("this repository", () => {
  it("has only imports that the layering rules allow", () => {
    expect(findForbiddenImports(programs)).toEqual([]);
  });

  it("has no import cycle", () => {
    expect(findCycles(programs)).toEqual([]);
  });

  it("uses clocks, randomness and `process` only in platform modules", () => {
    expect(findHostAccess(programs)).toEqual([]);
  });

  it("has pages that run without Node", () => {
    expect(findNodeInPages(programs)).toEqual([]);
  });

  it("has no banned words in models", () => {
    expect(findBannedWords(programs)).toEqual([]);
  });

  it("has no banned spellings", () => {
    expect(findBannedSpellings(programs)).toEqual([]);
  });

  it("names its files in kebab-case", () => {
    expect(findOddNames(programs)).toEqual([]);
    expect(findOddNames([file("checks/stateStore.ts")])).toHaveLength(1);
  });

  it("exports each name from one file of checks", () => {
    expect(findAmbiguousNames(programs)).toEqual([]);
    const twice = ["checks/a.ts", "checks/b.ts"].map((path) => file(path, "export type Move = 1;"));
    expect(findAmbiguousNames(twice)).toEqual([
      "checks/b.ts:1 Move is also exported by checks/a.ts",
    ]);
  });

  it("contains no paths or addresses of a developer's machine", () => {
    expect(findMachinePaths(sources)).toEqual([]);
  });

  it("uses GitHub actions that are still supported", () => {
    expect(findOldActions(sources)).toEqual([]);
  });

  it("is read completely by these checks", () => {
    expect(programs.map(({ path }) => path)).toContain("test/tidy/tidy.test.ts");
    expect(sources.map(({ path }) => path)).toContain("package-lock.json");
  });
});

/** Builds an in-memory source file for a test. */
const file = (path: string, ...lines: string[]): Code => toCode({ path, text: lines.join("\n") });

describe("the import layering check", () => {
  const imports = (from: string, line: string): string[] =>
    findForbiddenImports([file(from, "", line)]);

  it.each([
    ["models/paxos.ts", `import { vocabulary } from "./language/protocol.ts";`],
    ["models/paxos.ts", `import { match } from "ts-pattern";`],
    ["models/language/protocol.ts", `export type { NodeId } from "./protocol-types.ts";`],
    ["models/consensus/paxos.ts", `import { Ballot } from "./shared/ballots.ts";`],
    ["models/consensus/shared/ballots.ts", `import { add } from "../../language/protocol.ts";`],
    ["models/index.ts", `export { paxos } from "./paxos.ts";`],
    ["checks/search.ts", `import type { Model } from "../models/language/protocol.ts";`],
    ["checks/engine/search/search.ts", `import { intern } from "../../model/schema/intern.ts";`],
    ["checks/cli/main.ts", `import { catalogue } from "../../models/index.ts";`],
    ["checks/cli/main.ts", `import { argv } from "node:process";`],
    ["checks/base/host/host.ts", `import { readFileSync } from "node:fs";`],
    ["impl/paxos.ts", `import { Ballot, type Vote } from "../models/paxos.ts";`],
    ["impl/runtime/disk.ts", `import { open } from "node:fs/promises";`],
    ["test/paxos.test.ts", `import { paxos } from "../models/paxos.ts";`],
    ["tools/bench/main.ts", `import { performance } from "node:perf_hooks";`],
    ["checks/pages/main.tsx", `import { print } from "../model/schema/print.ts";`],
    ["checks/pages/vite.config.ts", `import { join } from "node:path";`],
  ])("allows %s to contain %s", (from, line) => {
    expect(imports(from, line)).toEqual([]);
  });

  it.each([
    ["models/language/protocol.ts", `import { intern } from "../checks/schema/intern.ts";`],
    ["models/paxos.ts", `import { raft } from "./raft.ts";`],
    ["models/paxos.ts", `export * from "./protocol-types.ts";`],
    ["models/commit/percolator.ts", `import { Ballot } from "../consensus/shared/ballots.ts";`],
    ["models/consensus/shared/ballots.ts", `import { paxos } from "../paxos.ts";`],
    ["models/paxos.ts", `import { readFileSync } from "fs";`],
    ["models/index.ts", `import { check } from "../checks/index.ts";`],
    ["checks/search.ts", `import { paxos } from "../models/paxos.ts";`],
    ["checks/search.ts", `const { paxos } = await import("../models/paxos.ts");`],
    ["checks/search.ts", `import { file } from "../test/tidy/tidy.test.ts";`],
    ["checks/search.ts", `import { core } from "../impl/paxos.ts";`],
    ["checks/search.ts", `import "node:fs";`],
    ["impl/paxos.ts", `import { acceptor } from "../models/paxos.ts";`],
    ["impl/paxos.ts", `import * as model from "../models/paxos.ts";`],
    ["impl/paxos.ts", `import { search } from "../checks/search.ts";`],
    ["impl/paxos.ts", `import { open } from "node:fs/promises";`],
    ["checks/pages/main.tsx", `import { catalogue } from "../../models/index.ts";`],
    ["checks/search.ts", `import { wordsOf } from "./pages/parts/words.ts";`],
  ])("does not allow %s to contain %s", (from, line) => {
    expect(imports(from, line)).toEqual([expect.stringMatching(`^${from}:2 imports `)]);
  });

  it.each([
    ["checks/engine/search/search.ts", "../../model/instance.ts", []],
    ["checks/results/trace.ts", "../cli/run.ts", ["cli is above results"]],
    [
      "checks/semantics/actions.ts",
      "../engine/store/store.ts",
      ["engine/store is above semantics"],
    ],
    [
      "checks/engine/store/store.ts",
      "../search/search.ts",
      ["engine/search is above engine/store"],
    ],
    ["checks/model/instance.ts", "../base/host/host.ts", []],
    [
      "checks/model/instance.ts",
      "../base/host/locate.ts",
      ["the checker reaches Node through checks/base/host/host.ts only"],
    ],
    ["checks/model/instance.ts", "../attic/chest.ts", ["attic is not in LAYERS"]],
  ])("lets folders of checks import only lower ones: %s, %s", (from, to, reasons) => {
    const found = imports(from, `import { one } from "${to}";`);
    expect(found.map((line) => line.split(": ")[1])).toEqual(reasons);
  });

  it.each([
    ["sim/world", "histories/formats", []],
    ["proofs/prove", "analyses/check", []],
    ["conform/async", "sim/world", []],
    ["sim/trace", "semantics/explanation", ["sim imports only base, results, histories"]],
    ["harness/run", "engine/search", ["harness imports only base, results, histories"]],
    ["harness/run", "sim/world", ["harness imports only base, results, histories"]],
    ["analyses/check", "sim/world", ["analyses needs nothing of sim"]],
    ["model/schema", "histories/formats", ["model needs nothing of histories"]],
    ["proofs/prove", "sim/world", ["proofs needs nothing of sim"]],
  ])("keeps the four parts apart, even where the layers would not: %s, %s", (from, to, reasons) => {
    const found = imports(`checks/${from}/a.ts`, `import type { B } from "../../${to}/b.ts";`);
    expect(found.map((line) => line.split(": ")[1])).toEqual(reasons);
  });

  it("ignores imports in comments and strings", () => {
    const quoted = `import { raft } from "./raft.ts";`;
    const lines = [`// ${quoted}`, `/* ${quoted} */`, `const text = \`\${"}"} ${quoted}\`;`];
    expect(findForbiddenImports([file("models/paxos.ts", ...lines)])).toEqual([]);
  });

  it("finds an import after a regular expression or JSX text with a backtick", () => {
    for (const line of ["if (a) /`/.test(b);", "<p>a ` b</p>;"])
      expect(imports("models/paxos.ts", `${line} import "./raft.ts";`)).toHaveLength(1);
  });
});

describe("browser code", () => {
  const page = file("checks/pages/main.tsx", `import { fold } from "../fold.ts";`);

  it("cannot import Node modules, even indirectly", () => {
    const fold = file("checks/fold.ts", `import { width } from "./width.ts";`);
    const width = file("checks/width.ts", "", `import { styleText } from "node:util";`);
    expect(findNodeInPages([page, fold, width])).toEqual([
      "checks/width.ts:2 imports node:util into a page",
    ]);
  });

  it("can import types from anywhere", () => {
    const fold = file("checks/fold.ts", `import type { Width } from "./width.ts";`);
    const width = file("checks/width.ts", `import { styleText } from "node:util";`);
    expect(findNodeInPages([page, fold, width])).toEqual([]);
  });
});

describe("import cycle detection", () => {
  it("reports a cycle once, including type-only and dynamic imports", () => {
    const cycle = [
      file("checks/a.ts", `import { b } from "./b.ts";`),
      file("checks/b.ts", `import type { C } from "./c/index.ts";`),
      file("checks/c/index.ts", "", `const a = await import("../a.ts");`),
    ];
    expect(findCycles(cycle)).toEqual([
      "checks/c/index.ts:2 closes a cycle: checks/a.ts > checks/b.ts > checks/c/index.ts",
    ]);
  });

  it("accepts two import chains to one file", () => {
    const diamond = [
      file("checks/a.ts", `import "./b.ts";`, `import "./c.ts";`),
      file("checks/b.ts", `import "./d.ts";`),
      file("checks/c.ts", `import "./d.ts";`),
      file("checks/d.ts"),
    ];
    expect(findCycles(diamond)).toEqual([]);
  });
});

describe("uses of clocks, randomness and `process`", () => {
  it.each([
    "Date.now()",
    "Math.random()",
    "performance.now()",
    "setTimeout(f, 1)",
    "process.exit(1)",
    "`${process.pid}`",
    "globalThis.crypto",
  ])("are found: %s", (words) => {
    const uses = findHostAccess([file("checks/search.ts", "// why", `const x = ${words};`)]);
    expect(uses).toEqual([expect.stringMatching(/^checks\/search.ts:2 uses /)]);
    expect(findHostAccess([file("checks/cli/main.ts", words)])).toEqual([]);
    expect(findHostAccess([file("checks/reports/text.ts", words)])).toEqual([]);
  });

  it.each([`"Date"`, "/Date/", "node.process.step", "const process = 1", "upDate", "// Date"])(
    "are not reported in %s",
    (words) => {
      expect(findHostAccess([file("checks/search.ts", words)])).toEqual([]);
    },
  );
});

describe("the banned words", () => {
  it.each([
    "async () => 1",
    "let x: any",
    "f<any>(x)",
    "x as any",
    "type T = any[]",
    "throw new Error()",
  ])("are found in models: %s", (words) => {
    expect(findBannedWords([file("models/paxos.ts", "", words)])).toHaveLength(1);
    expect(findBannedWords([file("checks/search.ts", "", words)])).toEqual([]);
  });

  it("are allowed in comments and strings", () => {
    expect(findBannedWords([file("models/paxos.ts", "// throw any: any", `"async"`)])).toEqual([]);
  });

  const model = (inRule: string, inProperty: string): Code =>
    file(
      "models/generals.ts",
      `const { model, rules } = vocabulary({ parameters: S.Struct({ traitors: int(0, 3) }) });`,
      `const general = rules.general({ Order: (node) => ${inRule} }); // A traitor runs no rules.`,
      `export default model({`,
      `  traitors: ({ traitors }) => traitors,`,
      `  properties: { agreement: always(orders, () => ${inProperty}) },`,
      `  scenarios: { "one-traitor": { parameters: { traitors: 1 } } },`,
      `});`,
    );

  it("allow traitors to be counted by parameters and scenarios", () => {
    expect(findBannedWords([model("null", "true")])).toEqual([]);
  });

  it.each([
    [2, model(`node.role === "traitor"`, "true")],
    [5, model("null", "parameters.traitors > 1")],
  ])("keep traitors out of rules and properties, as in line %i", (line, source) => {
    expect(findBannedWords([source])).toEqual([
      `models/generals.ts:${line} traitor: no rule and no property mentions them`,
    ]);
  });
});

describe("a banned spelling", () => {
  it.each([
    ["nodes.map((one) => one.id)", "(one) => is banned: write the parameter's noun"],
    ["getOrCreate(map, key, create)", "getOrCreate is banned: write map.getOrInsertComputed"],
    ["types.isNativeError(error)", "isNativeError is banned: write Error.isError"],
  ])("is reported with its replacement: %s", (line, advice) => {
    expect(findBannedSpellings([file("tools/a.ts", "", line)])).toEqual([
      expect.stringContaining(`tools/a.ts:2 ${advice}`),
    ]);
  });

  it("is allowed in comments and strings, and as part of a longer name", () => {
    const lines = ["// getOrCreate", `"(one) =>";`, "(someone) => getOrCreateUser(someone);"];
    expect(findBannedSpellings([file("tools/a.ts", ...lines)])).toEqual([]);
  });
});

describe("machine-specific paths and URLs", () => {
  const folder = (name: string): string => ["", name, "main"].join("/");

  it.each([
    folder("work"),
    folder("root"),
    ["https://registry", "npmjs", "org"].join("."),
    `"resolved": ${JSON.stringify(["http:", "", "127.0.0.1", "effect.tgz"].join("/"))}`,
  ])("are found in any text: %s", (words) => {
    const found = findMachinePaths([{ path: "README.md", text: `\n${words}` }]);
    expect(found).toEqual([expect.stringMatching(/^README.md:2 /)]);
  });

  it("do not include public addresses", () => {
    const text = "docs/framework/root.md https://www.npmjs.com/package/effect";
    expect(findMachinePaths([{ path: "README.md", text }])).toEqual([]);
  });
});
