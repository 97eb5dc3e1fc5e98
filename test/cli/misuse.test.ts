import { describe, expect, it } from "vitest";
import { catalogue } from "../../models/index.ts";
import { strategosHere as strategos, temporaryFolder, write } from "./strategos.ts";

const twoPhase = "test/reference/two-phase.ts";
const generals = "models/traitors/oral-messages.ts";

describe("wrong usage exits with 2 and a one-line error", () => {
  it.each([
    [["lst"], 'unknown command "lst"; did you mean "list"?'],
    [["refute", "x"], 'unknown command "refute"'],
    [["verify", "x"], 'unknown command "verify"; did you mean "check"?\n'],
    [["Model-Check"], 'unknown command "Model-Check"; did you mean "check"?\n'],
    [
      ["two-phase-comit"],
      'unknown command "two-phase-comit"; did you mean "check two-phase-commit"?',
    ],
    [["vitest.config"], 'unknown command "vitest.config"; did you mean "check vitest.config.ts"?'],
    [["nowhere.ts"], "nowhere.ts: no such file"],
    [["nowhere.json"], "nowhere.json: no such file"],
    [["--all"], 'unknown option "--all"; did you mean "strategos check --all"?'],
    [["check", "x", "--invariant", "y"], '"--invariant" of check; did you mean "--property"?'],
    [["two-phase-commit", "--depth=4"], '"--depth" of check; did you mean "--max-depth"?'],
    [["simulate", "x", "--depth", "4"], '"--depth" of simulate; did you mean "--steps"?'],
    [["check", "x", "--seed", "4"], 'of check; it belongs to "strategos simulate --seed"'],
    [["init", "--ci", "--force"], "replaces no file; move or delete an existing file first"],
    [["simulate", "x", "--nemesis", "crash"], 'of simulate; did you mean "--fault"?'],
    [["test", "--nemesis"], "option '--fault <NAME>' argument missing"],
    [["check", "x", "--workers", "2"], '"--workers" of check; did you mean "--threads"?'],
    [["check", "x", "--reporter", "dot"], '"--reporter" of check; did you mean "--format"?'],
    [["validate", "x", "--max-states", "2"], 'of validate; did you mean "--max-rule-calls"?'],
    [["check", "x", "-v"], 'unknown option "-v" of check; did you mean "--verbose"?'],
    [["list", "-v"], 'unknown option "-v" of list; did you mean "strategos --version"?'],
    [["check", "--hlp"], 'unknown option "--hlp" of check; did you mean "--help"?'],
    [["check", "x", "--symmetry"], 'unknown option "--symmetry" of check'],
    [["validate", twoPhase], "missing required argument 'LOG'"],
    [["validate", twoPhase, "nowhere.jsonl"], "nowhere.jsonl: no such file"],
    [["validate", twoPhase, "checks/templates"], "checks/templates: a folder without *.jsonl"],
    [["validate", twoPhase, "x", "--mapping", "nothing"], 'unknown mapping "nothing"'],
    [["validate", twoPhase, "x", "--mapping", twoPhase], "two-phase.ts exports no mapping"],
    [["validate", twoPhase, "x", "--nodes", "a,,b"], "--nodes: expected names separated by commas"],
    [["validate", twoPhase, "x", "--window", "0"], "--window: expected a whole number of at least"],
    [["validate", twoPhase, "x", "--watch"], '"--watch" of validate; did you mean "--follow"?'],
    [["validate", twoPhase, "x", "--force"], "--force is for --out only"],
    [["check"], "name a MODEL, or give --all"],
    [["check", "--all", "--bug", "x"], "--all cannot be combined with --bug"],
    [["check", "--all", "two-phase-comit"], 'did you mean "two-phase-commit"?'],
    [
      ["check", "two-phase-commit", "--update"],
      "--update is for a check of all scenarios; add --all",
    ],
    [["check", "--all", "nowhere.ts", "--update"], "nowhere.ts: no such file"],
    [["check", "x", "--scenario"], "option '--scenario <S>' argument missing"],
    [["bounds", "a", "b"], "too many arguments for 'bounds'"],
    [["check", "x", "--max-states", "0"], "--max-states: expected a whole number of at least 1"],
    [
      ["check", "x", "--nodes", "three"],
      '--nodes: expected a whole number of at least 0, actual "t',
    ],
    [["check", "x", "--timeout", "-1"], "--timeout: expected a number of seconds above 0"],
    [["check", "x", "--param", "rms"], '--param: expected NAME=VALUE, actual "rms"'],
    [
      ["check", "x", "--method", "guess"],
      '--method: expected one of search, composition, abstraction, lemmas, simulation, actual "guess"',
    ],
    [["check", "x", "--method", "search", "--method", "search"], "--method is given twice"],
    [
      ["check", generals, "--nodes", "2"],
      "--nodes: expected a whole number from 3 to 100, actual 2",
    ],
    [
      ["check", generals, "--nodes", "4", "--traitors", "5"],
      "--traitors: expected a whole number from 0 to 4, actual 5",
    ],
    [["check", "paxos", "--param", "prepare=9"], "strategos: --param prepare: expected a whole"],
    [["check", "paxos", "--param=nodes=99"], "strategos: --param nodes: expected a whole"],
    [["check", "paxos", "--nodes=99"], "strategos: --nodes: expected a whole number from 1 to 32"],
    [
      ["check", generals, "--param", "traitors=4", "--nodes", "3"],
      "strategos: --param traitors: expected a whole number from 0 to 3, actual 4",
    ],
    [["bounds"], "missing required argument 'MODEL'"],
    [["bounds", "two-phase-comit"], 'did you mean "two-phase-commit"?'],
    [["check", "x", "--expect", "pass"], "--expect: expected one of holds-within-bounds"],
    [["check", "x", "--force"], "--force is for --out and --dump only"],
    [["check", twoPhase, "--out", "package.json"], "is a file, not a folder"],
    [["check", "two-phase-comit"], 'did you mean "two-phase-commit"?'],
    [["list", "two-phase-comit"], 'did you mean "two-phase-commit"?'],
    [["check", "test/reference/two-phase"], "test/reference/two-phase: no such file"],
    [["check", "vitest.config"], "end in .ts or .js: did you mean vitest.config.ts?"],
    [["check", "nowhere.ts"], "nowhere.ts: no such file"],
    [["bounds", "test/cli/"], "test/cli/: not a file"],
    [
      ["check", twoPhase, "--scenario", "rms-4"],
      'scenario "rms-4" of two-phase; did you mean "rms-',
    ],
    [["check", twoPhase, "--bug", "commits"], 'unknown bug "commits" of two-phase'],
    [["check", twoPhase, "--property", "commit"], 'of two-phase; did you mean "commits"?'],
    [["check", twoPhase, "--param", "rm=3"], 'unknown parameter "rm" of two-phase'],
    [["check", twoPhase, "--param", "rms=99"], "--param rms: expected a whole number from 1 to 20"],
    [["check", twoPhase, "--param", "rms=2", "--param", "rms=3"], '"rms" is given twice'],
    [["check", twoPhase, "--bug", "a", "--bug", "b"], "--bug is given twice"],
    [["check", twoPhase, "--max-states", "3", "--max-states", "4"], "--max-states is given twice"],
    [["check", twoPhase, "--nodes", "3"], 'unknown parameter "nodes" of two-phase'],
    [["replay"], "missing required argument 'FILE'"],
    [["replay", "nowhere.json"], "nowhere.json: no such file"],
    [["replay", "test"], "test: a folder, not a file"],
  ])("%j", async (args, message) => {
    const { status, out, err } = await strategos(args);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toMatch(/^strategos: [^\n]*\n$/);
    expect(err).toContain(message);
  });

  it("lists the commands if none is given", async () => {
    const { status, out, err } = await strategos([]);
    expect({ status, out }).toEqual({ status: 2, out: "" });
    expect(err).toContain("Check a model:");
  });
});

