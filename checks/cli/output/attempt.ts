/** Runs a file operation, and reports its error under the option that asked for it. */
import { UsageError } from "../../base/errors.ts";

/** Runs `act`. @throws UsageError that names the option if it fails */
export const attempt = (option: string, act: () => void): void => {
  try {
    act();
  } catch (error) {
    throw new UsageError(`${option}: ${error instanceof Error ? error.message : String(error)}`);
  }
};
