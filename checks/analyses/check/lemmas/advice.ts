/** Finds out, for a search that ran out of budget, what the method `lemmas` could decide. */
import type { Model } from "../../../../models/language/protocol.ts";
import { picked } from "../../../base/values.ts";
import type { CheckOptions } from "../../../results/check-options.ts";
import type { CheckReport } from "../../../results/report.ts";
import { check } from "../check.ts";
import type { InternalCheckOptions } from "../options.ts";

/** The trial delays the report, so it gets about a second of work, and a share of `timeout`. */
const TRIAL = { work: 1_500, shareOfTimeout: 0.1 };
/** Ends a trial in which a rule never returns from an unreachable state. */
const MAX_SECONDS = 30;

/** Runs a short check by lemmas. Its report shows what they decide, and any obstacle they meet. */
export const tryLemmas = (model: Model, options: CheckOptions): Promise<CheckReport> => {
  const trial: InternalCheckOptions = {
    ...picked(options, "scenario", "bug", "parameters", "properties", "maxMemory", "signal"),
    request: { method: "lemmas", maxWork: TRIAL.work, replacesSearch: false },
    timeout: Math.min(MAX_SECONDS, TRIAL.shareOfTimeout * (options.timeout ?? Infinity)),
  };
  return check(model, trial);
};
