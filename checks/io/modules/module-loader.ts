/** Loads users' modules, in TypeScript or JavaScript, from any folder. */
import { dirname } from "node:path";
import { createJiti, type Jiti, type JitiOptions } from "jiti";
import { cacheFolder } from "../../base/host/paths.ts";
import { provided } from "./provided.ts";

export const importModule = async (file: string): Promise<unknown> => {
  let options: JitiOptions = { ...provided(), fsCache: cacheFolder, interopDefault: false };
  let jiti = createJiti(import.meta.url, options);
  for (;;) {
    try {
      return await jiti.import(file);
    } catch (error) {
      const others = retryOptions(options, error, file);
      if (others === null) throw error;
      options = others;
      jiti = createdAfter(error, options);
    }
  }
};

const createdAfter = (error: unknown, options: JitiOptions): Jiti => {
  try {
    return createJiti(import.meta.url, options);
  } catch (fault) {
    // The import may depend on a path alias that the broken tsconfig.json defines.
    if (error instanceof Error)
      error.message = error.message.replace(/$/m, `; tsconfig.json: ${String(fault)}`);
    throw error;
  }
};

/**
 * Chooses loader options for a retry after an import error; null if nothing is left to try. The
 * first attempt omits slow features that few modules need.
 */
const retryOptions = (options: JitiOptions, error: unknown, file: string): JitiOptions | null => {
  const code = error instanceof Error && "code" in error ? String(error.code) : "";
  // Names that Node cannot resolve may be path aliases of a tsconfig.json.
  if (NOT_FOUND.has(code) && options.tsconfigPaths === undefined)
    return { ...options, tsconfigPaths: dirname(file) };
  // The disk is full: compile without the cache.
  if (DISK_FULL.has(code) && options.fsCache !== false) return { ...options, fsCache: false };
  return null;
};

const NOT_FOUND: ReadonlySet<string> = new Set(["MODULE_NOT_FOUND", "ERR_MODULE_NOT_FOUND"]);
const DISK_FULL: ReadonlySet<string> = new Set(["ENOSPC", "EDQUOT", "EFBIG"]);
