/** The inputs that all phases of `check` share, and how a search is set up from them. */
import { picked } from "../../base/values.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { SearchSettings, SearchRunOptions } from "../../engine/search/settings.ts";
import { type Tables, tablesOf } from "../../engine/states/tables.ts";
import { VersionNormaliser } from "../../engine/memos/version-normaliser.ts";
import { verifyObservedVersions } from "../../engine/reductions/versions/observed-versions.ts";
import { verifyVersionUse } from "../../engine/reductions/versions/verification.ts";
import { instanceWithout } from "../../model/instance.ts";
import { type CheckedProperty, readsHistory } from "../../model/properties/checked-property.ts";
import type { Reduction } from "../../results/constants.ts";
import type { Problem } from "../../results/report.ts";
import type { CheckObservers, CheckResources, CheckQuestion } from "./options.ts";
import type { InstanceResult } from "./result.ts";

/** What all searches of one check share, including those that repeat it or verify its result. */
export interface CheckContext extends CheckResources {
  /**
   * Checks a variant of the scenario, such as one with a finer unit of time, before the same
   * deadline. The variant falls back from unsound reductions like any check.
   */
  readonly checkVariant: (variant: CheckVariant) => Promise<InstanceResult>;
  /** Called as each search starts. If the model then fails, that search's states give the run. */
  readonly onSearch?: ((task: CheckTask, search: CheckingSearch) => void) | undefined;
  /** Called before an error of the model is thrown by a method that knows the run to it. */
  readonly onFailingRun: (trace: () => Partial<Problem>) => void;
}

/** A further check within a check, which may have a lower limit on its states. */
interface CheckVariant extends Pick<CheckTask, "instance" | "options" | "observers"> {
  readonly limits?: CheckResources["limits"];
}

/** The inputs of every phase of one attempt at a check. */
export interface CheckTask extends CheckQuestion, CheckContext {
  readonly observers: CheckObservers;
}

export const createCheckTask = (
  { instance, properties, options, observers }: CheckQuestion & Pick<CheckTask, "observers">,
  context: CheckContext,
): CheckTask => ({ ...context, instance, properties, options, observers });

export const limitedTo = (
  { limits }: CheckResources,
  states: number,
): CheckResources["limits"] => ({
  ...limits,
  maxStates: Math.min(limits.maxStates, states),
});

/** Returns what the engine needs to run a task's search, or a pass over its states. */
export const runOptionsOf = (
  task: Pick<
    CheckTask,
    "options" | "observers" | "signal" | "workers" | "workersAfter" | "onSlice"
  >,
): SearchRunOptions => ({
  ...picked(task, "signal", "workers", "workersAfter", "onSlice"),
  ...picked(task.options, "goOn"),
  ...picked(task.observers, "onProgress"),
});

/** Returns the settings for a search that starts now, and must end by the check's deadline. */
export const searchSettingsOf = ({ limits, deadline, options }: CheckTask): SearchSettings => ({
  ...limits,
  timeout: deadline.remainingSeconds,
  tuning: options.tuning?.search,
});

/** Creates empty intern tables and memos for a search with the given reductions switched off. */
export const tablesWithout = (
  { instance, properties, options }: CheckQuestion,
  reductions: readonly Reduction[],
): Tables => {
  const plain =
    reductions.length === 0
      ? instance
      : instanceWithout(instance, [...instance.without, ...reductions]);
  const isSymmetric = plain.scenario.symmetric === true;
  const tables = tablesOf(plain, readsHistory(plain, properties), isSymmetric);

  const { symmetry } = tables;
  if (symmetry !== null)
    symmetry.verification.factor =
      options.verifyReductions === true ? Infinity : (options.symmetryFactor ?? 1);
  return options.versions === "normalised" ? withNormalisedVersions(tables, properties) : tables;
};

const withNormalisedVersions = (real: Tables, properties: readonly CheckedProperty[]): Tables => {
  const versions = new VersionNormaliser(real);
  const tables = { ...real, versions };
  verifyVersionUse(tables, versions.unverified);
  verifyObservedVersions(tables, versions, properties);
  return tables;
};
