/** Finds the file from which a function was called. */
import { isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";

/** Code without a file, such as that of `node -e`, counts as a file in the current folder. */
export const callerFile = (callee: (...args: never) => unknown): string => {
  // oxlint-disable-next-line unbound-method
  const { prepareStackTrace, stackTraceLimit } = Error;
  const holder: { stack?: readonly NodeJS.CallSite[] } = {};
  Object.assign(Error, {
    stackTraceLimit: 1,
    prepareStackTrace: (_: Error, sites: unknown) => sites,
  });
  Error.captureStackTrace(holder, callee);
  const name = holder.stack?.[0]?.getFileName() ?? "";
  Object.assign(Error, { prepareStackTrace, stackTraceLimit });
  const file = name.startsWith("file:") ? fileURLToPath(name) : name.replace(/\?.*$/, "");
  return isAbsolute(file) ? file : join(process.cwd(), "world.js");
};
