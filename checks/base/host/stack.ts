/** Finds the user's line in a stack trace. */
import { fileURLToPath } from "node:url";
import { packageRoot, shownPath } from "./paths.ts";

/** The innermost line of user code, as `desk.ts:14`; null if there is none. */
export const throwLocation = ({ name, message, stack }: Error): string | null => {
  if (typeof stack !== "string") return null;
  // Skip the error message: a multi-line message could contain text that looks like a stack frame.
  const heading = [`${name}: ${message}`, message].find((text) => stack.startsWith(text)) ?? "";
  const frames = stack.slice(heading.length);
  // Column numbers are omitted, since they refer to the compiled code.
  for (const [, found = "", line = ""] of frames.matchAll(FRAME)) {
    const file = found.replace(/^.*?(?=file:)/, "").replace(/^async /, "");
    const local = file.startsWith("file:") ? fileURLToPath(file.replace(/\?.*$/, "")) : file;
    if (isUserCode(local)) return `${shownPath(local)}:${line}`;
  }
  return null;
};

const FRAME = /^ *at (?:.*\()?([^()\n]+?):(\d+):\d+\)?$/gm;

/** Whether a file is user code. Models and tests of this repository count as such. */
const isUserCode = (file: string): boolean =>
  file.startsWith("/") &&
  !file.includes("/node_modules/") &&
  !["dist", "checks"].some((folder) => file.startsWith(`${packageRoot}/${folder}/`));
