/** Loads modules into a life, each life with a registry of its own. */
import type { Life } from "../kernel/run.ts";
import { loadErrorCount, reportsLoadError } from "./load-error.ts";
import { Registry } from "./registry.ts";
import { Source } from "./source.ts";

const createRegistry = (life: Life): Registry => new Registry(life);

/**
 * Implements `host.import`. A module that cannot be loaded is a problem even if the host catches
 * the error: the world would otherwise pass without the code that it is meant to test.
 * @param from the file against which the specifier is resolved.
 */
export const importInto = async (life: Life, specifier: string, from: string): Promise<unknown> => {
  if (typeof specifier !== "string")
    life.refuse(
      `host.import: expected the name of a package or a file, actual ${typeof specifier}`,
    );
  const since = loadErrorCount(life);
  try {
    return await life.extension(createRegistry).import(specifier, Source.of(from));
  } catch (error) {
    reportsLoadError(life, error, since);
    throw error;
  }
};

/** Whether a life has its own instance of the module in a file. */
export const hasLoaded = (life: Life, file: string): boolean =>
  life.extension(createRegistry).has(file);
