/**
 * Measures a traversal of all edges of an explored state graph: `edges.js SCENARIO` prints JSON for
 * a two-phase commit scenario. Search and traversal are timed in one process, so that their ratio
 * is comparable between machines.
 */
import type { CheckingSearch } from "../checks/engine/search/checking-search.ts";
import twoPhase from "../test/reference/two-phase.ts";
import { timedSearch } from "./timed-search.ts";
import { cpuSeconds } from "./usage.ts";

export interface EdgePassTiming {
  readonly states: number;
  readonly edges: number;
  /** CPU seconds of the search, and of one pass over all edges (median of several). */
  readonly searching: number;
  readonly reading: number;
}

const PASSES = 5;

const measure = async (scenario: string): Promise<EdgePassTiming> => {
  const { search, searching } = await timedSearch(twoPhase, scenario);
  const passes = Array.from({ length: PASSES }, () => pass(search));
  const { edges, seconds } = passes.toSorted((a, b) => a.seconds - b.seconds)[PASSES >> 1]!;
  return { states: search.states, edges, searching, reading: seconds };
};

const pass = ({ found }: CheckingSearch): { readonly edges: number; readonly seconds: number } => {
  const since = cpuSeconds();
  let edges = 0;
  for (let row = 0; row < found.size; row++) {
    const { begin, end } = found.edges(row);
    edges += end - begin;
  }
  return { edges, seconds: cpuSeconds() - since };
};

console.log(JSON.stringify(await measure(process.argv[2]!)));
