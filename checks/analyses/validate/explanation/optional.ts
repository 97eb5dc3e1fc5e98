/** Lets the search for an explanation ask the user's code about states that it may not expect. */
import { InvalidModel, UsageError } from "../../../base/errors.ts";

/** Undefined if the model or the mapping throws, since that must not hide the verdict. */
export const optional = <T>(ask: () => T): T | undefined => {
  try {
    return ask();
  } catch (error) {
    if (error instanceof InvalidModel || error instanceof UsageError) return undefined;
    throw error;
  }
};
