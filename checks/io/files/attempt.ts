/** Turns errors of file operations into usage errors that name the responsible flag. */
import { UsageError } from "../../base/errors.ts";

/** Runs a file operation. @throws UsageError prefixed with `option` if it fails */
export const attempt = (option: string, act: () => void): void => {
  try {
    act();
  } catch (error) {
    throw new UsageError(`${option}: ${error instanceof Error ? error.message : String(error)}`);
  }
};
