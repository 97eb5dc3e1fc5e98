/** Guided simulation: runs searches in order until one finds a violation, and adds their counts. */
import { host } from "../../../base/host/host.ts";
import { limitsOf } from "../../../engine/search/limits.ts";
import type { Instance } from "../../../model/instance.ts";
import { propertyScope, type CheckedProperty } from "../../../model/properties/checked-property.ts";
import { MAX_STATES } from "../../../results/constants.ts";
import type { NotChecked, RunCoverage, SimulateOptions } from "../../../results/simulate-report.ts";
import { explainingWithin } from "../limits.ts";
import type { Outcome } from "../simulation.ts";
import { lengthsIn, ruleNamesOf, witnessNamesOf } from "../tally.ts";
import { explained } from "./counterexample.ts";
import { addCounts, noCounts, type Counts } from "./counts.ts";
import { Searcher, type Searched, type GuidedLimits, type SearchOptions } from "./searcher.ts";

/** The searches of one simulation. */
export interface Searches {
  readonly count: number;
  /** What another process needs in order to run one. */
  readonly options: SearchOptions;
  /** The memory limit of all processes together, in bytes. */
  readonly maxMemory: number;
  /** Runs one in this process. */
  readonly run: (
    index: number,
    limits?: Pick<GuidedLimits, "signal" | "maxMemory">,
  ) => Promise<Searched>;
}

/**
 * Yields the results of searches by ascending index, until one finds a violation or is stopped.
 * After a stop, it may add the results of later searches that were complete by then.
 */
export type SearchRunner = (searches: Searches) => AsyncIterable<Searched>;

export const inThisProcess: SearchRunner = async function* ({ count, run }) {
  for (let index = 0; index < count; index++) {
    const searched = await run(index);
    yield searched;
    if (searched.stopped !== null) return;
  }
};

export const simulateGuided = async (
  instance: Instance,
  options: SearchOptions,
  given: Pick<SimulateOptions, "timeout" | "maxMemory" | "signal" | "onRuns">,
  runner: SearchRunner,
): Promise<Outcome> => {
  const [since, counts] = [host.now(), noCounts()];
  const { timeout, maxMemory } = limitsOf(given, host);
  const searcher = new Searcher(instance, options);
  const run: Searches["run"] = (index, limits) =>
    searcher.search(index, {
      timeout: timeout - (host.now() - since),
      maxMemory,
      signal: given.signal,
      onProgress: (schedules) => given.onRuns?.(counts.schedules + schedules, host.now() - since),
      ...limits,
    });
  let [found, stopped]: [Searched["found"], Searched["stopped"]] = [null, null];
  for await (const searched of runner({ count: searcher.count, options, maxMemory, run })) {
    addCounts(counts, searched.counts);
    stopped ??= searched.stopped;
    found = searched.found;
    if (found !== null) break;
  }
  const { property = null, counterexample = null } = found
    ? explainingWithin(timeout - (host.now() - since), () => explained(searcher.explorer, found))
    : {};
  return {
    ...searcher.properties.checked(property, (one) => gapOf(one, counts)),
    property,
    done: counts.schedules,
    coverage: coverageOf(instance, searcher.properties.all, counts),
    stopped,
    counterexample,
  };
};

const gapOf = (property: CheckedProperty, counts: Counts): NotChecked["reason"] | null => {
  if (counts.open.has(property.name)) return "open-search";
  if (property.refinement !== undefined)
    return counts.decided.has(property.name) ? null : "stutters";
  const scope = propertyScope(property);
  const isChecked =
    scope === "run"
      ? counts.decided.has(property.name)
      : scope !== "final" || counts.hasSeenQuiescence;
  return isChecked ? null : "not-quiescent";
};

const coverageOf = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  counts: Counts,
): RunCoverage => ({
  ...lengthsIn(counts.lengths),
  steps: counts.steps,
  states: Math.min(MAX_STATES, counts.states),
  ended: counts.ended,
  wrongs: counts.faultsAndLies,
  rules: ruleNamesOf(instance)
    .filter((rule) => counts.rules.has(rule))
    .map((rule) => ({ rule, times: counts.rules.get(rule)! })),
  witnesses: witnessNamesOf(properties).map((property) => ({
    property,
    runs: counts.witnesses.get(property) ?? 0,
  })),
});
