import { harmless } from "../reports/text/terminal.ts";

/** Writes an error or a warning to standard error, as one line. It may quote users' text. */
export const complain = (line: string): void => {
  process.stderr.write(`strategos: ${harmless(line)}\n`);
};
