/**
 * How long it takes to read every edge of a graph that a search has found: `edges.js SCENARIO`
 * prints JSON, for a scenario of two-phase commit. Search and reading are measured in one process,
 * so that their ratio can be compared between machines.
 */
import type { JudgedSearch } from "../checks/engine/search/judged-search.ts";
import twoPhase from "../test/reference/two-phase.ts";
import { cpuSeconds, searched } from "./searched.ts";

export interface EdgesRead {
  readonly states: number;
  readonly edges: number;
  /** Seconds of CPU time for the search, and for one pass over all edges: a median. */
  readonly searching: number;
  readonly reading: number;
}

const PASSES = 5;

const measure = async (scenario: string): Promise<EdgesRead> => {
  const { search, searching } = await searched(twoPhase, scenario);
  const passes = Array.from({ length: PASSES }, () => pass(search));
  const { edges, seconds } = passes.toSorted((a, b) => a.seconds - b.seconds)[PASSES >> 1]!;
  return { states: search.states, edges, searching, reading: seconds };
};

const pass = ({ found }: JudgedSearch): { readonly edges: number; readonly seconds: number } => {
  const since = cpuSeconds();
  let edges = 0;
  for (let row = 0; row < found.size; row++) {
    const { begin, end } = found.edges(row);
    edges += end - begin;
  }
  return { edges, seconds: cpuSeconds() - since };
};

console.log(JSON.stringify(await measure(process.argv[2]!)));
