/**
 * The output of `check --all` and `merge`. `--format` selects a reporter, which either streams
 * lines to standard output, or renders one document for standard output or `--output-file`.
 */
import { basename, dirname, isAbsolute, relative, resolve, sep } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { folderWith } from "../../base/host/paths.ts";
import {
  type Destination,
  prepareDestination,
  discardingOnError,
} from "../../io/files/destination.ts";
import { printWarning } from "../../io/process/print-error.ts";
import { githubReporter } from "../../reports/suite/github.ts";
import { junitReporter } from "../../reports/suite/junit.ts";
import { markdownReporter } from "../../reports/suite/markdown.ts";
import {
  conclusionOfSuite,
  jsonReporter,
  type Reporter,
  type RerunCommand,
  type SuiteContext,
} from "../../reports/suite/reporter.ts";
import { dotReporter, textReporter } from "../../reports/suite/text.ts";
import type { CheckAllReport } from "../../results/check-all-report.ts";
import type { Flags } from "../commands/all.ts";
import { type CommandSession, execute, type ExitStatus, withConclusion } from "../execute.ts";

type ReporterName = NonNullable<Flags<"merge">["format"]>;

/** Whether a format is a single document, as JUnit is, rather than lines printed as checks end. */
const isDocument = (name: ReporterName): boolean => !["text", "dot", "github"].includes(name);

interface SuiteOutput {
  /** Whether standard output receives line-by-line results rather than one document. */
  readonly hasLines: boolean;
  /** Formats the results that are printed to standard output. */
  readonly reporter: Reporter;
}

interface SuiteOutcome {
  readonly run: CheckAllReport;
  readonly context?: SuiteContext;
}

/**
 * Executes `check --all` or `merge`, with the reporters that the flags choose.
 * @throws UsageError before the first check, if the file of `--output-file` cannot be written.
 */
export const executeSuite = (
  flags: Flags<"merge">,
  rerunCommand: RerunCommand,
  work: (session: CommandSession, output: SuiteOutput) => SuiteOutcome | Promise<SuiteOutcome>,
): Promise<ExitStatus> => {
  const { outputFile, force, verbose = false, format: requested = "text" } = flags;
  const destination =
    outputFile === undefined ? null : prepareOutputFile(outputFile, force === true);
  if (force === true && destination === null)
    throw new UsageError("--force needs --output-file with check --all or merge");

  // JSON goes to standard output even with `--output-file`, since scripts read it there.
  const goesToFileOnly = isDocument(requested) && requested !== "json" && destination !== null;
  const hasLines = !isDocument(requested) || goesToFileOnly;
  const reporter = REPORTERS[goesToFileOnly ? "text" : requested](rerunCommand, verbose);

  return execute({}, null, async (session) => {
    const { run, context = {} } = await discardingOnError(destination, async () =>
      work(session, { hasLines, reporter }),
    );
    const conclusion = conclusionOfSuite(run, context);
    const report = withConclusion(run, conclusion);

    if (!hasLines) {
      for (const gap of context.notCovered ?? []) printWarning(`not covered: ${gap}`);
      for (const warning of context.warnings ?? []) printWarning(`warning: ${warning}`);
    }

    try {
      const fileReporter = REPORTERS[isDocument(requested) ? requested : "json"];
      destination?.write([fileReporter(rerunCommand, verbose).end(report)]);
    } catch (error) {
      // Print the results even if the output file cannot be written, as on a full disk.
      session.print(reporter.end(report, context));
      throw error;
    }
    const written = destination?.files[0];
    session.print(reporter.end(report, { ...context, written }));
    return { conclusion };
  });
};

const prepareOutputFile = (file: string, force: boolean): Destination => {
  if (file === "") throw new UsageError("--output-file: expected a file, actual nothing");
  return prepareDestination(dirname(file), [basename(file)], force, "--output-file");
};

type ReporterFactory = (rerunCommand: RerunCommand, verbose: boolean) => Reporter;

const REPORTERS: Readonly<Record<ReporterName, ReporterFactory>> = {
  text: textReporter,
  dot: dotReporter,
  github: (rerunCommand, verbose) => githubReporter(rerunCommand, folderInWorkspace(), verbose),
  junit: (rerunCommand, verbose) => junitReporter(rerunCommand, folderInRepository(), verbose),
  "junit-strict": (rerunCommand, verbose) => junitReporter(rerunCommand, null, verbose),
  markdown: markdownReporter,
  json: jsonReporter,
};

/** The current folder relative to `root`. Empty unless the current folder is below `root`. */
const folderFrom = (root: string): string => {
  const folder = root === "" ? "" : relative(root, resolve(""));
  const isOutside = folder === ".." || folder.startsWith(`..${sep}`) || isAbsolute(folder);
  return isOutside ? "" : folder;
};

/**
 * The current folder relative to `GITHUB_WORKSPACE`, against which GitHub Actions resolves
 * annotations, wherever the repository was checked out.
 */
export const folderInWorkspace = (): string => folderFrom(process.env["GITHUB_WORKSPACE"] ?? "");

/**
 * The current folder relative to the root of its Git repository. The `.git` that marks the root may
 * be a file, as in submodules and linked worktrees.
 */
const folderInRepository = (): string => folderFrom(folderWith(".git", resolve("")) ?? "");
