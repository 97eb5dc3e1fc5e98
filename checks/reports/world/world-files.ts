/** Renders the files of a world's counterexample: a diagram, a regression test and a page. */
import type { WorldOptions, WorldReport } from "../../results/world-report.ts";
import { htmlOf } from "../render/html.ts";
import { replayOptions } from "../simulate/replay-options.ts";
import { mermaidText } from "../trace/mermaid.ts";
import { worldTestFileText } from "../trace/test-file.ts";
import { pageOfWorld } from "./world-page.ts";

export interface WorldFilesOptions {
  /** The specifier from which the generated test imports the world. */
  readonly module: string;
  /** The name of the world's export. Default: `default`. */
  readonly exported?: string;
  /** The command line that found the violation, then those that replay it. */
  readonly commands: readonly string[];
  /** The options of the search. The test keeps its bounds. */
  readonly options: WorldOptions;
}

/** The names of the files, in the order of `worldFiles`. */
export const WORLD_FILE_NAMES = ["trace.mmd", "trace.test.ts", "trace.html"] as const;

/** Returns no files if the report has no violation. */
export const worldFiles = (
  report: WorldReport,
  { module, exported = "default", commands, options }: WorldFilesOptions,
): readonly { readonly name: string; readonly text: string }[] => {
  const { world, property, schedule, counterexample } = report;
  if (property === null || schedule === null || counterexample === null) return [];
  const pinned = { world, module, exported, property, command: commands[0] ?? "" };
  const texts = {
    "trace.mmd": mermaidText(counterexample, world, `violates ${property}`),
    "trace.test.ts": worldTestFileText({
      ...pinned,
      options: replayOptions(options, schedule.token),
    }),
    "trace.html": htmlOf(pageOfWorld(report, counterexample, commands)),
  };
  return WORLD_FILE_NAMES.map((name) => ({ name, text: texts[name] }));
};
