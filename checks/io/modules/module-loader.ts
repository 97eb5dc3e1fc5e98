/**
 * Loads users' modules, in TypeScript or JavaScript, from any folder, with the module loader
 * `jiti`. They can import `strategos` and `ts-pattern` without installing these packages, and all
 * share our copy of each. The import `@effect/schema` gives them our own `Schema`.
 */
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import type { Jiti, JitiOptions, ModuleCache } from "jiti";
import * as effect from "#strategos/effect";
import { Schema } from "../../../models/language/schema.ts";
import { recordCompiledScripts } from "../../base/host/compiled-scripts.ts";
import { createJiti } from "../../base/host/jiti.ts";
import { cacheFolder, providedFiles } from "../../base/host/paths.ts";

export const importModule = (file: string): Promise<unknown> =>
  withLoader(file, loaderOptions(), (jiti) => jiti.import(file));

/**
 * Compiles modules from the given texts in place of their files, and returns a function that evaluates
 * them afresh and gives the exports of the last. No cache keeps their code or their exports.
 * @param sources the text of each module by its file, after those of the modules that it imports.
 */
export const evaluatorOf = (sources: ReadonlyMap<string, string>) => {
  const files = [...sources.keys()];
  const [uncached, cached] = [false, cacheFolder].map((fsCache) =>
    createJiti(import.meta.url, { fsCache, interopDefault: false }),
  );
  const compiled = new Map<string, string>();
  const transform: JitiOptions["transform"] = (given) => {
    const { filename = "", async } = given;
    const source = sources.get(filename);
    if (source === undefined) return { code: cached!.transform(given) };
    const compile = () => uncached!.transform({ ...given, source });
    return { code: compiled.getOrInsertComputed(`${async} ${filename}`, compile) };
  };

  /** The modules that those of `sources` import, which all evaluations share. */
  let others: ModuleCache = {};
  const evaluateAll = async (jiti: Jiti): Promise<unknown> => {
    const cache = { ...others };
    for (const filename of files)
      if (!(filename in cache))
        await jiti.evalModule("", { filename, cache, async: true, forceTranspile: true });
    others = Object.fromEntries(Object.entries(cache).filter(([file]) => !sources.has(file)));
    return cache[files.at(-1)!]!.exports;
  };

  /** @param provided further modules that the sources can import, by name. */
  return (provided: Readonly<Record<string, unknown>>): Promise<unknown> => {
    const options = { ...loaderOptions(provided), fsCache: false, moduleCache: false, transform };
    return withLoader(files.at(-1)!, options, evaluateAll);
  };
};

/** Calls `load`, and repeats it with further features of the loader if the module needs them. */
const withLoader = async (
  file: string,
  firstOptions: JitiOptions,
  load: (jiti: Jiti) => Promise<unknown>,
): Promise<unknown> => {
  let options = firstOptions;
  let jiti = createJiti(import.meta.url, options);
  for (;;) {
    const stopRecording = recordCompiledScripts();
    try {
      return await load(jiti);
    } catch (error) {
      const nextOptions = retryOptions(options, error, file);
      if (nextOptions === null) throw error;
      options = nextOptions;
      jiti = createRetryLoader(error, options);
    } finally {
      stopRecording();
    }
  }
};

/**
 * Creates the loader for a second attempt to import a user's module. If the loader cannot be
 * created, throws `error`, with which the first attempt failed.
 */
const createRetryLoader = (error: unknown, options: JitiOptions): Jiti => {
  try {
    return createJiti(import.meta.url, options);
  } catch (fault) {
    // The loader could not read tsconfig.json. Add that to the import's error, since the import may
    // need a path alias from that file.
    if (Error.isError(error))
      error.message = error.message.replace(/$/m, `; tsconfig.json: ${String(fault)}`);
    throw error;
  }
};

/**
 * Chooses loader options for a retry after an import error; null if nothing is left to try. The
 * first attempt omits slow features that few modules need.
 */
const retryOptions = (options: JitiOptions, error: unknown, file: string): JitiOptions | null => {
  const code = Error.isError(error) && "code" in error ? String(error.code) : "";
  // Names that Node cannot resolve may be path aliases of a tsconfig.json.
  if (/^(?:ERR_)?MODULE_NOT_FOUND$/.test(code) && options.tsconfigPaths === undefined)
    return { ...options, tsconfigPaths: dirname(file) };
  // If the disk is full, compile without the cache.
  const isFull = ["ENOSPC", "EDQUOT", "EFBIG"].includes(code);
  return isFull && options.fsCache !== false ? { ...options, fsCache: false } : null;
};

let packageAliases: Record<string, string> | undefined;

/** Options that make the module loader `jiti` resolve `strategos` and its bundled libraries. */
const loaderOptions = (provided: Readonly<Record<string, unknown>> = {}): JitiOptions => ({
  fsCache: cacheFolder,
  interopDefault: false,
  alias: (packageAliases ??= normaliseAliases({
    ...providedFiles(),
    "ts-pattern": esmFileOf("ts-pattern"),
  })),
  virtualModules: { "@effect/schema": { Schema }, "#strategos/effect": effect, ...provided },
});

/** Like `import.meta.resolve`, which the CommonJS build lacks. */
const esmFileOf = (name: string): string =>
  fileURLToPath(createJiti(import.meta.url, { fsCache: false }).esmResolve(name));

/**
 * Sorts import aliases with the longest paths first, and marks them as normalised. Otherwise `jiti`
 * compares all pairs of aliases again for every module, which takes longer than loading the module.
 */
const normaliseAliases = (aliases: Readonly<Record<string, string>>): Record<string, string> => {
  const depthOf = ([name]: readonly [string, string]): number => name.split("/").length;
  const sorted = Object.entries(aliases).toSorted((a, b) => depthOf(b) - depthOf(a));
  return { ...Object.fromEntries(sorted), [Symbol.for("pathe:normalizedAlias")]: true };
};
