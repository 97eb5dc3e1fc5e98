/** Writes small projects into temporary folders. */
import { mkdirSync, realpathSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { temporaryFolder } from "../../cli/strategos.ts";

/** The text of each file, by its path. */
export type Files = Readonly<Record<string, string>>;

/** @returns the folder. */
export const project = (files: Files, folder = realpathSync(temporaryFolder())): string => {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  return folder;
};
