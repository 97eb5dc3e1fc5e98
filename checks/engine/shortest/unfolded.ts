/**
 * Unfolds the shortest-path DAG of a symmetry-reduced search into concrete states. Only members of
 * the orbits on shortest paths are visited, far fewer than an unreduced search would find.
 */
import { Interrupted } from "../../base/errors.ts";
import { successors, type Successor } from "../states/path.ts";
import { distinctStarts, type Start } from "../states/starts.ts";
import type { PropertyChecker } from "../evaluation/property-checker.ts";
import type { Search } from "../search/search.ts";
import {
  ROWS_BETWEEN_PAUSES,
  SETTLED_BY_STEP,
  type Edge,
  type IsOver,
  type ShortestGraph,
} from "./shortest-graph.ts";

/**
 * The maximum number of transitions when expanding symmetry orbits into concrete states; each costs
 * far more than one in the search.
 */
const MAX_UNFOLDED = 100_000;

/** A concrete state on a shortest path. */
interface Member {
  /**
   * A fresh index, which stands in for the state's index in a search without symmetry reduction.
   */
  readonly row: number;
  readonly columns: readonly number[];
  /** The index of the state's orbit representative in the symmetry-reduced search. */
  readonly ofClass: number;
}

interface Unfolded extends ShortestGraph {
  /** The concrete initial states, by state index. */
  readonly starts: readonly Start[];
}

/**
 * Replaces the orbits in a shortest-path DAG by their members. Returns null if these have more than
 * `MAX_UNFOLDED` transitions.
 * @throws Interrupted if `isOver` returns true.
 */
export const unfolded = async (
  { found, tables }: Search,
  checker: PropertyChecker,
  { levels: classes }: ShortestGraph,
  isOver: IsOver,
): Promise<Unfolded | null> => {
  const starts = distinctStarts(tables);
  const levels: Map<number, readonly Edge[]>[] = [];
  let here: readonly Member[] = starts
    .map(({ columns }, row) => ({ row, columns, ofClass: found.rowOf(columns) }))
    .filter(({ ofClass }) => classes[0]!.has(ofClass));
  let [rows, looked] = [starts.length, 0];
  for (const [at, level] of classes.entries()) {
    const next = new Map<string, Member>();
    const rowAfter = (columns: readonly number[]): number | null => {
      const name = columns.join();
      if (!next.has(name)) {
        const ofClass = found.rowOf(columns);
        if (!classes[at + 1]?.has(ofClass)) return null;
        next.set(name, { row: rows++, columns, ofClass });
      }
      return next.get(name)!.row;
    };
    const onPaths = new Map<number, readonly Edge[]>();
    for (const { row, columns, ofClass } of here) {
      if (row % ROWS_BETWEEN_PAUSES === 0 && (await isOver())) throw new Interrupted("unfolding");
      const isSettled = level.get(ofClass)!.length === 0;
      const after = isSettled ? [] : [...successors(tables, columns)];
      onPaths.set(row, edgesOf(checker, columns, after, rowAfter));
      looked += after.length;
      if (looked > MAX_UNFOLDED) return null;
    }
    levels.push(onPaths);
    here = [...next.values()];
  }
  return { levels, starts };
};

const edgesOf = (
  checker: PropertyChecker,
  from: readonly number[],
  after: readonly Successor[],
  rowAfter: (columns: readonly number[]) => number | null,
): readonly Edge[] =>
  after.flatMap(({ action, columns }, number): readonly Edge[] => {
    const to = checker.byStep(from, columns) ? SETTLED_BY_STEP : rowAfter(columns);
    return to === null ? [] : [{ action, number, to }];
  });
