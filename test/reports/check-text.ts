/** The text of `check` for a model that is in no file. */
import { check, type CheckOptions } from "../../checks/index.ts";
import { checkText } from "../../checks/reports/terminal/check-text.ts";
import type { Model } from "../../models/language/protocol.ts";

/** The report in one line, with single spaces and without the lanes of its diagram. */
export const textOf = async (model: Model, options: CheckOptions = {}): Promise<string> =>
  checkText(await check(model, options), {
    bounds: [],
    inRounds: model.vocabulary.synchronous === true,
    hasOtherParameters: false,
    goesOn: false,
    wanted: { counterexamples: 1, samples: false },
    hasAllCoverage: false,
    differences: [],
    asExpected: "as expected",
    hints: [],
    limits: {},
    again: [],
  }).replaceAll(/[\s│·]+/g, " ");
