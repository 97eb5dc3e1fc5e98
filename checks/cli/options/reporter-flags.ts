/** The flags that choose a reporter for `check --all` and `merge`. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import { asTyped, once, oneOf } from "./values.ts";

/**
 * Line reporters stream to standard output as results arrive. Document reporters produce one
 * complete document, which can go to a file.
 */
const LINES = ["text", "dot", "github"] as const;
const DOCUMENTS = ["junit", "junit-strict", "markdown", "json"] as const;
type DocumentReporter = (typeof DOCUMENTS)[number];
export type ReporterName = (typeof LINES)[number] | DocumentReporter;

const REPORTERS: readonly ReporterName[] = [...LINES, ...DOCUMENTS];

/** The reporter flags, as parsed by `commander`. */
export interface ReporterFlags {
  readonly reporter?: ReporterName;
  readonly outputFile?: string;
  readonly force?: true;
  readonly json?: true;
}

/**
 * Adds `--reporter` and `--output-file`. Commands add `--force` and `--json` themselves, since
 * these have a wider meaning in `check`.
 */
export const addReporter = (command: Command, before = ""): Command =>
  command
    .option(
      "--reporter <R>",
      `${before}the output format: ${REPORTERS.join(", ")} (default: text)`,
      once("--reporter", oneOf("--reporter", REPORTERS)),
    )
    .option(
      "--output-file <FILE>",
      `${before}write the report (JSON by default) to FILE`,
      once("--output-file", asTyped),
    );

/** The chosen reporter; null if none is. @throws UsageError if `--json` contradicts `--reporter` */
export const reporterIn = ({ reporter, json }: ReporterFlags): ReporterName | null => {
  if (json !== true) return reporter ?? null;
  if (reporter === undefined || reporter === "json") return "json";
  throw new UsageError(`--json is --reporter json; drop it, or --reporter ${reporter}`);
};

export const isDocument = (name: ReporterName | null): name is DocumentReporter =>
  DOCUMENTS.some((known) => known === name);
