/** Measures short commands of the built package, from start to exit, including the start of Node. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { alignColumns } from "../../checks/reports/render/terminal.ts";
import { type Benchmark, medianOf } from "./benchmark.ts";
import { run, succeeded } from "./command.ts";
import { showProgress } from "./output.ts";
import { programOf, withFolder } from "./program.ts";

const ROUNDS = 9;

/** Most of their time goes into loading, and into code that V8 has not yet compiled. */
const SMALL_CHECKS = [
  "check two-phase-commit",
  "check raft --scenario two-terms",
  "check multi-paxos --scenario two-ballots",
  "check zab --scenario published-bounds",
  "check pbft --scenario one-view",
];

export const measureStarts: Benchmark = ({ build, smoke }) =>
  withFolder(async (folder) => {
    const file = join(folder, "lock.ts");
    const lock = readFileSync(join(build.root, "checks/templates/models/lock.ts"), "utf8");
    const program = programOf(build);
    const importing = (name: string) => ["--input-type=module", "--eval", `import "${name}"`];
    const typed = ["--help", "list", ...SMALL_CHECKS.slice(0, smoke ? 1 : undefined)];
    const commands: Readonly<Record<string, readonly string[]>> = {
      "node alone": ["--eval", "0"],
      'import "strategos/model"': importing("strategos/model"),
      'import "strategos"': importing("strategos"),
      ...Object.fromEntries(typed.map((line) => [line, [program, ...line.split(" ")]])),
      "check lock.ts, changed": [program, "check", file],
      "check lock.ts, unchanged": [program, "check", file],
    };
    const measured = new Map(Object.keys(commands).map((name) => [name, [] as number[]]));
    for (let round = 0; round < (smoke ? 1 : ROUNDS); round++) {
      showProgress(`start-up, round ${round + 1}`);
      writeFileSync(file, `${lock}// ${round}\n`);
      for (const [name, args] of Object.entries(commands)) {
        const since = performance.now();
        succeeded(name, await run(process.execPath, args, { cwd: build.root }));
        measured.get(name)!.push((performance.now() - since) / 1_000);
      }
    }
    const rows = [...measured].map(([name, all]) => [`  ${name}`, medianOf(all).toFixed(2)]);
    return ["seconds from process start to exit:", ...alignColumns(rows)];
  });
