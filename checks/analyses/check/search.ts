/** The phase of `check` that explores the state space and checks safety properties. */
import { OutsideSchema } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { searchReduced } from "../../engine/reductions/partial-order/reduced-search.ts";
import { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Saver, SearchRunOptions } from "../../engine/search/search.ts";
import { distinctStarts, type Start } from "../../engine/states/starts.ts";
import { tablesOf, type Tables } from "../../engine/states/tables.ts";
import { type Instance, instanceWithout } from "../../model/instance.ts";
import { singlesOutNode } from "../../model/instance/for-each.ts";
import {
  type CheckedProperty,
  propertyScope,
  readsHistory,
} from "../../model/properties/checked-property.ts";
import { NotReducible } from "../../model/reductions.ts";
import type { Reduction } from "../../results/constants.ts";
import type { CheckOptions, Progress } from "../../results/report.ts";
import { startAtEndOf } from "./continue-trace.ts";
import { coverageOf, rulesOf } from "./coverage.ts";
import { Lookout } from "./lookout.ts";
import { wantsReduction } from "./partial-order.ts";
import { vacuityReasonsOf } from "./statuses.ts";
import type { CheckTask, FinishedSearch } from "./task.ts";
import { findUnboundedChannel } from "./unbounded.ts";

export const search = async (task: CheckTask): Promise<FinishedSearch> => {
  const lookout = new Lookout(task, (without, limits, signal, size) =>
    boundedSearch({ ...task, limits }, without, signal, size),
  );
  const searchWithout = searches(task, lookout);
  const first = await searchWithout([]);
  const { states, generated, found } = first;
  const { starts, outside, depth } = found;
  return {
    search: first,
    counts: { states, initial: starts.length, generated, cut: outside.length, depth },
    coverage: {
      vacuity: vacuityReasonsOf(task.instance, task.properties, first),
      rules: rulesOf(first),
      coverage: coverageOf(first),
    },
    searchWithout,
    lookout,
  };
};

const tablesWithout = (
  { instance, properties, options }: CheckTask,
  reductions: readonly Reduction[],
): Tables => {
  const plain =
    reductions.length === 0
      ? instance
      : instanceWithout(instance, [...instance.without, ...reductions]);
  const isSymmetric = plain.scenario.symmetric === true;
  const tables = tablesOf(plain, readsHistory(plain, properties), isSymmetric);
  const { symmetry } = tables;
  if (symmetry !== null) symmetry.verification.isExhaustive = options.verifyReductions === true;
  return tables;
};

/** Searches on one thread, unseen and unsaved, until it has expanded at least `size` states. */
const boundedSearch = async (
  task: CheckTask,
  without: readonly Reduction[],
  signal: AbortSignal | undefined,
  size: number,
): Promise<CheckingSearch> => {
  const { properties, limits, options } = task;
  const tables = tablesWithout(task, without);
  const search = new CheckingSearch(tables.instance, [], limits, host, [], tables);
  search.atDoubling = () => Promise.resolve(search.found.expanded >= size);
  await search.run(
    signal ? { signal } : {},
    startFor(tables.instance, properties, search, options),
  );
  return search;
};

const UNSAVED_REDUCTION =
  "no checkpoints are written: partial-order reduction starts again whenever it learns more; " +
  "--no-reduce searches in full, with checkpoints";

const searches = (task: CheckTask, lookout: Lookout): FinishedSearch["searchWithout"] => {
  const { properties, options } = task;
  const known = new Map<string, Promise<CheckingSearch>>();
  const searched = async (reductions: readonly Reduction[]): Promise<CheckingSearch> => {
    const tables = tablesWithout(task, reductions);
    const plain = tables.instance;
    const limits = reductions.length === 0 ? task.limits : lookout.limitsLeft;
    const run = (search: CheckingSearch, saver?: Saver): Promise<void> =>
      search.run(
        withChannelWarning(search, options),
        startFor(plain, properties, search, options),
        saver,
      );
    if (wantsReduction(plain, options)) {
      options.checkpoints?.note(UNSAVED_REDUCTION);
      return searchReduced(tables, properties, { limits, host }, run);
    }
    const search = new CheckingSearch(plain, properties, limits, host, [], tables);
    lookout.watch(search);
    if (options.checkpoints === undefined) await run(search);
    else {
      const { withCheckpoints } = await import("../../engine/checkpoint/checkpointer.ts");
      const setting = { checkpoints: options.checkpoints, properties, limits, host };
      await withCheckpoints(search, setting, (saver) => run(search, saver));
    }
    return search;
  };
  return (reductions: readonly Reduction[]): Promise<CheckingSearch> => {
    const search = known.get(reductions.join()) ?? searched(reductions);
    known.set(reductions.join(), search);
    return search;
  };
};

/** @throws NotReducible if the search must evaluate a property of one symmetric node. */
export const assertSymmetric = (
  { model, scenario }: Instance,
  properties: readonly CheckedProperty[],
): void => {
  const single = properties.find(
    (one) => propertyScope(one) !== "run" && singlesOutNode(model, one.definition),
  );
  if (scenario.symmetric === true && single !== undefined)
    throw new NotReducible("symmetric", `property ${single.name} is about one node`);
};

/**
 * Whether the set of initial states is closed under node permutations. If not, symmetry reduction
 * runs the model on unreachable states, where even a correct model may throw.
 */
export const hasSymmetricStart = (instance: Instance): boolean => {
  const tables = tablesOf(instance, false, true);
  const { symmetry } = tables;
  const starts = distinctStarts(tables).map(({ columns }) => columns);
  const keys = new Set(starts.map((columns) => columns.join()));
  try {
    return starts.every((columns) =>
      symmetry!.generators.every(({ permutation }) =>
        keys.has(symmetry!.image(columns, permutation).join()),
      ),
    );
  } catch (error) {
    if (error instanceof OutsideSchema) return false;
    throw error;
  }
};

/** Seconds of searching after which to look for an unbounded channel and warn about it. */
const WARN_AFTER_SECONDS = 3;

const withChannelWarning = (
  search: CheckingSearch,
  { onPile, ...options }: CheckOptions,
): SearchRunOptions => {
  if (onPile === undefined) return options;
  let hasLooked = false;
  const onProgress = (progress: Progress): void => {
    options.onProgress?.(progress);
    if (hasLooked || progress.seconds < WARN_AFTER_SECONDS) return;
    hasLooked = true;
    const channel = findUnboundedChannel(search);
    if (channel !== null && channel.limits !== null) onPile(channel);
  };
  return { ...options, onProgress };
};

const startFor = (
  instance: Instance,
  properties: readonly CheckedProperty[],
  { tables }: CheckingSearch,
  { from }: CheckOptions,
): Start | undefined =>
  from === undefined ? undefined : startAtEndOf(tables, from, readsHistory(instance, properties));
