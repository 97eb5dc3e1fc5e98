/** The phase of `check` that finds the traces to show: a minimal counterexample, or sample runs. */
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import { MAX_DRAWN, type CheckOptions, type Counterexample } from "../../results/report.ts";
import { findCounterexamples, hasCountedLies } from "./counterexamples.ts";
import type { Decision } from "./decide.ts";
import type { FoundViolation } from "./found-violation.ts";
import { graphOf } from "./graph.ts";
import { findLivenessViolation } from "./liveness.ts";
import { samplesOf } from "./samples.ts";
import type { CheckTask, Explored } from "./task.ts";
import { search as searchPhase } from "./search.ts";

export interface Traces {
  readonly violation: FoundViolation | null;
  readonly samples: readonly Counterexample[];
}

/**
 * Finds the traces to report, which may extend the BFS. The reported state counts and the drawn
 * state graph exclude that extension.
 */
export const minimise = async (
  task: CheckTask,
  { search, searchWithout }: Explored,
  decision: Decision,
): Promise<Traces> => {
  const { instance, properties, options } = task;
  const { liveness, fields } = decision;
  const small = await smallFullSearch(task, search);
  if (small !== null) return minimise(small.task, small.explored, decision);
  if (search.found.size <= MAX_DRAWN) options.onGraph?.(graphOf(search));
  const count = options.counterexamples ?? 1;
  const plain = hasComparablePaths(search, options) ? search : await searchWithout(["symmetric"]);
  // The search without symmetry reduction may exhaust its budget before it finds the violation.
  const traceSearch = plain.monitor.hasSeenEnough ? plain : search;
  const violation =
    (await findCounterexamples(instance, properties, traceSearch, { count, watching: options })) ??
    findLivenessViolation(properties, liveness);
  const isPassing = fields.verdict === "holds-within-bounds" && violation === null;
  const samples = isPassing ? samplesOf(properties, search, options.samples ?? 0) : [];
  return { violation, samples };
};

/** The most states of the full search that follows a violation under partial-order reduction. */
const MAX_FULL_STATES = 50_000;

/**
 * Partial-order reduction loses shortest paths, so a violation is sought again without it. Returns
 * null if that does not apply, or finds none within a few states.
 */
const smallFullSearch = async (of: CheckTask, reduced: CheckingSearch) => {
  if (reduced.tables.urgent === null || !reduced.monitor.hasSeenEnough) return null;
  const { limits, options } = of;
  const maxStates = Math.min(limits.maxStates, MAX_FULL_STATES);
  const task = {
    ...of,
    limits: { ...limits, maxStates, maxDepth: Infinity, timeout: limits.timeout - reduced.seconds },
    options: { ...options, reduce: false, goOn: false },
  };
  const explored = await searchPhase(task);
  const { monitor, stopped } = explored.search;
  return monitor.hasSeenEnough && stopped === null ? { task, explored } : null;
};

/**
 * Whether counterexamples should be extracted from this search. A symmetry-reduced search yields
 * the minimal counterexample, but cannot list others, count lies, or continue a trace (`from`). If
 * one of these is needed and the search is small, it is repeated without symmetry.
 */
const hasComparablePaths = (
  { monitor, generated, tables: { instance, symmetry, urgent } }: CheckingSearch,
  { counterexamples = 1, from }: CheckOptions,
): boolean =>
  symmetry === null ||
  urgent !== null ||
  !monitor.hasSeenEnough ||
  (counterexamples === 1 && from === undefined && !hasCountedLies(instance)) ||
  generated * symmetry.order > MAX_COMPARED;
