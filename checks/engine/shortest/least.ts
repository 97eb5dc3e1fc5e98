/**
 * Finds the least of all shortest counterexamples: the one with the fewest faults, then nodes, then
 * values, then switches between nodes; then the first in the order of actions.
 */
import { pathFrom, type Path } from "../states/path.ts";
import type { Start } from "../states/starts.ts";
import type { Search } from "../search/search.ts";
import type { Claim } from "../../model/properties/claims.ts";
import { ClaimChecker } from "../evaluation/claim-checker.ts";
import { settlingPaths, type PartialPath } from "./partial-paths.ts";
import { MAX_COMPARED, shortestGraph, type IsOver } from "./shortest-graph.ts";
import { unfolded } from "./unfolded.ts";

/**
 * Paths that settle the claim, in rising order of length and then of cost. Of several paths with
 * the same actions and the same last state, only the least is yielded. Yields nothing if the search
 * has more than `MAX_COMPARED` transitions, or goes on from a trace and counts symmetric states as
 * one.
 * @param depth the last level to look at.
 * @throws Interrupted if `isOver` returns true.
 */
export async function* leastPaths(
  search: Search,
  claim: Claim,
  depth: number,
  isOver: IsOver,
): AsyncGenerator<Path> {
  const isFolded = search.tables.symmetry !== null;
  if (search.generated > MAX_COMPARED || (isFolded && search.goesOn)) return;
  const checker = new ClaimChecker(search.tables, claim);
  const found = await shortestGraph(search, checker, depth, isOver);
  const { starts } = search.found;
  const graph = isFolded ? await unfolded(search, checker, found, isOver) : { ...found, starts };
  if (graph === null) return;
  const shown = new Set<string>();
  for await (const alike of settlingPaths(search.tables, graph, isOver))
    for (const partial of alike) {
      // Paths with equal actions may differ in their last node. The first has the fewest switches.
      const name = `${partial.row} ${partial.actions.number}`;
      if (shown.has(name)) continue;
      shown.add(name);
      yield pathOf(graph.starts, partial);
    }
}

const pathOf = (starts: readonly Start[], last: PartialPath): Path => {
  const edges = [];
  let at = last;
  for (; at.from !== null; at = at.from) if (at.edge !== null) edges.unshift(at.edge);
  return pathFrom(starts[at.row]!, at.row, edges);
};
