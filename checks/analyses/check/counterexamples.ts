/** Finds the counterexamples to report for a search that has found a violation. */
import { isAtStart } from "../../engine/evaluation/property-monitor.ts";
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { Interrupted } from "../../base/errors.ts";
import type { Path } from "../../engine/states/path.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { Watching } from "../../engine/search/search.ts";
import { traceShape } from "../../semantics/explanation/shape.ts";
import type { Instance } from "../../model/instance.ts";
import { isViolation, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { minimalPaths } from "../../engine/shortest/minimal.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import { minimiseLies } from "./minimise-lies.ts";
import type { FoundViolation, CounterexampleRequest } from "./found-violation.ts";
import { shrunkViolation } from "./partial-order.ts";

/** The maximum number of paths compared when looking for causally distinct counterexamples. */
const MAX_CANDIDATES = 2_000;

/** The property violated at the smallest BFS depth; ties go to the one declared first. */
const firstViolated = (
  properties: readonly CheckedProperty[],
  search: CheckingSearch,
): CheckedProperty | undefined => {
  const { settled } = search.monitor;
  const depth = (property: CheckedProperty): number => search.found.depthOf(settled.get(property)!);
  return properties
    .filter((property) => property.decides && isViolation(property) && settled.has(property))
    .toSorted((a, b) => depth(a) - depth(b))[0];
};

/**
 * Whether counterexamples are ranked by their number of Byzantine lies. The reduction that delivers
 * a quorum of votes in one step (`countsVotes`) treats no vote as a lie.
 */
export const hasCountedLies = ({ inRounds, traitors, scenario }: Instance): boolean =>
  inRounds || (traitors > 0 && scenario.countsVotes !== true);

/**
 * Finds the minimal counterexample of the first violated property and, on request, causally
 * distinct alternatives, which may require deepening the BFS. Returns null if nothing is violated.
 */
export const findCounterexamples = async (
  instance: Instance,
  properties: readonly CheckedProperty[],
  search: CheckingSearch,
  request: CounterexampleRequest,
): Promise<FoundViolation | null> => {
  const property = firstViolated(properties, search);
  if (property === undefined) return null;
  const settled = search.monitor.settled.get(property)!;
  const replayer = replayerOf(search.tables, properties);
  if (isAtStart(property, settled)) {
    const start = search.found.pathTo(settled.row);
    const counterexample = counterexampleOf(replayer, start, {
      property,
      properties,
      minimal: true,
    });
    return { property, counterexample, notLeast: null, others: [] };
  }
  if (search.tables.urgent !== null) return shrunkViolation(search, properties, property);
  // The search for the fewest lies begins in the initial states, and would ignore a given trace.
  if (hasCountedLies(instance) && request.watching.from === undefined)
    return minimiseLies(instance, properties, property, search, request);
  const { count, watching } = request;
  // With traitors, the trace is not proved minimal: the reduction that delivers a quorum in one
  // step (`countsVotes`) does not minimise the number of their votes.
  const minimal = !search.continuesTrace && instance.traitors === 0;
  const shown = { property, properties, minimal };
  const shape = (path: Path): string => traceShape(instance, replayer.traceOf(path));
  const pathsTo = (depth: number): AsyncGenerator<Path> =>
    minimalPaths(search, property, depth, () => search.isOver(watching));
  const before = search.found.depthOf(settled);
  let found = await causallyDistinct(pathsTo(before), shape, count);
  if (found.paths.length < count && !found.isInterrupted && (await deepened(search, watching)))
    found = await causallyDistinct(pathsTo(search.found.levels.length), shape, count);
  const isKnown = found.paths.length > 0;
  // If the search is too large to minimise, fall back to the BFS path to the violation.
  const paths = isKnown ? found.paths : [search.found.pathTo(settled.row, settled.after)];
  const [counterexample, ...others] = paths.map((path) => counterexampleOf(replayer, path, shown));
  const notLeast = found.isInterrupted ? "limit" : isKnown ? null : "size";
  return { property, counterexample: counterexample!, notLeast, others };
};

interface DistinctPaths {
  readonly paths: readonly Path[];
  /** Whether a limit interrupted the enumeration of paths. */
  readonly isInterrupted: boolean;
}

const causallyDistinct = async (
  paths: AsyncIterable<Path>,
  shapeOf: (path: Path) => string,
  count: number,
): Promise<DistinctPaths> => {
  const found = new Map<string, Path>();
  let left = MAX_CANDIDATES;
  let isInterrupted = false;
  try {
    for await (const path of paths) {
      const shape = count === 1 ? "" : shapeOf(path);
      if (!found.has(shape)) found.set(shape, path);
      if (found.size === count || --left === 0) break;
    }
  } catch (error) {
    if (!(error instanceof Interrupted)) throw error;
    isInterrupted = true;
  }
  return { paths: [...found.values()], isInterrupted };
};

/** Expands further BFS levels while the search stays small enough to enumerate shortest paths. */
const deepened = async (search: CheckingSearch, watching: Watching): Promise<boolean> => {
  if (search.tables.symmetry !== null) return false;
  const before = search.found.levels.length;
  while (search.generated * 2 < MAX_COMPARED && (await search.deepen(watching)));
  return search.found.levels.length > before && search.generated <= MAX_COMPARED;
};
