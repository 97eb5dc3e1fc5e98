/** Finds the file from which a function was called. */
import { isAbsolute, join } from "node:path";
import { callersOf, pathOf } from "../../base/host/stack.ts";

/** Code without a file, such as that of `node -e`, counts as a file in the current folder. */
export const callerFile = (callee: (...args: never) => unknown): string => {
  const [name = ""] = callersOf(1, callee) ?? [];
  const file = pathOf(name.replace(/\?.*$/, ""));
  return isAbsolute(file) ? file : join(process.cwd(), "world.js");
};
