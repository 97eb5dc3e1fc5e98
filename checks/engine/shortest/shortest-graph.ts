/**
 * The subgraph of all shortest paths that settle a claim. It is built backwards, from the last
 * level: a state belongs to it if it settles the claim, or has a transition to a state of the next
 * level that belongs to it.
 */
import { Interrupted } from "../../base/errors.ts";
import type { Action } from "../../semantics/actions.ts";
import { successors, type Successor } from "../states/path.ts";
import { isAtRest } from "../states/quiescence.ts";
import type { FoundStates } from "../search/found.ts";
import type { Search } from "../search/search.ts";
import type { ClaimChecker } from "../evaluation/claim-checker.ts";

/** The most transitions of a search for which this subgraph is built. */
export const MAX_COMPARED = 500_000;

/** Rows between two calls of `isOver`. */
export const ROWS_BETWEEN_PAUSES = 64;

/** The target row of a transition that itself settles the claim. */
export const SETTLED_BY_STEP = -1;

export interface Edge {
  readonly action: Action;
  /** The position among all enabled actions. */
  readonly number: number;
  readonly to: number;
}

export interface ShortestGraph {
  /** Rows and their edges, by level from the first. Rows that settle the claim have no edges. */
  readonly levels: readonly ReadonlyMap<number, readonly Edge[]>[];
}

/** Returns true once a limit is reached. Called often. */
export type IsOver = () => Promise<boolean>;

/**
 * Builds the subgraph of shortest paths.
 * @param depth the last level on which the claim may be settled. Initial states are on level 1.
 * @throws Interrupted if `isOver` returns true.
 */
export const shortestGraph = async (
  search: Search,
  checker: ClaimChecker,
  depth: number,
  isOver: IsOver,
): Promise<ShortestGraph> => {
  const levels: Map<number, readonly Edge[]>[] = [];
  let next: ReadonlyMap<number, readonly Edge[]> = new Map();
  // A claim about transitions is settled on the way to the last level.
  for (let level = depth - (checker.isOfSteps ? 1 : 0); level >= 1; level--) {
    const onPaths = new Map<number, readonly Edge[]>();
    for (const row of rowsOf(search.found, level)) {
      if (row % ROWS_BETWEEN_PAUSES === 0 && (await isOver()))
        throw new Interrupted("walking back");
      const edges = edgesOf(search, checker, row, next);
      if (edges !== null) onPaths.set(row, edges);
    }
    levels.unshift(onPaths);
    next = onPaths;
  }
  return { levels };
};

function* rowsOf({ levels, size }: FoundStates, level: number): Generator<number> {
  const end = levels[level] ?? size;
  for (let row = levels[level - 1] ?? size; row < end; row++) yield row;
}

/** The edges of a row within the subgraph; null if the row does not belong to it. */
const edgesOf = (
  { found, tables }: Search,
  checker: ClaimChecker,
  row: number,
  next: ReadonlyMap<number, unknown>,
): readonly Edge[] | null => {
  const columns = found.columns(row);
  const isOutside = found.isOutside(row);
  let known: readonly Successor[] | null = null;
  const after = (): readonly Successor[] => (known ??= [...successors(tables, columns)]);
  if (checker.byState(columns, isOutside, () => isAtRest(tables, columns, after()))) return [];
  if (isOutside || (next.size === 0 && !checker.isOfSteps)) return null;
  const { to, begin, end } = found.edges(row);
  if (!checker.isOfSteps && !to.subarray(begin, end).some((reached) => next.has(reached)))
    return null;
  const edges = after().flatMap(({ action, columns: reached }, number): readonly Edge[] => {
    if (checker.byStep(columns, reached)) return [{ action, number, to: SETTLED_BY_STEP }];
    const one = to[begin + number]!;
    return next.has(one) ? [{ action, number, to: one }] : [];
  });
  return edges.length === 0 ? null : edges;
};
