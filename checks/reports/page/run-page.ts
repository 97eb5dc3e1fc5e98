/** Builds the HTML page data for `test`: one run against a real system. */
import { conflictOf } from "../harness/run-conflict.ts";
import { summaryOf, type AnyRun } from "../harness/run-summary.ts";
import { sanitize } from "../text/terminal.ts";
import type { RunPage } from "./document.ts";

/** @param command the command line that repeats the run's faults. */
export const pageOfRun = (run: AnyRun, command: string): RunPage => ({
  kind: "test",
  ...summaryOf(run.report),
  conflict: conflictOf(run),
  command: sanitize(command),
});
