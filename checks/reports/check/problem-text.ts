/** Formats the error of an invalid model in one line: location, rule, field and message. */
import type { Problem } from "../../results/report.ts";

export const problemLine = ({ source, rule, field, message }: Problem): string =>
  [source, rule, field, message].filter((part) => part !== null && part !== "").join(": ");
