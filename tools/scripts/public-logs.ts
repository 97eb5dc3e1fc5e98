/**
 * Validates public logs against their known verdicts, with the built program. The data is under
 * other licences, so it is not in this repository.
 *
 *     npm run logs -- FOLDER
 *
 * It takes these files, at any depth, and lists any other as unknown:
 *
 *     *.ndjson                   traces of etcd's Raft: `tla/example.ndjson` of etcd-io/raft, and
 *                                those of specula-org/specula-case-studies
 *     trace.ndjson.[BUG-]NRM.*   `BenchMarks` of lbinria/TwoPhase, with N participants
 */
import { spawnSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";

const pathOf = (path: string): string => join(import.meta.dirname, `../../${path}`);
const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("expected the folder of the logs");

/** The arguments of `validate` and the expected verdict; null for a file of another kind. */
const caseOf = (file: string): readonly [args: readonly string[], expected: string] | null => {
  const [name, text] = [basename(file), readFileSync(file, "utf8")];
  // With the library's validation disabled, this trace changes its members twice at once.
  if (name.endsWith(".ndjson") && text.includes('"InitState"'))
    return [["raft-open"], name.includes("disable_validation") ? "not-explained" : "explained"];
  const [, bug, size] = /^trace\.ndjson\.(BUG-)?(\d+)RM\./.exec(name) ?? [];
  if (size === undefined) return null;
  const mapping = pathOf("examples/logs/two-phase-mapping.ts");
  const args = ["two-phase-commit", "--mapping", mapping, "--param", `participants=${size}`];
  // Every line needs its node.
  if (!text.includes("rm-")) return [args, "refused"];
  if (bug === undefined) return [args, "explained"];
  // Without the senders of 16 participants' votes, there are too many runs to refute them all.
  if (size === "16" && !text.includes('"rmState"'))
    return [[...args, "--max-rule-calls", "20000"], "budget-exceeded"];
  return [args, "not-explained"];
};

const files = readdirSync(folder, { recursive: true, encoding: "utf8" })
  .map((name) => join(folder, name))
  .filter((file) => statSync(file).isFile())
  .toSorted();

let [checked, wrong] = [0, 0];
for (const file of files) {
  const [args, expected] = caseOf(file) ?? [];
  if (args === undefined) {
    console.log(`${file}: unknown`);
    continue;
  }
  const command = [pathOf("dist/checks/cli/main.js"), "validate", ...args, "--json", file];
  const { stdout, stderr } = spawnSync(process.execPath, command, {
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const refusal = stderr.includes("does not name its participant") ? "refused" : stderr;
  const actual: string = stdout === "" ? refusal : JSON.parse(stdout).verdict;
  checked++;
  if (actual === expected) continue;
  wrong++;
  console.log(`${file}: expected ${expected}, actual ${actual}`);
}
console.log(`${checked - wrong} of ${checked} logs have their verdict`);
process.exitCode = wrong === 0 && checked > 0 ? 0 : 1;
