/** Measures the speed of stepped programs: the starters in Go and in Python, against the baseline. */
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { aimText, type Benchmark, type Context, figureText } from "./benchmark.ts";
import { run, runJsonScript, succeeded } from "./command.ts";
import { type Build, scriptOf } from "./program.ts";
import { descendantSeconds } from "./usage.ts";

const RUNS = 400;
const AIM = 10;

export const measureStepped: Benchmark = async (context) => {
  if (process.platform !== "linux" || (await run("go", ["version"])).status !== 0)
    return ["stepped programs: this benchmark needs Linux and Go"];

  const folder = mkdtempSync(join(tmpdir(), "strategos-bench-"));
  try {
    return await measureIn(folder, context);
  } finally {
    rmSync(folder, { recursive: true });
  }
};

const measureIn = async (folder: string, { build, baseline, smoke }: Context) => {
  const runs = smoke ? 1 : RUNS;
  const rateOf = async (tested: Build | null, ...command: readonly string[]): Promise<number> => {
    if (tested === null || (tested !== build && !hasSteppedPrograms(tested))) return NaN;
    const script = scriptOf(tested, "stepped-search");
    return runs / ((await runJsonScript(script, [String(runs), ...command])) as number);
  };
  const python = (tested: Build | null): Promise<number> =>
    rateOf(tested, "python3", "-B", join(tested?.root ?? "", PYTHON_STARTER));

  const { sleeping, ticking } = await buildGoStarter(build, folder);
  const old = await baseline();
  const rates = {
    go: await rateOf(build, sleeping),
    oldGo: await rateOf(old, sleeping),
    oldTicking: await rateOf(old, ticking),
    python: await python(build),
    oldPython: await python(old),
  };

  const lines = join(folder, "lines");
  await rateOf(build, "sh", "-c", 'tee -a "$1" | "$2"', "sh", lines, sleeping);
  const before = descendantSeconds();
  succeeded("the program", await run("sh", ["-c", '"$2" <"$1" >/dev/null', "sh", lines, sleeping]));
  const recordedRuns = readFileSync(lines, "utf8").split('"type":"reset"').length - 1;
  const limit = recordedRuns / (descendantSeconds() - before);

  const row = (name: string, now: number, other: number): string =>
    `  ${name.padEnd(52)}${[now, other, now / other].map((rate) => figureText(rate).padStart(9)).join("")}`;
  return [
    `stepped programs: runs in a CPU second of both processes, over ${runs} runs; now, the other, and their ratio`,
    row("Go, against the baseline with a tick each tenth", rates.go, rates.oldTicking),
    row("Go, against the baseline with the same program", rates.go, rates.oldGo),
    row("Python, against the baseline", rates.python, rates.oldPython),
    row("Go, against the program alone, reading from a file", rates.go, limit),
    aimText("Go against the baseline 03b9b629a", rates.go / rates.oldTicking, "at least", AIM),
  ];
};

const PYTHON_STARTER = "checks/templates/python/raft_node.py";

const hasSteppedPrograms = ({ root }: Build): boolean => existsSync(join(root, PYTHON_STARTER));

/** Builds the starter twice: as it is, and with a tick in each tenth of the election timeout. */
const buildGoStarter = async ({ root }: Build, cwd: string) => {
  const templates = join(root, "checks/templates/go");
  cpSync(join(templates, "stepped"), join(cwd, "stepped"), { recursive: true });
  cpSync(join(templates, "plain/main.go"), join(cwd, "main.go"));
  writeFileSync(join(cwd, "go.mod"), "module example.com/sim\n\ngo 1.22\n");
  const buildAs = async (name: string): Promise<string> => {
    succeeded("go build", await run("go", ["build", "-trimpath", "-o", name, "."], { cwd }));
    return join(cwd, name);
  };

  const sleeping = await buildAs("sleeping");
  const lines = join(cwd, "stepped/lines.go");
  writeFileSync(lines, readFileSync(lines, "utf8").replace("if nextTick >= 0", "if false"));
  return { sleeping, ticking: await buildAs("ticking") };
};
