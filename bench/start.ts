/**
 * Measures whole commands of the built package, from start to exit, including the start of Node.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "./command.ts";
import { medianOf } from "./median.ts";
import type { Options } from "./rounds.ts";

export interface Start {
  readonly name: string;
  /** A command's running time in seconds: the median over all repetitions. */
  readonly seconds: number;
}

const TITLE = "start";
const ROUNDS = 9;

/** @param root the root of the built repository. */
export const measureStarts = async (
  { quick, smoke, only }: Options,
  root: string,
): Promise<readonly Start[]> => {
  if (!TITLE.includes(only.toLowerCase())) return [];
  const folder = mkdtempSync(join(tmpdir(), "strategos-start-"));
  const file = join(folder, "lock.ts");
  const lock = readFileSync(join(root, "templates/models/lock.ts"), "utf8");
  const program = [join(root, "dist/checks/cli/main.js")];
  const importing = (name: string) => ["--input-type=module", "--eval", `import "${name}"`];
  const commands: Readonly<Record<string, readonly string[]>> = {
    "node alone": ["--eval", "0"],
    "--help": [...program, "--help"],
    list: [...program, "list"],
    'import "strategos/model"': importing("strategos/model"),
    'import "strategos"': importing("strategos"),
    "check two-phase-commit": [...program, "check", "two-phase-commit"],
    "check lock.ts, changed": [...program, "check", file],
    "check lock.ts, unchanged": [...program, "check", file],
  };
  const measured = new Map(Object.keys(commands).map((name) => [name, [] as number[]]));
  try {
    for (let round = 0; round < (quick || smoke ? 1 : ROUNDS); round++) {
      writeFileSync(file, `${lock}// ${round}\n`);
      for (const [name, args] of Object.entries(commands)) {
        const since = performance.now();
        const { status, stderr } = await run(process.execPath, args, { cwd: root });
        if (status !== 0) throw new Error(`${name} failed:\n${stderr}`);
        measured.get(name)!.push((performance.now() - since) / 1_000);
      }
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  return [...measured].map(([name, seconds]) => ({ name, seconds: medianOf(seconds, Number) }));
};

export const startTexts = (starts: readonly Start[]): readonly string[] =>
  starts.length === 0
    ? []
    : [
        "seconds from process start to exit:",
        ...starts.map(({ name, seconds }) => `  ${name.padEnd(26)}${seconds.toFixed(2)}`),
      ];
