/** Picks the options of a search from the flags: its limits, random runs and parameters. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { picked, withoutUndefined } from "../../base/values.ts";
import { assignmentsOf, type Choices } from "../../reports/render/command-lines.ts";
import type { LimitOptions } from "../../results/check-options.ts";
import { MAX_RANDOM } from "../../results/constants.ts";

/** Picks the search limits from the flags, omitting those that were not set. */
export const limitsFromFlags = (flags: LimitOptions): LimitOptions =>
  picked(flags, "maxStates", "maxDepth", "maxMemory", "timeout");

type RandomFlags = Readonly<Partial<Record<keyof typeof MAX_RANDOM, number>>>;

/**
 * Picks `--runs`, `--seed` and `--steps` from the flags, omitting any that the user did not give.
 * @throws UsageError for a value that is too large.
 */
export const randomOptionsFromFlags = ({ runs, seed, steps }: RandomFlags): RandomFlags => {
  const given = withoutUndefined({ runs, seed, steps });
  for (const [name, value] of Object.entries(given)) {
    const max = MAX_RANDOM[name as keyof typeof MAX_RANDOM];
    if (value > max)
      throw new UsageError(`--${name}: expected a whole number up to ${max}, actual ${value}`);
  }
  return given;
};

/** Picks the scenario, the bug, the properties and the parameters that the flags have set. */
export const configurationFromFlags = async (model: Model, flags: Choices) => {
  const { scenario, bug, property: properties } = flags;
  const assignments = assignmentsOf(flags);
  const parameters =
    assignments.length === 0
      ? undefined
      : (await import("./assignments.ts")).chosenParameters(model, assignments);
  return withoutUndefined({ scenario, bug, properties, parameters });
};
