import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { UsageError } from "../../base/errors.ts";

/**
 * Resolves the path of a trace's module relative to the trace file or, for a trace that was
 * redirected elsewhere, to the current folder.
 * @throws UsageError
 */
export const recordedModule = (file: string, module: string, what: "model" | "world"): string => {
  const found = [resolve(dirname(file), module), resolve(module)].find((path) => existsSync(path));
  if (found !== undefined) return found;
  throw new UsageError(`${file}: cannot find its ${what} ${module}; name it with --model`);
};