describe("an unknown name gets the nearest match, and a command that lists all names", () => {
  it.each([
    [["check", "paxox"], 'did you mean "paxos"? (nearest: paxos, '],
    [["check", "paxox"], `; npx strategos list shows all ${catalogue.length}); a path`],
    [["check", "nothing"], 'unknown model "nothing" (npx strategos list shows all '],
    [["check", "paxos", "--bug", "forgets"], "; npx strategos list paxos shows all "],
    [["check", "paxos", "--scenario", "two-balots"], "; npx strategos list paxos shows all "],
    [["gallery", "paxos"], "; npx strategos gallery shows all "],
    [["check", "x", "--bugg", "y"], "; npx strategos help check shows all "],
    [["lisst"], "; npx strategos help shows all "],
  ])("%j", async (args, message) => {
    const { status, err } = await strategos(args);
    expect(status).toBe(2);
    expect(err).toContain(message);
    const [, words = ""] = /npx strategos (.*) shows all/.exec(err) ?? [];
    const listed = await strategos(words.split(" "));
    expect(listed.status).toBe(0);
  });
});

describe("a command line without a command", () => {
  const figures = ["--max-states", "3", "--json"];

  it.each([[twoPhase], ["two-phase-commit"]])("checks the model: %s", async (model) => {
    const timeless = (text: string) => text.replace(/"seconds":[^,}]+/g, "");
    const [bare, whole] = [
      await strategos([model, ...figures]),
      await strategos(["check", model, ...figures]),
    ];
    expect(bare.status).toBe(3);
    expect(timeless(bare.out)).toBe(timeless(whole.out));
  });

  it("replays a trace", async () => {
    const folder = temporaryFolder();
    const bug = ["two-phase-commit", "--bug", "decides-on-first-vote"];
    await strategos([...bug, "--out", folder]);
    const { status, out } = await strategos([`${folder}/trace.json`]);
    expect(status).toBe(0);
    expect(out).toContain("violates atomicity");
  });

  it("prints the version", async () => {
    const { out } = await strategos(["--version"]);
    expect(out).toMatch(/^\d+\.\d+\.\d+\n$/);
    expect(await strategos(["-v"])).toEqual({ status: 0, out, err: "" });
  });
});

