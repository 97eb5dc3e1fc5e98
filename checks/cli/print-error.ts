import { sanitize } from "../reports/text/terminal.ts";

/** Prints a one-line error or warning to standard error, escaping control characters. */
export const printError = (line: string): void => {
  process.stderr.write(`strategos: ${sanitize(line)}\n`);
};
