/** Picks the options of a search from the flags: its limits, random runs and parameters. */
import type { Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { withoutUndefined } from "../../base/values.ts";
import { assignmentsOf, type ParameterFlags } from "../../reports/render/command-lines.ts";
import type { CheckOptions, LimitOptions } from "../../results/report.ts";

/** Picks the search limits from the flags, omitting those that were not set. */
export const limitsGiven = (flags: LimitOptions): LimitOptions => {
  const { maxStates, maxDepth, maxMemory, timeout } = flags;
  return withoutUndefined({ maxStates, maxDepth, maxMemory, timeout });
};

/** Upper limits of the flags. Seeds are 32-bit integers; larger runs would never finish. */
const MAX = { seed: 2 ** 31 - 1, steps: 100_000, runs: 1_000_000_000 };

type RandomFlags = Readonly<Partial<Record<keyof typeof MAX, number | undefined>>>;

/** Picks the random-run flags that were set. @throws UsageError for a value that is too large */
export const randomGiven = ({ runs, seed, steps }: RandomFlags): RandomFlags => {
  const given = Object.entries({ runs, seed, steps }).filter(([, value]) => value !== undefined);
  for (const [name, value] of given) {
    const max = MAX[name as keyof typeof MAX];
    if (value! > max)
      throw new UsageError(`--${name}: expected a whole number up to ${max}, actual ${value}`);
  }
  return Object.fromEntries(given);
};

/** Parses the parameters given by `--param`, `--nodes` and `--traitors`; undefined if none is. */
export const parametersGiven = async (
  model: Model,
  flags: ParameterFlags,
): Promise<CheckOptions["parameters"] | undefined> => {
  const assignments = assignmentsOf(flags);
  if (assignments.length === 0) return undefined;
  return (await import("./assignments.ts")).chosenParameters(model, assignments);
};
