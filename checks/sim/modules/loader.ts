/** Loads modules into a life, each life with a registry of its own. */
import type { Life } from "../kernel/run.ts";

/** @param from the file against which the specifier is resolved. */
export const importInto = async (life: Life, specifier: string, from: string): Promise<unknown> =>
  life.refuse(`${specifier} cannot be imported from ${from}`);
