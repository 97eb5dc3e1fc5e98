/** Writes the JSON document of a world's report, and the files of `--out` for its violation. */
import { relative } from "node:path";
import type { LoadedWorld } from "../../io/loaders/load-world.ts";
import { WORLD_FILE_NAMES, worldFiles } from "../../reports/world/world-files.ts";
import type { WorldOptions, WorldReport } from "../../results/world-report.ts";
import type { OutFlags } from "./page-files.ts";
import { published } from "./published.ts";
import { specifierOf } from "./specifier.ts";
import { type SavedTrace, traceFolder, type TraceFolder } from "./trace-folder.ts";

/** Prepares the output folder; null without `--out`. */
export const worldFolder = ({ out, force }: OutFlags): TraceFolder | null =>
  out === undefined
    ? null
    : traceFolder(out, ["trace.json", ...WORLD_FILE_NAMES], "trace.test.ts", !!force);

/** Adds where the world is, relative to the document's folder, so that `replay` finds it. */
export const worldDocumentOf = (
  report: WorldReport,
  { module, exported }: LoadedWorld,
  folder: string,
): object => ({ ...report, module: relative(folder, module), exported });

export interface Simulated {
  readonly loaded: LoadedWorld;
  readonly options: WorldOptions;
  readonly report: WorldReport;
}

/** @param commands the command line that found the violation, then those that replay it. */
export const writeWorld = (
  { folder, save }: TraceFolder,
  { loaded, options, report }: Simulated,
  commands: readonly string[],
): SavedTrace => {
  const module = specifierOf(folder, loaded.module);
  const files = worldFiles(report, { module, exported: loaded.exported, commands, options });
  if (files.length === 0) return save("counterexample");
  const document = published("world", worldDocumentOf(report, loaded, folder), folder);
  return save([document, ...files.map(({ text }) => text)]);
};
