/** The inputs that all phases of `check` share, and how a search is set up from them. */
import type { Deadline } from "../../base/deadline.ts";
import { host } from "../../base/host/host.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { limitsOf, type SearchLimits } from "../../engine/search/limits.ts";
import type { SearchSettings, SearchTuning } from "../../engine/search/settings.ts";
import { type Tables, tablesOf } from "../../engine/states/tables.ts";
import { VersionNormaliser } from "../../engine/memos/version-normaliser.ts";
import { verifyObservedVersions } from "../../engine/reductions/versions/observed-versions.ts";
import { verifyVersionUse } from "../../engine/reductions/versions/verification.ts";
import { type Instance, instanceWithout } from "../../model/instance.ts";
import { type CheckedProperty, readsHistory } from "../../model/properties/checked-property.ts";
import type { Reduction } from "../../results/constants.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import type { InstanceResult } from "./result.ts";

/** The options of `check`, with further options that only the checker and its tests may set. */
export interface InternalCheckOptions extends CheckOptions {
  /**
   * Verifies symmetry on all inputs. Unlike `verifyReductions`, this leaves the verification of the
   * other reductions unchanged.
   */
  readonly verifiesSymmetry?: true;
  /**
   * Whether the versions of stores are replaced by their ranks. By default they are real, until the
   * search shows that they grow without bound.
   */
  readonly versions?: "normalised" | "real";
  readonly searchTuning?: SearchTuning;
  readonly earlyLivenessTuning?: EarlyLivenessTuning;
  /** The properties that the scenario leaves out. The report lists them as not checked. */
  readonly skip?: readonly string[];
  /**
   * If false, only the option `method` selects lemmas: the scenario's `method` and `skip` are
   * ignored, and `fastest` starts no race.
   */
  readonly implicitLemmas?: false;
  /** The most work of the method `lemmas`, which reports its work as `generated`. */
  readonly maxLemmaWork?: number;
  /** Checks the same model in a second process. Resolves to null if that gives no report. */
  readonly checkBeside?: (options: CheckOptions) => Promise<CheckReport | null>;
  /** Called once with the report of lemmas, if they have ended and the search goes on. */
  readonly onLemmas?: (report: CheckReport) => void;
  /** Lemmas wait for this at each pause, and pass the seconds for which they have just run. */
  readonly awaitTurn?: (seconds: number) => Promise<void>;
  readonly raceTuning?: RaceTuning;
}

/** The rules of the race between the search and lemmas. */
export interface RaceTuning {
  /** The seconds before lemmas start. Until then, V8 needs the second core to compile the search. */
  readonly delay: number;
  /** A search that ends with fewer transitions is reported as if lemmas had not run. */
  readonly headStart: number;
  /** A search that finds a violation with less than this always reports its own trace. */
  readonly ownTrace: number;
  /** The transitions that take about as long as one unit of the lemmas' work. */
  readonly perLemmaWork: number;
}

/** When, and on how many states, liveness is checked while a search is still running. */
export interface EarlyLivenessTuning {
  /**
   * Liveness is not checked during a search until this many states are stored. A smaller search is
   * left to finish first, since the complete graph gives shorter traces.
   */
  readonly minStoredStates: number;
  /**
   * A liveness check on an unfinished search covers at least this many states, or all expanded
   * states if there are fewer.
   */
  readonly minCoveredStates: number;
  /**
   * A liveness check during the search looks only at the first `expanded / divisor` states, to stay
   * cheap. One such check runs whenever the number of expanded states doubles. With a divisor of 8,
   * they cost 1/8 + 1/16 + ... = 1/4 of the final check.
   */
  readonly divisor: number;
}

/** What is to be checked: some properties of a model in one scenario, with the user's options. */
export interface CheckQuestion {
  readonly instance: Instance;
  readonly properties: readonly CheckedProperty[];
  readonly options: InternalCheckOptions;
}

/** What all searches of one check share, including those that repeat it or verify its result. */
export interface CheckContext {
  readonly deadline: Deadline;
  /**
   * Checks a variant of the scenario, such as one with a finer unit of time, before the same
   * deadline. The variant falls back from unsound reductions like any check.
   */
  readonly checkVariant: (
    instance: Instance,
    options: InternalCheckOptions,
  ) => Promise<InstanceResult>;
  /** Called as each search starts. If the model then fails, that search's states give the run. */
  readonly onSearch?: ((task: CheckTask, search: CheckingSearch) => void) | undefined;
}

/** The inputs of every phase of one attempt at a check. */
export interface CheckTask extends CheckQuestion, CheckContext {
  /** The limits of each search. Its time limit is whatever remains until the check's `deadline`. */
  readonly limits: Omit<SearchLimits, "timeout">;
}

export const createCheckTask = (
  { instance, properties, options }: CheckQuestion,
  { deadline, checkVariant, onSearch }: CheckContext,
): CheckTask => {
  const { timeout: _, ...limits } = limitsOf(options, host);
  return { instance, properties, options, deadline, checkVariant, onSearch, limits };
};

/** Returns the settings for a search that starts now, and must end by the check's deadline. */
export const searchSettingsOf = ({ limits, deadline, options }: CheckTask): SearchSettings => ({
  ...limits,
  timeout: deadline.remainingSeconds,
  tuning: options.searchTuning,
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
    symmetry.verification.isExhaustive =
      options.verifiesSymmetry ?? options.verifyReductions === true;
  return options.versions === "normalised" ? withNormalisedVersions(tables, properties) : tables;
};

const withNormalisedVersions = (real: Tables, properties: readonly CheckedProperty[]): Tables => {
  const versions = new VersionNormaliser(real);
  const tables = { ...real, versions };
  verifyVersionUse(tables);
  verifyObservedVersions(tables, versions, properties);
  return tables;
};
