/** Words the exports of a file that a command has not run. */
import { listed } from "../../base/text.ts";
import { type Ending, extendEnding } from "./ending.ts";

export const withOtherExports = (ending: Ending, names: readonly string[] = []): Ending =>
  names.length === 0
    ? ending
    : extendEnding(ending, {
        notCovered: [
          `the file's other ${names.length > 1 ? "exports" : "export"} ${listed(names)}`,
        ],
      });
