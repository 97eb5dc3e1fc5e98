/**
 * Routes results to reporters: streamed lines to standard output, a document there or to a file.
 */
import { basename, dirname } from "node:path";
import { match } from "ts-pattern";
import { UsageError } from "../../base/errors.ts";
import { destinationIn, type Destination } from "../../io/files/destination.ts";
import { sanitize } from "../../reports/render/terminal.ts";
import { githubReporter } from "../../reports/suite/github.ts";
import { junitReporter } from "../../reports/suite/junit.ts";
import { markdownReporter } from "../../reports/suite/markdown.ts";
import { jsonReporter, type Reporter, type RerunCommand } from "../../reports/suite/reporter.ts";
import { dotReporter, textReporter } from "../../reports/suite/text.ts";
import type { CheckAllReport } from "../../results/check-all-report.ts";
import {
  isDocument,
  reporterIn,
  type ReporterFlags,
  type ReporterName,
} from "../options/reporter-flags.ts";
import { folderInRepository, folderInWorkspace } from "./repository.ts";

export interface Output extends Pick<Reporter, "onResult" | "silentRules"> {
  /** Whether standard output receives line-by-line results rather than one document. */
  readonly hasLines: boolean;
  /** Removes the output folders that were created. Call it when there is nothing to write. */
  readonly discard: () => void;
  /** Prints the summary of the run, and writes the output file if there is one. */
  readonly end: (run: CheckAllReport) => void;
  readonly print: (text: string) => void;
}

/**
 * Chooses the reporters, and prepares the output file before the first check.
 * @throws UsageError if the file cannot be written.
 */
export const outputIn = (flags: ReporterFlags, again: RerunCommand): Output => {
  const { outputFile, force } = flags;
  const requested = reporterIn(flags);
  const destination = outputFile === undefined ? null : fileAt(outputFile, force === true);
  if (force === true && destination === null)
    throw new UsageError("--force needs --output-file with check --all or merge");
  // JSON goes to standard output even if there is a file, since scripts read it there.
  const isElsewhere = isDocument(requested) && requested !== "json" && destination !== null;
  const hasLines = !isDocument(requested) || isElsewhere;
  const shown = reporterOf(isElsewhere ? "text" : (requested ?? "text"), again);
  const written = reporterOf(isDocument(requested) ? requested : "json", again);
  const print = (text: string): void => void process.stdout.write(text);
  return {
    hasLines,
    discard: () => destination?.discard(),
    print,
    onResult: shown.onResult,
    silentRules: shown.silentRules,
    end: (run) => {
      print(shown.end(run));
      if (destination === null) return;
      destination.write([written.end(run)]);
      for (const file of hasLines ? destination.files : []) print(`wrote ${sanitize(file)}\n`);
    },
  };
};

const fileAt = (file: string, force: boolean): Destination => {
  if (file === "") throw new UsageError("--output-file: expected a file, actual nothing");
  return destinationIn(dirname(file), [basename(file)], force, "--output-file");
};

const reporterOf = (name: ReporterName, again: RerunCommand): Reporter =>
  match(name)
    .with("text", () => textReporter(again))
    .with("dot", () => dotReporter(again))
    .with("github", () => githubReporter(again, folderInWorkspace()))
    .with("junit", () => junitReporter(again, folderInRepository()))
    .with("junit-strict", () => junitReporter(again, null))
    .with("markdown", () => markdownReporter(again))
    .with("json", () => jsonReporter(again))
    .exhaustive();
