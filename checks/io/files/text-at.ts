/** Reads files that may be deleted or replaced at any time. */
import { readFileSync } from "node:fs";

/** The text of a file; null if it cannot be read. */
export const textAt = (file: string): string | null => {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return null;
  }
};
