import { harmless } from "../reports/text/terminal.ts";

/** Prints a one-line error or warning to standard error, escaping control characters. */
export const complain = (line: string): void => {
  process.stderr.write(`strategos: ${harmless(line)}\n`);
};
