/** `check` for programs. The option `mutate` is applied here, since `analyses` may not import `io`. */
import type { Model } from "../models/language/protocol.ts";
import { check } from "./analyses/check/check.ts";
import type { CheckOptions } from "./results/check-options.ts";
import type { CheckReport } from "./results/report.ts";

/**
 * Explores every behaviour of a model within the bounds of a scenario, and checks its properties.
 *
 * @throws UsageError for an unknown scenario, bug or property, or an invalid parameter.
 * @example
 * ```ts
 * import { check } from "strategos";
 * import commit from "strategos/models/two-phase-commit";
 *
 * const report = await check(commit, { scenario: "coordinator-crashes" });
 * report.verdict; // => "violated"
 * report.property; // => "nobody-blocked"
 * ```
 * @category Checking a model
 */
export const checkAndMutate = async (
  model: Model,
  given: CheckOptions = {},
): Promise<CheckReport> => {
  const options = { ...given, probeProperties: given.probeProperties ?? true };
  if (options.mutate !== true) return check(model, options);

  const { assertMutable, withMutation } = await import("./analyses/mutation/mutation.ts");
  const { sourceOfModel } = await import("./io/mutants/model-source.ts");
  assertMutable(model, options);
  const source = await sourceOfModel(model);
  return withMutation(model, source, { options, report: await check(model, options) });
};
