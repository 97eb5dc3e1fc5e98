/** Tells which source files the bundler has put into each file of `dist`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./strategos.ts";

/** Maps the absolute path of each built module to its sources, relative to the root. */
export const builtSources = (): ReadonlyMap<string, readonly string[]> => {
  const text = readFileSync(join(root, "dist/.sources.json"), "utf8");
  const entries = Object.entries<readonly string[]>(JSON.parse(text));
  return new Map(entries.map(([name, sources]) => [join(root, "dist", name), sources]));
};
