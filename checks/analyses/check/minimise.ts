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

export interface Traces {
  readonly violation: FoundViolation | null;
  readonly samples: readonly Counterexample[];
}

/**
 * Finds the traces to report, which may extend the BFS. The reported state counts and the drawn
 * state graph exclude that extension.
 */
export const minimise = async (
  { instance, properties, options }: CheckTask,
  { search, searchWithout }: Explored,
  { liveness, fields }: Decision,
): Promise<Traces> => {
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

/**
 * Whether counterexamples should be extracted from this search. A symmetry-reduced search yields
 * the minimal counterexample, but cannot list others, count lies, or continue a trace (`from`). If
 * one of these is needed and the search is small, it is repeated without symmetry.
 */
const hasComparablePaths = (
  { monitor, generated, tables: { instance, symmetry } }: CheckingSearch,
  { counterexamples = 1, from }: CheckOptions,
): boolean =>
  symmetry === null ||
  !monitor.hasSeenEnough ||
  (counterexamples === 1 && from === undefined && !hasCountedLies(instance)) ||
  generated * symmetry.permutations.length > MAX_COMPARED;
