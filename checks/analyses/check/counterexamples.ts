/**
 * Finds the counterexamples to report for a search that has found a violation: the shortest ones
 * or, in synchronous and Byzantine models, those with the fewest lies.
 */
import { Interrupted, unlessInterrupted } from "../../base/errors.ts";
import { isAtStart } from "../../engine/evaluation/property-monitor.ts";
import type { WorkMeter } from "../../engine/memos/work-meter.ts";
import { shrinkPath } from "../../engine/reductions/partial-order/plain-path.ts";
import { cheapest, cheapestOf, type Cheapest } from "../../engine/search/cheapest.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import type { SearchRunOptions } from "../../engine/search/search.ts";
import { minimalPaths } from "../../engine/shortest/minimal.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import { replayerOf } from "../../engine/states/path-replayer.ts";
import type { Path } from "../../engine/states/path.ts";
import { liesIn } from "../../engine/states/shadows.ts";
import { countingTables, type Tables } from "../../engine/states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import { type CheckedProperty, isViolation } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/report.ts";
import { isSameAction } from "../../semantics/actions.ts";
import { traceShape } from "../../semantics/explanation/shape.ts";
import { minRounds, MAX_ROUNDS } from "../../semantics/rounds/run.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import type { CounterexampleRequest, FoundViolation } from "./task.ts";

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
  const { tables, found: states } = search;
  if (isAtStart(property, settled))
    return violationAlong(tables, states.pathTo(settled.row), {
      property,
      properties,
      minimal: true,
    });
  // Partial-order reduction loses shortest paths, so the path is only shrunk until it is 1-minimal.
  if (tables.urgent !== null) {
    const path = search.pathTo(settled.row);
    const short = shrinkPath(tables, path, states.starts[path.initial]!, property);
    return violationAlong(tables, short, { property, properties, minimal: false });
  }
  // The search for the fewest lies begins in the initial states, and would ignore a given trace.
  if (hasCountedLies(instance) && request.watching.from === undefined)
    return minimiseLies(instance, properties, property, search, request);
  const { count, watching } = request;
  // With traitors, the trace is not proved minimal: the reduction that delivers a quorum in one
  // step (`countsVotes`) does not minimise the number of their votes.
  const minimal = !search.continuesTrace && instance.traitors === 0;
  const shown = { property, properties, minimal };
  const replayer = replayerOf(tables, properties);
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

