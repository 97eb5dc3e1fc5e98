/** The phase of `check` that explores the state space and checks safety properties. */
import { OutsideSchema } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { distinctStarts, type Start } from "../../engine/states/starts.ts";
import { tablesOf } from "../../engine/states/tables.ts";
import { type Instance, instanceWithout } from "../../model/instance.ts";
import { type CheckedProperty, readsHistory } from "../../model/properties/checked-property.ts";
import type { CheckOptions, Progress } from "../../results/report.ts";
import type { Reduction } from "../../results/trace.ts";
import { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Watching } from "../../engine/search/search.ts";
import { startAtEndOf } from "./continue-trace.ts";
import { findUnboundedChannel } from "./unbounded.ts";
import { coverageOf, rulesOf } from "./coverage.ts";
import { vacuityOf } from "./vacuity.ts";
import type { CheckTask, Explored } from "./task.ts";
import { searchReduced } from "../../engine/reductions/partial-order/reduced-search.ts";
import { wantsReduction } from "./partial-order.ts";

export const search = async (task: CheckTask): Promise<Explored> => {
  const searchWithout = searches(task);
  const first = await searchWithout([]);
  const { states, generated, found } = first;
  const { starts, outside, depth } = found;
  return {
    search: first,
    counts: { states, initial: starts.length, generated, cut: outside.length, depth },
    coverage: {
      vacuity: vacuityOf(task.instance, task.properties, first),
      rules: rulesOf(first),
      coverage: coverageOf(first),
    },
    searchWithout,
  };
};

const searches = ({
  instance,
  properties,
  limits,
  options,
}: CheckTask): Explored["searchWithout"] => {
  const known = new Map<string, Promise<CheckingSearch>>();
  const searched = async (reductions: readonly Reduction[]): Promise<CheckingSearch> => {
    const plain =
      reductions.length === 0
        ? instance
        : instanceWithout(instance, [...instance.without, ...reductions]);
    const isSymmetric = plain.scenario.symmetric === true;
    const tables = tablesOf(plain, readsHistory(plain, properties), isSymmetric);
    const { symmetry } = tables;
    if (symmetry !== null) symmetry.verification.isExhaustive = options.verifyReductions === true;
    const run = (search: CheckingSearch): Promise<void> =>
      search.run(watching(search, options), startFor(plain, properties, search, options));
    if (wantsReduction(plain, options))
      return searchReduced(tables, properties, { limits, host }, run);
    const search = new CheckingSearch(plain, properties, limits, host, [], tables);
    await run(search);
    return search;
  };
  return (reductions: readonly Reduction[]): Promise<CheckingSearch> => {
    const search = known.get(reductions.join()) ?? searched(reductions);
    known.set(reductions.join(), search);
    return search;
  };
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

const watching = (search: CheckingSearch, { onPile, ...options }: CheckOptions): Watching => {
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
