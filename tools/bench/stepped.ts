/** Measures the speed of stepped programs: the starters in Go and in Python. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Benchmark, type Context, figureText } from "./benchmark.ts";
import { run, runJsonScript, succeeded } from "./command.ts";
import { type Build, scriptOf } from "./program.ts";
import { descendantSeconds } from "./usage.ts";

const RUNS = 400;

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

const measureIn = async (folder: string, { build, smoke }: Context) => {
  const runs = smoke ? 1 : RUNS;
  const script = scriptOf(build, "stepped-search");
  const rateOf = async (...command: readonly string[]): Promise<number> =>
    runs / ((await runJsonScript(script, [String(runs), ...command])) as number);

  const program = await buildGoStarter(build, folder);
  const go = await rateOf(program);
  const python = await rateOf("python3", "-B", join(build.root, PYTHON_STARTER));

  const lines = join(folder, "lines");
  await rateOf("sh", "-c", 'tee -a "$1" | "$2"', "sh", lines, program);
  const before = descendantSeconds();
  succeeded("the program", await run("sh", ["-c", '"$2" <"$1" >/dev/null', "sh", lines, program]));
  const recordedRuns = readFileSync(lines, "utf8").split('"type":"reset"').length - 1;
  const alone = recordedRuns / (descendantSeconds() - before);

  const row = (name: string, rate: number): string =>
    `  ${name.padEnd(52)}${figureText(rate).padStart(9)}`;
  return [
    `stepped programs: runs in a CPU second of both processes, over ${runs} runs`,
    row("Go", go),
    row("Python", python),
    row("Go, without the simulator, reading from a file", alone),
  ];
};

const PYTHON_STARTER = "checks/templates/python/raft_node.py";

/** @returns the path of the built program. */
const buildGoStarter = async ({ root }: Build, cwd: string): Promise<string> => {
  const templates = join(root, "checks/templates/_go");
  cpSync(join(templates, "stepped"), join(cwd, "stepped"), { recursive: true });
  cpSync(join(templates, "plain/main.go"), join(cwd, "main.go"));
  writeFileSync(join(cwd, "go.mod"), "module example.com/sim\n\ngo 1.22\n");

  succeeded("go build", await run("go", ["build", "-trimpath", "-o", "node", "."], { cwd }));
  return join(cwd, "node");
};
