/** Test helpers that create, edit and merge JSON reports of `check --all`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { strategosHere as strategos, write } from "./strategos.ts";
import { folder, run } from "./reporter-fixtures.ts";

export const merge = (...args: readonly string[]) => strategos(["merge", ...args], { cwd: folder });

export interface Document {
  readonly results: readonly Record<string, unknown>[];
  readonly shard?: unknown;
}

export const fileOf = (file: string): Document =>
  JSON.parse(readFileSync(join(folder, file), "utf8"));

/** Parses a JSON report, with its machine-dependent time and memory fields zeroed. */
export const timelessJson = (text: string): Document =>
  JSON.parse(text.replaceAll(/"(seconds|memory)":[^,]*/g, '"$1":0'));

export const saved = async (
  name: string,
  file: string,
  ...args: readonly string[]
): Promise<string> => {
  await run(name, ...args, "--output-file", file, "--force");
  return file;
};

/** Runs every shard of a model's checks, and returns the names of their report files. */
export const shardsOf = async (
  name: string,
  count: number,
  ...args: readonly string[]
): Promise<readonly string[]> => {
  const files: string[] = [];
  for (let index = 1; index <= count; index++) {
    const file = `${name}-${index}-${count}.json`;
    files.push(await saved(name, file, "--shard", `${index}/${count}`, ...args));
  }
  return files;
};

export const change = (file: string, document: object): string => {
  write(folder, file, JSON.stringify(document, null, 1));
  return file;
};
