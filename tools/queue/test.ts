/**
 * `npm test`: a fixed list of cheap test files, which need only Node. Its arguments go to Vitest.
 * With a filter, as in `npm test -- paxos`, it chooses among all files that need only Node.
 */
import { parseCLI } from "vitest/node";
import { counted } from "../../checks/base/text.ts";
import { costliestFirst, readCosts } from "./costs.ts";
import { startJournal } from "./journal.ts";
import { quickFiles } from "./plans/quick.ts";
import { runVitest } from "./run-tests.ts";
import { allTestFiles, needsOnlyNode } from "./test-files.ts";

/** `.ci/new-user` reads this journal. */
const journal = "out/test/journal";

const args = process.argv.slice(2);
const { filter, options } = parseCLI(["vitest", "run", ...args]);
// Vitest has answered `--help` or `--version`.
if ("help" in options || "version" in options) process.exit(0);

const [all, costs] = [allTestFiles(), readCosts()];
const isFiltered = filter.length > 0 || options.testNamePattern !== undefined;
const files = isFiltered
  ? costliestFirst(all.filter(needsOnlyNode), costs)
  : quickFiles(all, costs);

startJournal(journal);
const status = await runVitest({ files, latestStarts: {}, journal, isRecorded: false }, args);
process.exitCode = status ?? 1;

const isAskedFor = (file: string): boolean =>
  filter.length === 0 || filter.some((part) => file.includes(part));
const leftOut = all.filter((file) => isAskedFor(file) && !files.includes(file));
if (leftOut.length > 0)
  // Standard output may hold a report for a program.
  console.error(
    `Left out: ${counted(leftOut.length, "test file")} that may take longer or need more than Node. ` +
      "`bash .ci/run --all` runs every test.",
  );
