/** Writes results to stdout and progress to stderr, both at once, since a run may be stopped. */

/** Starts each line of progress outside a terminal, to tell it from results and from errors. */
const PROGRESS = "... ";
const TERMINAL_COLUMNS = 79;

/** Shows what is being done: a terminal reuses one line, and anything else gets plain lines. */
export const showProgress = (what: string): void => {
  if (process.stderr.isTTY)
    process.stderr.write(`\r${what.slice(0, TERMINAL_COLUMNS).padEnd(TERMINAL_COLUMNS)}\r`);
  else if (what !== "") process.stderr.write(`${PROGRESS}${what}\n`);
};

/** Shows a line of a child's stderr, if the child wrote it with `showProgress`. */
export const forwardProgress = (line: string): void => {
  if (line.startsWith(PROGRESS)) showProgress(line.slice(PROGRESS.length));
};

export const printText = (text: string): void => {
  showProgress("");
  process.stdout.write(text);
};

/** Prints a table, and an empty line after it. */
export const printTable = (lines: readonly string[]): void =>
  printText(lines.length === 0 ? "\n" : `${lines.join("\n").trimEnd()}\n\n`);