const violationAlong = (
  tables: Tables,
  path: Path,
  shown: Parameters<typeof counterexampleOf>[2],
): FoundViolation => {
  const counterexample = counterexampleOf(replayerOf(tables, shown.properties), path, shown);
  return { property: shown.property, counterexample, notLeast: null, others: [] };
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
const deepened = async (search: CheckingSearch, watching: SearchRunOptions): Promise<boolean> => {
  if (search.tables.symmetry !== null) return false;
  const before = search.found.levels.length;
  while (search.generated * 2 < MAX_COMPARED && (await search.deepen(watching)));
  return search.found.levels.length > before && search.generated <= MAX_COMPARED;
};

interface MinimalRun {
  readonly found: Cheapest;
  /** Whether the run is proved minimal, first by lie count and then by length. */
  readonly minimal: boolean;
  /** Bounds to use when searching for further counterexamples. */
  readonly within: Parameters<typeof cheapest>[3];
}

/**
 * Runs a second search that counts traitors' lies, to find the counterexample with the fewest. If a
 * limit stops it, returns the counterexample of the first search.
 */
const minimiseLies = async (
  instance: Instance,
  properties: readonly CheckedProperty[],
  property: CheckedProperty,
  search: CheckingSearch,
  { count, watching }: CounterexampleRequest,
): Promise<FoundViolation> => {
  const tables = countingTables(search.tables);
  const meter = { isOver: search.isSpent, work: 0 };
  const stop = (): Promise<boolean> => search.isOver(watching);
  const settled = search.monitor.settled.get(property)!;
  const path = search.found.pathTo(settled.row, settled.after);
  const best = instance.inRounds
    ? await minimiseInRounds(tables, properties, search.found.depthOf(settled), { stop, meter })
    : await minimiseByActions(tables, properties, path, { stop, meter, states: search.states });
  if (best === null)
    return violationAlong(search.tables, path, { property, properties, minimal: false });
  const { found, minimal, within } = best;
  const replayer = replayerOf(tables, properties);
  const shown = ({ path }: Cheapest): Counterexample =>
    counterexampleOf(replayer, path, { property: found.property, properties, minimal });
  const counterexample = shown(found);
  const shapes = new Map([[traceShape(instance, counterexample), counterexample]]);
  const isEnough = (one: Cheapest): boolean => {
    const other = shown(one);
    const shape = traceShape(instance, other);
    if (!shapes.has(shape)) shapes.set(shape, other);
    return shapes.size >= count;
  };
  if (count > 1)
    await unlessInterrupted(() => cheapestOf(tables, found.property, isEnough, stop, within));
  const others = [...shapes.values()].slice(1);
  return { property: found.property, counterexample, notLeast: null, others };
};

/** Enforces the limits of the check: `stop` between states, and `meter` within one. */
interface Budget {
  readonly stop: () => Promise<boolean>;
  readonly meter: WorkMeter;
}

/** @param depth the BFS level (1-based) at which the first search found a violation. */
const minimiseInRounds = async (
  tables: Tables,
  properties: readonly CheckedProperty[],
  depth: number,
  { stop, meter }: Budget,
): Promise<MinimalRun | null> => {
  const { instance } = tables;
  const hasUnboundedRounds = minRounds(instance) >= MAX_ROUNDS;
  // Each loyal node takes one step per round, so the BFS depth bounds the number of rounds.
  const loyal = instance.nodes.length - instance.traitors;
  const maxRounds = hasUnboundedRounds ? Math.floor(Math.max(0, depth - 2) / loyal) : Infinity;
  const within = { maxRounds, meter };
  const found = await unlessInterrupted(() => cheapest(tables, properties, stop, within));
  return found && { found, minimal: !hasUnboundedRounds, within };
};

/**
 * State limits for lie minimisation, among shortest runs and among longer ones. Detecting lies
 * means tracking what each traitor would do if loyal, which is unbounded even in a small model.
 */
const MAX_SHORT = 2 ** 17;
const MAX_LONGER = 2 ** 16;
/**
 * The search for a run with fewer lies may visit this many times the states of the first search.
 */
const MAX_RATIO = 2 ** 6;
const MIN_VISITED = 2 ** 12;

/**
 * Minimises lies in an asynchronous model: first among shortest runs, then, within a state limit,
 * among longer runs, since a run with fewer lies can have any length.
 */
const minimiseByActions = async (
  tables: Tables,
  properties: readonly CheckedProperty[],
  { actions }: Path,
  { stop, meter, states }: Budget & { readonly states: number },
): Promise<MinimalRun | null> => {
  const maxStates = Math.max(MIN_VISITED, MAX_RATIO * states);
  const find = (within: MinimalRun["within"]) =>
    unlessInterrupted(async () => ({
      found: await cheapest(tables, properties, stop, { ...within, meter }),
    }));
  const short: MinimalRun["within"] = {
    allows: ({ events }, move) => events + move.events <= actions.length,
    maxNodes: Math.min(maxStates, MAX_SHORT),
  };
  const along: MinimalRun["within"] = {
    allows: ({ events }, move) => move.events === 0 || isSameAction(move.action, actions[events]),
    maxNodes: Math.min(maxStates, MAX_SHORT),
  };
  const first = (await find(short)) ?? (await find(along));
  if (first === null || first.found === null) return null;
  const { found } = first;
  const lies = liesIn(found.path);
  if (lies === 0) return { found, minimal: true, within: short };
  const fewer: MinimalRun["within"] = {
    allows: (from, move) => from.lies + move.lies < lies,
    maxNodes: Math.min(maxStates, MAX_LONGER),
  };
  const longer = await find(fewer);
  if (longer === null) return { found, minimal: false, within: short };
  return { found: longer.found ?? found, minimal: true, within: longer.found ? {} : short };
};
