/**
 * Validates logs against a model, for users' tests. Unlike the plain `validate`, it also reads
 * files and folders, and knows the built-in log mappings.
 */
import { fileURLToPath } from "node:url";
import type { Model } from "../../../models/language/protocol.ts";
import { validateOptions } from "../../validate/input/options.ts";
import { logSourcesOf } from "../../validate/input/sources.ts";
import { ReadingWarnings } from "../../validate/input/warnings.ts";
import { validateSources } from "../../validate/validate.ts";
import { isRecord } from "../../base/values.ts";
import type { LogMapping, Logs } from "../../results/log.ts";
import type { ValidateOptions, ValidateReport } from "../../results/validate-report.ts";
import { logFilesOf } from "./log-files.ts";
import { loadMapping, detectMapping } from "./log-mapping.ts";
import { namesFor, nodesOfRun, sizeFor } from "./run-nodes.ts";
import { logSourceOf } from "./log-source.ts";

/** Logs in memory, or their files and folders. A string without line break or `{` is a path. */
export type LogsOrPaths = Logs | URL | readonly (string | URL)[];

export interface LogsOptions extends Omit<ValidateOptions, "mapping" | "follow"> {
  /**
   * The mapping that translates log lines to steps of the model, or the name of a built-in mapping.
   * By default it is detected from the logs.
   */
  readonly mapping?: LogMapping | string | undefined;
}

/**
 * Checks that some run of the model produces the logs.
 * @throws UsageError for an invalid option, an unreadable file, or a malformed line
 */
export const validateAny = async (
  model: Model,
  logs: LogsOrPaths,
  given: LogsOptions,
): Promise<ValidateReport> => {
  const isNamed = isRecord(given) && typeof given.mapping === "string";
  const options = (isNamed ? { ...given, mapping: undefined } : given) as ValidateOptions;
  validateOptions(options);

  const warnings = new ReadingWarnings();
  const { warn } = warnings;
  const paths = pathsIn(logs);
  const sources =
    paths.length === 0
      ? [...logSourcesOf(logs as Logs, warn)]
      : logFilesOf(paths, false, warn).map((file) => logSourceOf(file, { warn }));

  const { mapping: chosen, signal = new AbortController().signal } = given;
  const mapping =
    typeof chosen === "string"
      ? (await loadMapping(chosen)).mapping
      : (chosen ?? (await detectMapping(sources, signal))?.mapping);

  const runNodes = options.nodes ? undefined : namesFor(mapping, nodesOfRun(paths));
  const report = await validateSources(model, sources, {
    ...options,
    mapping,
    nodes: options.nodes ?? runNodes,
    parameters: { ...sizeFor(model, runNodes), ...options.parameters },
  });
  return warnings.addTo(report, options.accepts);
};

/** The paths of the logs; empty if the logs are given as their contents. */
const pathsIn = (logs: LogsOrPaths): readonly string[] => {
  const items = (Array.isArray(logs) ? logs : [logs]).map((item: unknown) =>
    item instanceof URL ? fileURLToPath(item) : item,
  );
  return items.every(isPath) ? items : [];
};

/**
 * Whether an argument is a file path rather than the text of a log: it has no line break and no
 * `{`. Unlike on the command line, `-` does not mean standard input, since a user's test has none.
 */
const isPath = (item: unknown): item is string =>
  typeof item === "string" && /^[^\n{]+$/.test(item) && item !== "-";
