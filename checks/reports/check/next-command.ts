/** Chooses the one command with which the report of a trace ends. */
import { commandLine } from "../../base/text.ts";
import type { NextStep } from "../render/ending.ts";
import { reproductionLines } from "../render/summary-text.ts";
import type { ReportContext } from "./report-context.ts";

/**
 * Returns the command to run after a counterexample: the one that saves it or, if `--out` has saved
 * it already, the one that replays it.
 * @param commands that show the counterexample again. The last one is used, so put a replay, which
 * needs no search, after the search.
 * @param saved the path of the trace's JSON file; null if none was written.
 */
export const nextAfterViolation = (commands: readonly string[], saved: string | null): NextStep =>
  saved === null
    ? savingCommand(commands, "a page and a regression test")
    : {
        text: "change the model, and see whether this run still fails:",
        lines: [commandLine("replay", saved)],
      };

/**
 * Returns the last of `commands`, extended to save its trace.
 * @param files says what the trace is saved as, such as "a page".
 */
export const savingCommand = (commands: readonly string[], files: string): NextStep => ({
  text: `save this run as ${files}:`,
  lines: [`${commands.at(-1)} --out trace`],
});

/** Lists all commands that reproduce the result, if the report is verbose. */
export const commandLinesOf = ({
  verbose,
  again,
}: Pick<ReportContext, "verbose" | "again">): readonly string[] =>
  reproductionLines(verbose ? again : []);
