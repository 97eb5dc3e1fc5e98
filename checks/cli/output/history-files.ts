/** Writes the files of `linearize --out`: JSON, an HTML page, and a test for each violation. */
import { rmSync } from "node:fs";
import { destinationIn, type Destination } from "../../io/files/destination.ts";
import { pageOfHistories } from "../../reports/histories/histories-page.ts";
import type { HistoryReport } from "../../reports/histories/history-report.ts";
import { historiesTestText } from "../../reports/histories/test-file.ts";
import { destinationOf, writePage, type OutFlags } from "./page-files.ts";
import { specifierOf } from "./specifier.ts";

interface HistoryFolder extends Pick<Destination, "discard"> {
  /** Returns the paths written. The test file is written only if a history has a violation. */
  readonly write: (
    document: object,
    reports: readonly HistoryReport[],
    command: string,
  ) => readonly string[];
}

/** Prepares the output folder of `linearize`; null without `--out`. */
export const historyFolder = (flags: OutFlags): HistoryFolder | null => {
  const page = destinationOf("linearize", flags);
  if (page === null) return null;
  const test = destinationIn(page.folder, ["linearize.test.ts"], !!flags.force);
  return {
    discard: page.discard,
    write: (document, reports, command) => {
      writePage(page, document, pageOfHistories(reports, command));
      const conflicting = reports.filter(({ conflict }) => conflict !== null);
      if (conflicting.length === 0) {
        // With --force, delete any stale test file from an earlier run.
        for (const file of test.files) rmSync(file, { force: true });
        return page.files;
      }
      const { module } = conflicting[0]!;
      const objectPath = module === undefined ? undefined : specifierOf(page.folder, module);
      test.write([historiesTestText(conflicting, command, objectPath)]);
      return [...page.files, ...test.files];
    },
  };
};
