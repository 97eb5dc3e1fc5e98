/** Walks all commands, and compares their options with the convention of `docs/reference/cli.md`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { DECLARED_COMMANDS } from "../../checks/cli/commands/all.ts";
import {
  type DeclaredCommand,
  flagOf,
  longName,
  MAELSTROM_SPELLINGS,
} from "../../checks/cli/options/declaration.ts";
import { programOf } from "../../checks/cli/program.ts";
import { root, strategosHere, temporaryFolder } from "./strategos.ts";

const commands = Object.entries<DeclaredCommand>(DECLARED_COMMANDS).map(([name, one]) => ({
  name,
  ...one,
}));

const shown = commands.flatMap(({ name: command, options }) =>
  Object.entries(options)
    .filter(([, { help }]) => help !== "")
    .map(([key, option]) => ({ command, key, long: longName(option), ...option })),
);

const having = (long: string) =>
  shown.filter((option) => option.long === long).map((option) => option.command);
const allBut = (names: string) =>
  commands.map(({ name }) => name).filter((name) => !names.split(" ").includes(name));

/** The flags of a command line, which is not run. */
const parse = (line: string): Record<string, unknown> => {
  const [name = "", ...words] = line.split(" ");
  const command = programOf("0", () => {}).commands.find((candidate) => candidate.name() === name)!;
  expect(command.parseOptions(words), line).toEqual({ operands: [], unknown: [] });
  return command.opts();
};

describe("an option of several commands", () => {
  /** The command in which the option means something narrower, and has a help text of its own. */
  const EXCEPTIONS = new Set([
    "conform --path",
    "conform --scenario",
    "conform --trace",
    "explore --model",
    "explore --property",
    "linearize --max-memory",
    "transactions --max-memory",
    "node --trace",
    "synthesize --traitors",
    "test --model",
  ]);
  /** Their values depend on the command: a range of nodes, or the faults that it can inject. */
  const OWN_VALUES = new Set([
    "--nodes",
    "--traitors",
    "--format",
    "--fault",
    "--consistency",
    "--accepts",
  ]);
  const usual = shown.filter(({ command, long }) => !EXCEPTIONS.has(`${command} ${long}`));

  it("has one usage, help text and parser", () => {
    for (const one of usual) {
      const first = usual.find(({ long }) => long === one.long)!;
      const where = `${one.long} of ${first.command} and ${one.command}`;
      expect([one.usage, one.help], where).toEqual([first.usage, first.help]);
      if (!OWN_VALUES.has(one.long)) expect(one.parse, where).toBe(first.parse);
    }
  });

  it("says so where --max-memory does not bound the process", () => {
    for (const { help } of shown.filter(({ long }) => long === "--max-memory"))
      expect(help).toMatch(/when the process uses|not .* the whole process/);
  });

  it.each([
    ["--format", allBut("explore serve node worker")],
    ["--json", allBut("explore serve node worker")],
    ["--out", allBut("serve node list init merge worker")],
    ["--force", allBut("serve node list init worker")],
    ["--timeout", allBut("explore serve node list init merge worker")],
    ["--output-file", ["check", "explore", "merge"]],
    ["--seed", ["simulate", "conform", "test", "cluster"]],
    ["--runs", ["simulate", "conform", "test", "cluster"]],
    ["--fault", ["check", "simulate", "replay", "test", "cluster"]],
    ["--consistency", ["test", "linearize", "transactions"]],
    ["--jobs", ["check", "simulate", "bounds", "worker"]],
    ["--threads", ["check", "bounds"]],
    ["--time-limit", ["test", "cluster"]],
    ["--max-rule-calls", ["validate"]],
  ])("%s is in every command that has the job", (long, expected) => {
    expect(having(long)).toEqual(expected);
  });
});

it("conform writes its report to --out", async () => {
  const folder = temporaryFolder();
  await strategosHere(["conform", "two-phase-commit", "--runs", "1", "--out", folder]);
  expect(JSON.parse(readFileSync(join(folder, "conform.json"), "utf8"))).toMatchObject({
    $schema: expect.stringContaining("conform.schema.json"),
    conclusion: "passed",
  });
});

