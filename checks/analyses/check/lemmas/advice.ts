/** Finds out, for a search that ran out of budget, what the method `lemmas` could decide. */
import type { Model } from "../../../../models/language/protocol.ts";
import { picked } from "../../../base/values.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { check } from "../check.ts";

/** The trial delays the report, so it is short. Its limit on work usually ends it first. */
const TRIAL = { maxLemmaWork: 300, timeout: 3 };

/** Returns the report of a short check by lemmas, whose reasons name what is in their way. */
export const tryLemmas = (model: Model, options: CheckOptions): Promise<CheckReport> =>
  check(model, {
    ...picked(options, "scenario", "bug", "parameters", "properties", "maxMemory", "signal"),
    ...TRIAL,
    method: "lemmas",
  });
