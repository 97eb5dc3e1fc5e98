/** Captures and parses stack traces, to find the line of the user's code that is responsible. */
import { fileURLToPath } from "node:url";
import { packageRoot, shownPath } from "./paths.ts";

/** The innermost line of user code, as `desk.ts:14`; null if there is none. */
export const throwLocation = (error: Error): string | null => {
  const frame = framesIn(error).find(({ file }) => isUserCode(file));
  return frame === undefined ? null : `${shownPath(frame.file)}:${frame.line}`;
};

/** A position in a stack trace. It has no column, since columns refer to the compiled code. */
export interface Frame {
  readonly file: string;
  readonly line: number;
}

/** Parses the text of a stack trace, innermost frame first. */
export const framesIn = ({ name, message, stack }: Error): readonly Frame[] => {
  if (typeof stack !== "string") return [];
  // Skip the error message: a multi-line message could contain text that looks like a stack frame.
  const heading = [`${name}: ${message}`, message].find((text) => stack.startsWith(text)) ?? "";
  return [...stack.slice(heading.length).matchAll(FRAME)].map(([, location = "", line]) =>
    sourceFrameOf(location.replace(/^.*?(?=file:)/, "").replace(/^async /, ""), Number(line)),
  );
};

/** For each script whose compiler has moved its lines, a function that gives the source's line. */
export const lineMappers = new Map<string, (line: number) => number>();

/** The source position of a line in a script that V8 names by its path or its URL. */
export const sourceFrameOf = (script: string, line: number): Frame => ({
  file: scriptPath(script),
  line: lineMappers.get(script)?.(line) ?? line,
});

/**
 * The script names of the `count` nearest callers of `callee`, without source maps. A frame without
 * a script gives `node:`. Returns null while V8 is formatting another stack trace.
 */
export const callersOf = (count: number, callee?: Function): readonly string[] | null =>
  sitesBelow(callee ?? callersOf, count)?.map((site) => site.getFileName() ?? "node:") ?? null;

/**
 * A stack frame of V8. It is declared here so that our published types do not need Node's types.
 */
export interface CallSite {
  getFileName(): string | null;
  getScriptHash(): string;
  getLineNumber(): number | null;
  getColumnNumber(): number | null;
}

/** The `count` nearest callers of `callee`; null while V8 is formatting another stack trace. */
export const sitesBelow = (callee: Function, count: number): readonly CallSite[] | null => {
  // oxlint-disable-next-line unbound-method
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: string | readonly CallSite[] } = {};
  Error.stackTraceLimit = count;
  Error.prepareStackTrace = (_, sites) => sites;
  Error.captureStackTrace(holder, callee);
  const { stack = [] } = holder;
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });

  // Inside another `prepareStackTrace`, V8 skips our hook and returns the stack as text.
  return typeof stack === "string" ? null : stack;
};

/** The path of a script that V8 names by its path or its URL. */
export const scriptPath = (name: string): string =>
  name.startsWith("file:") ? fileURLToPath(name.replace(/\?.*$/, "")) : name;

const FRAME = /^ *at (?:.*\()?([^()\n]+?):(\d+):\d+\)?$/gm;

/** Whether a file is user code. Models and tests of this repository count as such. */
export const isUserCode = (file: string): boolean =>
  file.startsWith("/") && !file.includes("/node_modules/") && !isOurs(file);

/** Whether a file is code of this package. The starters of `init` count as a user's code. */
export const isOurs = (file: string): boolean =>
  ["dist", "checks"].some((folder) => file.startsWith(`${packageRoot}/${folder}/`)) &&
  !file.startsWith(`${packageRoot}/checks/templates/`);
