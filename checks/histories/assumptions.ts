/** What a pass assumes because of how its file was read. Each text completes "assuming that". */
import { counted } from "../base/text.ts";

interface Reading {
  /** The number of ambiguous responses that were left out. */
  readonly skipped?: number;
  /** The reader's guesses, each after its line. */
  readonly warnings?: readonly string[];
}

export const assumptionsOfReading = ({
  skipped = 0,
  warnings = [],
}: Reading): readonly string[] => [
  ...(skipped > 0 ? [`skipping ${counted(skipped, "ambiguous response")} hides no violation`] : []),
  ...warnings.map((warning) => `the warning hides no violation (line ${warning})`),
];
