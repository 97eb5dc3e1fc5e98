/** `npm run verify`: runs the tests that a change is most likely to break, for up to ten minutes. */
import { existsSync, statSync } from "node:fs";
import { relative } from "node:path";
import { filesBelow } from "../../checks/base/host/paths.ts";
import { counted } from "../../checks/base/text.ts";
import { planText, queueCommand, wholeNumber } from "./arguments.ts";
import { readCosts } from "./costs.ts";
import { readFootprints } from "./footprints.ts";
import { changedSince } from "./git.ts";
import { readResults, startJournal } from "./journal.ts";
import { changeQueue } from "./plans/change.ts";
import { runQueue } from "./run-tests.ts";
import { summaryOf } from "./summary.ts";
import { allTestFiles } from "./test-files.ts";

const journal = "out/verify/journal";

const program = queueCommand("npm run verify --", "the new and changed test files")
  .description(
    "Runs the changed tests, those of npm test, those of the mirrored folders, and those that have executed a changed file.",
  )
  .argument("[paths...]", "the changed files or folders; by default, what git reports")
  .option("--since <revision>", "the revision to compare with", "HEAD")
  .option("--minutes <N>", "the deadline", wholeNumber, 10)
  .parse();
const { since, minutes, plan, record } = program.opts<{
  since: string;
  minutes: number;
  plan?: true;
  record?: true;
}>();

const filesAt = (path: string): readonly string[] => {
  if (!existsSync(path)) program.error(`error: there is no file ${path}`);
  const files = statSync(path).isDirectory()
    ? filesBelow(path).map((name) => `${path}/${name}`)
    : [path];
  return files.map((file) => relative("", file));
};

const changed =
  program.args.length > 0
    ? program.args.flatMap(filesAt)
    : (changedSince(since) ?? program.error(`error: git knows no revision "${since}" here`));
const [all, costs] = [allTestFiles(), readCosts()];
const queue = changeQueue(changed, all, costs, readFootprints());

console.log(
  changed.length === 0
    ? `Nothing has changed since ${since}, so only the files of npm test run. --since names an earlier commit.`
    : `Verifying ${counted(changed.length, "changed file")}.`,
);
if (plan) {
  console.log(planText("always", queue.required, costs));
  console.log(planText(`until minute ${minutes}`, queue.optional, costs));
} else {
  startJournal(journal);
  const deadline = performance.timeOrigin + minutes * 60_000;
  const recorded = record ? all.filter((file) => changed.includes(file) || !costs.has(file)) : [];
  await runQueue(queue, { journal, deadline, recorded });
  const { text, status } = summaryOf([...readResults(journal).values()], costs);
  console.log(text);
  process.exitCode = status;
}
