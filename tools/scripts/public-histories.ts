/**
 * Checks recorded histories against their known verdicts, with the built program. The data is
 * public, but under other licences, so it is not in this repository.
 *
 *     npm run histories -- FOLDER
 *
 * `FOLDER/histories/verdicts.tsv` has the columns file and verdict of `linearize`.
 * `FOLDER/workloads/verdicts.tsv` has a header, and the columns file, arguments and verdict.
 */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";

const main = join(import.meta.dirname, "../../dist/checks/cli/main.js");
const [folder] = process.argv.slice(2);
if (folder === undefined) throw new Error("expected the folder of the data");

const rowsOf = (part: string): readonly (readonly string[])[] =>
  readFileSync(join(folder, part, "verdicts.tsv"), "utf8")
    .trimEnd()
    .split("\n")
    .map((row) => row.split("\t"))
    .map(([file = "", ...rest]) => [join(folder, part, file), ...rest]);

/** Translates a verdict of Knossos, Jepsen or Elle. Knossos passes a run without a success. */
const expectedOf = (file: string, verdict: string): string => {
  if (file.endsWith(".jepsen")) return "unsupported";
  if (file.endsWith(".edn") && !readFileSync(file, "utf8").includes(":ok")) return "vacuous";
  if (/^(?:yes|valid|possible)\b/.test(verdict)) return "yes";
  return /^(?:no|invalid|excluded)\b/.test(verdict) ? "no" : verdict;
};

const rows = [
  ...rowsOf("histories").map(([file = "", verdict = ""]) => [file, "linearize", verdict]),
  ...rowsOf("workloads").slice(1),
].map(([file = "", command = "", verdict = ""]) => ({
  file,
  command,
  expected: expectedOf(file, verdict),
}));

interface Report {
  readonly file: string;
  readonly verdict: string;
}

const OF_TRANSACTIONS: Readonly<Record<string, string>> = { possible: "yes", excluded: "no" };

let wrong = 0;
for (const [command, some] of Map.groupBy(rows, (row) => row.command)) {
  const args = [main, ...command.split(" "), "--json", ...some.map(({ file }) => file)];
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: "utf8",
    maxBuffer: Infinity,
  });
  const reports: readonly Report[] = stdout === "" ? [] : JSON.parse(stdout).histories;
  for (const { file, expected } of some) {
    const report = reports.find((candidate) => candidate.file === file);
    const error = stderr.split("\n").find((line) => line.includes(`${file}:`)) ?? stderr;
    const refusal = error.includes("test.jepsen is not supported") ? "unsupported" : error;
    const actual =
      report === undefined ? refusal : (OF_TRANSACTIONS[report.verdict] ?? report.verdict);
    if (actual === expected) continue;
    wrong++;
    console.log(`${command} ${file}: expected ${expected}, actual ${actual}`);
  }
}
console.log(`${rows.length - wrong} of ${rows.length} histories have their verdict`);
process.exitCode = wrong === 0 ? 0 : 1;
