/** Formats the standard-error message for an invalid model or an unexpected result. */
import { errorLine } from "../../io/process/print-error.ts";
import type { CheckReport } from "../../results/report.ts";

/**
 * Whether both output streams go to a terminal. Then a message in the report need not be repeated
 * on standard error.
 */
export const isOneTerminal = (): boolean => process.stdout.isTTY && process.stderr.isTTY;

/** @param what names the check in the message; by default the model and its bug or scenario. */
export const checkErrorText = (
  { model, scenario, bug }: Pick<CheckReport, "model" | "scenario" | "bug">,
  difference: string,
  what = `${model}, ${bug ?? scenario}`,
): string => errorLine(`${what}: ${difference}`);
