/** Reads the source files that reports quote. `browser/sources.ts` replaces this module in a page. */
import { readFileSync } from "node:fs";
import { fileShownAs } from "./paths.ts";

/** The text of a file that `shownPath` has named; null if it cannot be read, as after its deletion. */
export const sourceShownAs = (path: string): string | null => {
  const file = fileShownAs(path);
  try {
    return file === null ? null : readFileSync(file, "utf8");
  } catch {
    return null;
  }
};
