/** Reads the source files that reports quote. `browser/sources.ts` replaces this module in a page. */
import { readFileSync } from "node:fs";
import { orNull } from "../values.ts";
import { fileShownAs } from "./paths.ts";

/** The text of a file that `shownPath` has named; null if it cannot be read, as after its deletion. */
export const sourceShownAs = (path: string): string | null => {
  const file = fileShownAs(path);
  return file === null ? null : orNull(() => readFileSync(file, "utf8"));
};