describe("help", () => {
  it("lists each command once, under a heading for its purpose", async () => {
    const { out } = await strategos(["help"]);
    const groups = out
      .slice(out.indexOf("\n\n", out.indexOf("Options:")), out.indexOf("Exit status:"))
      .trim()
      .split("\n\n")
      .map((group) => group.match(/^\S.*|(?<=^ {2})\S+/gm));
    expect(groups).toEqual([
      ["Checking a model:", "check", "simulate", "bounds", "prove"],
      ["Understanding a result:", "explore", "replay", "witness", "scenes", "synthesize"],
      [
        "Real code and recorded histories:",
        "conform",
        "cover",
        "validate",
        "test",
        "linearize",
        "transactions",
      ],
      ["Running a protocol:", "cluster", "serve", "node"],
      ["The catalogue:", "list", "gallery", "compare", "split-brain"],
      ["Projects and CI:", "init", "merge", "worker"],
      ["Help:", "help"],
    ]);
  });

  it.each([
    [[]],
    [["list"]],
    [["check"]],
    [["bounds"]],
    [["replay"]],
    [["conform"]],
    [["validate"]],
  ])("for %j has an example", async (command) => {
    const { status, out, err } = await strategos([...command, "--help"]);
    expect({ status, err }).toEqual({ status: 0, err: "" });
    expect(out).toContain(["Usage: strategos", ...command].join(" "));
    expect(out).toMatch(/Example:\n {2}\$ strategos \w/);
  });
});

describe("a module that cannot be loaded as a model", () => {
  const folder = temporaryFolder();
  write(folder, "beside.ts", "const fine = 1;", "const wrong = ;", "export default fine;");
  const language = 'import * as language from "strategos/model";';

  it.each([
    ["reads.ts", ["", "interface A {", "  x: 1;", "}", "const b: = 2;"], "reads.ts:5:9: "],
    [
      "throws.ts",
      ["", "type A = 1;", 'throw new Error("no\\u001b[31m");'],
      "throws.ts:3: no\\u{1b}[31m",
    ],
    ["type-error.ts", [language, "", "language.zork();"], "type-error.ts:3: TypeError: "],
    ["imports.ts", ['import "./nowhere.ts";'], "imports.ts:1: Cannot find module './nowhere.ts'"],
    [
      "misspelt.ts",
      ['import "strategos/modle";'],
      'misspelt.ts:1: unknown module "strategos/modle"; did you mean "strategos/model"? (known: ',
    ],
    ["through.ts", ['import "./beside.ts";'], "beside.ts:2:14: "],
    ["five.ts", ["throw 5;"], "five.ts: throws 5 while loading"],
    ["none.ts", ["export const model = 1;"], "none.ts exports no model"],
    ["empty.ts", ["export default {};"], "empty.ts exports no model"],
    ["common.cjs", ["module.exports = 3;"], "common.cjs exports no model"],
  ])("is rejected with the position of the error: %s", async (name, lines, message) => {
    write(folder, name, ...lines);
    const { status, out, err } = await strategos(["check", `./${name}`], { cwd: folder });
    expect({ status, out }).toEqual({ status: 2, out: expect.stringMatching(/^ERROR /) });
    expect(err).toContain(message);
  });
});
