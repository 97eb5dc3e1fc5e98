/** Finds the user's program, and explains why it cannot start. */
import { accessSync, closeSync, constants, existsSync, openSync, readSync } from "node:fs";
import { delimiter, resolve } from "node:path";
import { isFile } from "../../base/host/paths.ts";

/**
 * Makes the paths in a command line absolute, since each node runs in a folder of its own. An
 * argument counts as a path if it names an existing file. The name of an existing folder counts
 * only if it looks like a path, as `.` and `./app` do.
 */
export const absoluteCommand = ([program = "", ...args]: readonly string[]): readonly string[] => [
  locate(program) ?? program,
  ...args.map((arg) =>
    isFile(arg) || (/^\.|\//.test(arg) && existsSync(arg)) ? resolve(arg) : arg,
  ),
];

/**
 * Explains why a program cannot be executed, such as a missing file or interpreter; null if no
 * problem is found.
 */
export const whyCannotStart = (program: string): string | null => {
  const path = locate(program);
  if (path === null) {
    const hint = /\s/.test(program) ? `; for arguments, omit the quotes: --bin ${program}` : "";
    return existsSync(program) ? `${program} is a folder` : `${program} was not found${hint}`;
  }
  if (!permits(path, constants.X_OK)) return `${program} is not executable; run chmod +x on it`;

  const shebang = permits(path, constants.R_OK) ? /^#!(.*)(\r?)/.exec(headOf(path)) : null;
  if (shebang === null) return null;
  if (shebang[2] !== "") return `the #! line of ${program} ends in CRLF; save it with LF line ends`;

  const [interpreter = "", argument = ""] = shebang[1]!.trim().split(/\s+/);
  const isEnv = interpreter.endsWith("/env") && /^\w[^=]*$/.test(argument);
  const missing = [interpreter, ...(isEnv ? [argument] : [])].find((name) => !locate(name));
  return missing ? `the #! line of ${program} names ${missing}, which was not found` : null;
};

/**
 * Hints to show when a program started but then failed. The only hint is for a script without a
 * `#!` line.
 */
export const startupHintsOf = (program: string): readonly string[] => {
  const path = locate(program);
  if (path === null || !permits(path, constants.R_OK | constants.X_OK)) return [];
  const head = headOf(path);
  return head.startsWith("#!") || head.includes("\0")
    ? []
    : [`${program} does not begin with a line such as #!/usr/bin/env python3, so sh ran it`];
};

/**
 * Resolves a program's name to a file, or null. As in Maelstrom, the current folder comes before
 * the PATH.
 */
const locate = (name: string): string | null => {
  const folders = name.includes("/") ? [] : (process.env.PATH ?? "").split(delimiter);
  const files = [".", ...folders].map((folder) => resolve(folder, name)).filter(isFile);
  return files.find((file) => permits(file, constants.X_OK)) ?? files[0] ?? null;
};

/** `orNull` would not do here: in Bun, `accessSync` returns null on success. */
const permits = (path: string, mode: number): boolean => {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
};

const headOf = (path: string): string => {
  const descriptor = openSync(path, "r");
  const bytes = Buffer.alloc(256);
  try {
    return bytes.toString("utf8", 0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
};
