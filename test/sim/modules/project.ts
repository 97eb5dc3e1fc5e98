/** Small projects on the real disk, whose modules hosts import. */
import { mkdirSync, mkdtempSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { inject } from "vitest";
import { inHost } from "../../support/worlds.ts";

export type Files = Readonly<Record<string, string>>;

/** Writes files into a new folder, and returns its path. */
export function project(files: Files): string {
  const folder = realpathSync(mkdtempSync(join(inject("folders"), "modules-")));
  for (const [name, text] of Object.entries({ "package.json": "{}", ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** The path of a project's first file. */
export const entryOf = (files: Files): string => join(project(files), Object.keys(files)[0]!);

/** The awaited default export of a project's first file, in a host. */
export function resultOf(files: Files): Promise<unknown> {
  const entry = entryOf(files);
  return inHost(async (host) => (await host.import(entry)).default);
}

/** The value of an expression in a CommonJS module of a host. */
export const evaluated = (expression: string): Promise<unknown> =>
  resultOf({ "main.cjs": `module.exports = (async () => (${expression}))();` });
