/** Renders the terminal output of `check` for an in-memory model. */
import { check, type CheckOptions } from "../../checks/index.ts";
import { checkText } from "../../checks/reports/check/check-text.ts";
import type { Model } from "../../models/language/protocol.ts";

/** Returns the report on one line, with whitespace collapsed and swimlanes removed. */
export const textOf = async (model: Model, options: CheckOptions = {}): Promise<string> =>
  checkText(await check(model, options), {
    bounds: [],
    inRounds: model.vocabulary.synchronous === true,
    hasOtherParameters: false,
    continuesTrace: false,
    wanted: { counterexamples: 1, samples: false },
    hasAllCoverage: false,
    differences: [],
    asExpected: "as expected",
    hints: [],
    limits: {},
    again: [],
  }).replaceAll(/[\s│·]+/g, " ");
