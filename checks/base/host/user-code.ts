/** Finds the user's frames on the current stack, and runs the user's code with a time limit. */
import { join, sep } from "node:path";
import { createContext, Script } from "node:vm";
import { locateSite } from "./locate.ts";
import { packageRoot } from "./paths.ts";
import { isUserCode, scriptPath, sitesBelow } from "./stack.ts";
import { heartbeat } from "./watchdog/calls.ts";

const MAX_FRAMES = 12;
const LANGUAGE = join(packageRoot, "models", "language") + sep;

export interface UserFrames {
  /** The `file:line:column` of each stack frame in the user's code, innermost first. */
  readonly keys: readonly string[];
  /** Returns the frames' source locations, which is much slower than capturing the frames. */
  readonly locate: () => readonly string[];
}

export const captureUserFrames = (): UserFrames => {
  const sites = (sitesBelow(captureUserFrames, MAX_FRAMES) ?? []).filter((site) => {
    const file = scriptPath(site.getFileName() ?? "");
    return isUserCode(file) && !file.startsWith(LANGUAGE);
  });
  const keys = sites.map(
    (site) => `${site.getFileName()}:${site.getLineNumber()}:${site.getColumnNumber()}`,
  );
  return { keys, locate: () => sites.map(locateSite) };
};

let sandbox: object | undefined;

/** Runs a function, and terminates it after some seconds. Its `finally` blocks then do not run. */
export const runAtMost = (seconds: number, run: () => void): void => {
  sandbox ??= createContext();
  Reflect.set(sandbox, "run", run);
  // The watchdog must see no running call. A timeout that expired while the watchdog inspects the
  // stack would terminate only that inspection, and `run` would go on forever.
  const beat = Atomics.exchange(heartbeat, 0, 0);
  try {
    new Script("run()").runInContext(sandbox, { timeout: seconds * 1000 });
  } catch (error) {
    if (Reflect.get(Object(error), "code") !== "ERR_SCRIPT_EXECUTION_TIMEOUT") throw error;
  } finally {
    Atomics.store(heartbeat, 0, beat);
    Reflect.set(sandbox, "run", null);
  }
};
