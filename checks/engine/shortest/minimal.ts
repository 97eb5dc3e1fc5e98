/**
 * Finds the minimal counterexample among the shortest ones: by number of faults, then of nodes, of
 * distinct values, and of context switches between nodes; ties follow the order of actions.
 */
import { pathFrom, type Path } from "../states/path.ts";
import type { Start } from "../states/starts.ts";
import type { Search } from "../search/search.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { PropertyChecker } from "../evaluation/property-checker.ts";
import { settlingPaths, type PartialPath } from "./partial-paths.ts";
import { MAX_COMPARED, shortestGraph, type IsOver } from "./shortest-graph.ts";
import { unfolded } from "./unfolded.ts";

/**
 * Yields the paths that violate the property (or satisfy a `sometimes` property), shortest first,
 * then by fewest faults, nodes, distinct values and context switches. Among paths with the same
 * actions and last state, only the first is yielded. Yields nothing if the search has over
 * `MAX_COMPARED` transitions, or continues a trace under symmetry reduction.
 * @param depth the last BFS level to consider.
 * @throws Interrupted if `isOver` returns true.
 */
export async function* minimalPaths(
  search: Search,
  property: CheckedProperty,
  depth: number,
  isOver: IsOver,
): AsyncGenerator<Path> {
  const isFolded = search.tables.symmetry !== null;
  if (search.generated > MAX_COMPARED || (isFolded && search.continuesTrace)) return;
  const checker = new PropertyChecker(search.tables, property);
  const found = await shortestGraph(search, checker, depth, isOver);
  const { starts } = search.found;
  const graph = isFolded ? await unfolded(search, checker, found, isOver) : { ...found, starts };
  if (graph === null) return;
  const shown = new Set<string>();
  for await (const paths of settlingPaths(search.tables, graph, isOver))
    for (const partial of paths) {
      // Among reorderings of the same actions, keep the first: it has the fewest context switches.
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
