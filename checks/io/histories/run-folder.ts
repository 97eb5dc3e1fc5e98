/** Finds the history in the folder of a run of Jepsen, Maelstrom or `strategos test`. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { UsageError } from "../../base/errors.ts";
import { isRecord } from "../../base/values.ts";
import { readText } from "../files/text-file.ts";
import { printError } from "../process/print-error.ts";

/** The files that hold a run's history, the most exact first. The last is only refused by name. */
const NAMES = [
  "history.jsonl",
  "history.edn",
  "history.json",
  "history.txt",
  "jepsen.log",
  "timeline.html",
  "test.jepsen",
];

const isFolder = (argument: string): boolean =>
  argument !== "-" && existsSync(argument) && statSync(argument).isDirectory();

/** The file that an argument stands for. @throws UsageError for a folder without a history */
export const historyFileOf = (argument: string): string => {
  if (!isFolder(argument)) return argument;
  const files = NAMES.flatMap((name) => [name, `${name}.gz`]).map((name) => join(argument, name));
  const file = files.find((one) => existsSync(one));
  if (file !== undefined) return file;
  const latest = join(argument, "latest");
  const advice = existsSync(latest) ? `; did you mean ${latest}?` : "";
  throw new UsageError(`${argument}: a folder without ${NAMES.slice(0, 5).join(", ")}${advice}`);
};

/**
 * The report that `strategos test` left in a run's folder, which says what the run checked; empty
 * for any other argument. Warns if the run failed for a reason that its history does not show.
 * @throws UsageError if it is damaged
 */
export const runReportOf = (argument: string): Readonly<Record<string, unknown>> => {
  const file = join(argument, "test.json");
  if (!isFolder(argument) || !existsSync(file)) return {};
  const text = readText(file);
  try {
    const report: unknown = JSON.parse(text);
    if (!isRecord(report)) return {};
    const { reasons, problem } = report;
    const why = isRecord(problem) ? ["a node broke the protocol"] : reasons;
    if (Array.isArray(why) && why.length > 0)
      printError(`${argument}: whatever its history shows, this run did not pass: ${why[0]}`);
    return report;
  } catch {
    throw new UsageError(`${file}: not JSON`);
  }
};
