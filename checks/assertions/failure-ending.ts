/** Ends the message of a failed assertion as the report of a command ends. */
import { type Ending, endingText } from "../reports/render/ending.ts";
import type { Conclusion } from "../results/conclusion.ts";

/**
 * Returns the last paragraph of the message. An assertion such as `toViolate` fails when its check
 * passes, and its message must not then end with PASS.
 */
export const failureEndingLines = (conclusion: Conclusion, ending: Ending): readonly string[] => {
  const text =
    conclusion === "passed"
      ? endingText("failed", { ...ending, result: `contrary to the test, ${ending.result}` })
      : endingText(conclusion, ending);
  return [text.trimEnd()];
};
