/**
 * Ends a command whose user code never returns outside of an analysis that could report it: while a
 * module loads, for example, or in a replay.
 */
import { writeSync } from "node:fs";
import type { Command } from "commander";
import { type StuckCall, watchCalls } from "../base/host/watchdog.ts";
import { errorLine, printError } from "../io/process/print-error.ts";
import { INTERRUPTED } from "../io/process/process-exit.ts";

/** Runs the command, and returns its exit status. A call that is stopped is named in one line. */
export const watchingCalls = async (
  program: Command,
  run: () => Promise<number>,
): Promise<number> => {
  let endWatch: (() => void) | undefined;
  try {
    return await new Promise((resolve, reject) => {
      program.hook("preAction", (_, command) => {
        endWatch = watchCalls({
          timeout: command.opts<{ timeout?: number }>().timeout,
          isFallback: true,
          onStuck: (call) => resolve(report(call)),
          onDelay,
        });
      });
      run().then(resolve, reject);
    });
  } finally {
    endWatch?.();
  }
};

const report = async (call: StuckCall): Promise<number> => {
  const { Stuck } = await import("../model/stuck.ts");
  const { problemLine } = await import("../reports/check/stop-text.ts");
  printError(problemLine(new Stuck(call)));
  return call.stopped === "interrupt" ? INTERRUPTED : 3;
};

/** Names the call early, since a second Ctrl-C kills the process without a report. */
const onDelay = ({ place, source }: StuckCall): void => {
  const where = source === null ? "" : ` (${source})`;
  const start = process.stderr.isTTY ? "\n" : "";
  writeSync(2, start + errorLine(`waiting for ${place.rule}${where} to return`));
};