describe("values", () => {
  it("are times with any unit, and a bare number keeps that of its option", () => {
    const times = shown.filter(({ usage }) => usage.endsWith("<TIME>"));
    expect(shown.filter(({ usage }) => /SECONDS|<MS>/.test(usage))).toEqual([]);
    for (const { long, parse: read } of times) {
      const second = ["--duration", "--latency", "--unit", "--jitter"].includes(long) ? 1000 : 1;
      const values = ["500ms", "20s", "5m", "1h", "7"].map((text) => read!(text, long));
      expect(values, long).toEqual([second / 2, 20 * second, 300 * second, 3600 * second, 7]);
      for (const text of ["5d", "s", "-1s", "1e3", ""])
        expect(() => read!(text, long)).toThrow(long);
    }
    expect(parse("simulate --duration 1.1s")).toEqual({ duration: 1100 });
    expect(() => parse("simulate --duration 0.5ms")).toThrow("milliseconds that is whole");
    expect(parse("bounds --queue nats://127.0.0.1:0?lease=2m").queue).toMatchObject({ lease: 120 });
  });

  it.each(["simulate", "test", "cluster"])("are faults in either case, in %s", (name) => {
    const flags = parse(`${name} --fault oneWay,kill --fault one-way --fault Pause`);
    expect(Object.values(flags)).toEqual([["one-way", "crash", "pause"]]);
  });

  it("turn guidance off, and leave out the seed of --chaos", () => {
    expect(parse("simulate --no-guided")).toEqual({ guided: false });
    expect(parse("cluster --chaos --seed 3")).toEqual({ chaos: true, seed: 3 });
  });

  it.each(["compare raft", "split-brain le-lann", "gallery figure-8"])(
    "end %s at --timeout",
    async (line) => {
      const { status } = await strategosHere([...line.split(" "), "--timeout", "0.001ms"]);
      expect(status).toBe(3);
    },
  );

  it("make --format json the same as --json", async () => {
    const short = await strategosHere(["gallery", "--json"]);
    expect(await strategosHere(["gallery", "--format", "json"])).toEqual(short);
  });
});

describe("Maelstrom's spellings", () => {
  it.each([
    ["test --consistency-models PL-2,pl-3", "test --consistency pl-2 --consistency pl-3"],
    ["test --nemesis Crash,drop --test-count 2", "test --fault crash,drop --runs 2"],
    ["cluster --nemesis power-loss --test-count 2", "cluster --fault powerLoss --runs 2"],
  ])("%s means %s", (ofMaelstrom, own) => {
    expect(parse(ofMaelstrom)).toEqual(parse(own));
  });

  it("are in no help", async () => {
    for (const { name } of commands) {
      const words: readonly string[] = (await strategosHere(["help", name])).out.match(
        /--[\w-]+/g,
      )!;
      expect(words.filter((word) => word in MAELSTROM_SPELLINGS)).toEqual([]);
    }
  });

  it("are the only second names of options", () => {
    const ofHelp = new Set(shown.map(({ command, long }) => `${command} ${long}`));
    const others = programOf("0", () => {}).commands.flatMap((command) =>
      command.options
        .filter(({ long, negate }) => !negate && !ofHelp.has(`${command.name()} ${long}`))
        .map(({ long }) => long),
    );
    expect(new Set(others)).toEqual(new Set(Object.keys(MAELSTROM_SPELLINGS)));
  });

  it("are listed on the page of the harness", () => {
    const page = readFileSync(join(root, "docs/code/harness.md"), "utf8");
    for (const [ofMaelstrom, own] of Object.entries(MAELSTROM_SPELLINGS))
      expect(page).toContain(`| \`${ofMaelstrom}\` | \`${own}\` |`);
  });

  it("are in no command that is printed from parsed flags", () => {
    const others = shown.filter(({ key, long }) => flagOf(key) !== long).map(({ long }) => long);
    expect(others).toEqual(["--no-open", "--max-rule-calls"]);
  });
});

it("has a --help of one screen, which leads with three jobs and names every command", async () => {
  const { out } = await strategosHere(["--help"]);
  const lines = out.trimEnd().split("\n");
  expect(lines.length).toBeLessThanOrEqual(24);
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  expect(lines.filter((line) => line.endsWith(":")).slice(0, 3)).toEqual([
    "Check a model:",
    "Test real code:",
    "Check a recorded history or log:",
  ]);
  const named = out.match(/(?<=^ {2})[a-z-]+(?= {2})|(?<=^ {2}(?:[a-z-]+, )*)[a-z-]+(?=,|$)/gm);
  expect(named?.toSorted()).toEqual(allBut("").toSorted());
});

it("lists the common options of check in its --help, and all of them in help check", async () => {
  const optionsOf = async (...args: readonly string[]) =>
    (await strategosHere(args)).out.match(/(?<=^ {2})--[\w-]+/gm)!;
  const common = await optionsOf("check", "--help");
  const all = await optionsOf("help", "check");

  expect(common).toHaveLength(11);
  expect(common[0]).toBe("--scenario");
  expect(all).toEqual(expect.arrayContaining([...common, "--checkpoint", "--threads"]));
});
