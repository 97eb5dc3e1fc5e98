/**
 * Finds the counterexamples to report for a search that has found a violation: the shortest ones
 * or, in synchronous and Byzantine models, those with the fewest lies.
 */
import { unlessInterrupted } from "../../base/errors.ts";
import { isAborted } from "../../base/pacer.ts";
import { withDeadline } from "../../base/replay-deadline.ts";
import { isAtStart } from "../../engine/evaluation/property-monitor.ts";
import { shrinkPath } from "../../engine/reductions/partial-order/plain-path.ts";
import {
  findCheapestViolation,
  visitViolationsByCost,
  type CheapestViolation,
} from "../../engine/search/cheapest.ts";
import { ReducedSearch } from "../../engine/reductions/partial-order/reduced-search.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { limitPollerOf } from "../../engine/search/graph-passes.ts";
import type { SearchRunOptions } from "../../engine/search/settings.ts";
import { minimalPaths } from "../../engine/shortest/minimal.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import { replayerOf } from "../../engine/states/path-replayer.ts";
import type { Path } from "../../engine/states/path.ts";
import { countingTables } from "../../engine/states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import { type CheckedProperty, isViolation } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/report.ts";
import { isSameAction } from "../../semantics/actions.ts";
import { traceShape } from "../../semantics/explanation/causal-graph.ts";
import { minRounds, MAX_ROUNDS } from "../../semantics/rounds/run.ts";
import { liesIn } from "../../semantics/traces/fewest-lies.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import type { CheckQuestion } from "./options.ts";
import type { FoundViolation } from "./result.ts";
import { type CheckTask, runOptionsOf } from "./task.ts";

/** The maximum number of paths compared when looking for causally distinct counterexamples. */
const MAX_CANDIDATES = 2_000;

/** The property violated at the smallest BFS depth; ties go to the one declared first. */
const firstViolated = (properties: readonly CheckedProperty[], search: CheckingSearch) => {
  const { settled } = search.monitor;
  const depth = (property: CheckedProperty): number => search.found.depthOf(settled.get(property)!);
  return properties
    .filter((property) => property.decides && isViolation(property) && settled.has(property))
    .toSorted((a, b) => depth(a) - depth(b))[0];
};

/**
 * Whether the best counterexample is the one with the fewest Byzantine lies, and not simply the
 * shortest. Lies are not counted under the reduction `countsVotes`, which delivers a whole quorum
 * of votes in one step.
 */
export const hasCountedLies = ({ inRounds, traitors, scenario }: Instance): boolean =>
  inRounds || (traitors > 0 && scenario.countsVotes !== true);

type TraceQuestion = CheckQuestion & Pick<CheckTask, "observers" | "signal">;

/**
 * Finds the minimal counterexample of the first violated property and, on request, causally
 * distinct alternatives, which may require deepening the BFS. Returns null if nothing is violated.
 */
export const findCounterexamples = async (
  question: TraceQuestion,
  search: CheckingSearch,
): Promise<FoundViolation | null> => {
  const { instance, properties, options } = question;
  const property = firstViolated(properties, search);
  if (property === undefined) return null;

  const settled = search.monitor.settled.get(property)!;
  const { tables, found: states } = search;
  const replayer = replayerOf(tables, properties);
  const violationAlong = (paths: readonly Path[], minimal: boolean): FoundViolation => {
    const shown = { property, properties, minimal };
    const [counterexample, ...others] = paths.map((path) =>
      counterexampleOf(replayer, path, shown),
    );
    return { property, counterexample: counterexample!, notLeast: null, others };
  };

  if (isAtStart(property, settled)) return violationAlong([states.pathTo(settled.row)], true);

  // A search with partial-order reduction may miss the shortest path. So the path that it has found
  // is shrunk, by removing steps for as long as the violation remains.
  if (search instanceof ReducedSearch) {
    const path = search.pathSettling(property);
    const start = states.starts.at(path.initial)!;
    const isLate = (): boolean => isAborted(question.signal) || search.budget.isSpent();
    return violationAlong(
      [withDeadline(isLate, () => shrinkPath(tables, path, start, property))],
      false,
    );
  }

  const depth = states.depthOf(settled);
  // The search for the fewest lies begins in the initial states, so it is skipped if the check is
  // to start at the end of a trace (`from`).
  if (hasCountedLies(instance) && options.from === undefined) {
    const path = states.pathTo(settled.row, settled.after);
    const least = options.anyLies ? null : await minimiseLies(question, search, path, depth);
    return least ?? violationAlong([path], false);
  }

  const count = options.counterexamples ?? 1;
  const shape = (path: Path): string => traceShape(instance, replayer.traceOf(path));
  const pathsTo = (level: number): AsyncGenerator<Path> =>
    minimalPaths(search, property, level, limitPollerOf(search, runOptionsOf(question)));
  let found = await collectDistinctPaths(pathsTo(depth), shape, count);
  if (
    found.paths.length < count &&
    !found.isInterrupted &&
    (await deepenWhileSmall(search, runOptionsOf(question)))
  )
    found = await collectDistinctPaths(pathsTo(search.found.levels.length), shape, count);

  const isKnown = found.paths.length > 0;
  // If the search is too large for its shortest paths to be enumerated, report the path by which
  // BFS first reached the violation.
  const paths = isKnown ? found.paths : [search.found.pathTo(settled.row, settled.after)];
  // A trace with traitors is not marked as minimal, since this path was chosen for its length and
  // may have needless lies. For example, the reduction `countsVotes` may fill a quorum with more
  // traitors' votes than necessary.
  const violation = violationAlong(paths, !search.continuesTrace && instance.traitors === 0);
  if (found.isInterrupted) return { ...violation, notLeast: "limit" };
  return isKnown ? violation : { ...violation, notLeast: "size" };
};

/**
 * Collects up to `count` paths that differ in the causal order of their events, which `shapeOf`
 * encodes. Also returns whether a limit has interrupted the enumeration.
 */
const collectDistinctPaths = async (
  paths: AsyncIterable<Path>,
  shapeOf: (path: Path) => string,
  count: number,
) => {
  const found = new Map<string, Path>();
  let left = MAX_CANDIDATES;
  const ended = await unlessInterrupted(async () => {
    for await (const path of paths) {
      const shape = count === 1 ? "" : shapeOf(path);
      if (!found.has(shape)) found.set(shape, path);
      if (found.size === count || --left === 0) break;
    }
  });
  return { paths: [...found.values()], isInterrupted: ended === null };
};

/**
 * Continues the BFS beyond a violation, so that longer counterexamples can be listed if there are
 * too few shortest ones. Stops before the graph is too large to enumerate its paths. Returns
 * whether the search has become deeper, and is still small enough.
 */
const deepenWhileSmall = async (
  search: CheckingSearch,
  runOptions: SearchRunOptions,
): Promise<boolean> => {
  if (search.tables.symmetry !== null) return false;

  const before = search.found.levels.length;
  while (search.generated * 2 < MAX_COMPARED && (await search.deepen(runOptions)));
  return search.found.levels.length > before && search.generated <= MAX_COMPARED;
};

type CostLimits = Parameters<typeof findCheapestViolation>[3];

/**
 * Searches the runs that `within` allows for the violation with the fewest lies. Returns
 * `{ found: null }` if it finds none, and null if a limit of the check interrupts it.
 */
type FindCheapest = (within: CostLimits) => Promise<{ found: CheapestViolation | null } | null>;

/**
 * Runs a second search that counts traitors' lies, to find the counterexample with the fewest.
 * Returns null if a limit stops it.
 * @param path leads to the violation that the first search found, on the BFS level `depth`
 *   (1-based).
 */
const minimiseLies = async (
  question: TraceQuestion,
  search: CheckingSearch,
  path: Path,
  depth: number,
): Promise<FoundViolation | null> => {
  const { instance, properties, options } = question;
  const count = options.counterexamples ?? 1;
  const tables = countingTables(search.tables);
  // `stop` enforces the check's limits between states, and `meter` while a state is being expanded.
  const meter = { isOver: search.budget.isSpent, work: 0 };
  const stop = limitPollerOf(search, runOptionsOf(question));
  const find: FindCheapest = (within) =>
    unlessInterrupted(async () => ({
      found: await findCheapestViolation(tables, properties, stop, { ...within, meter }),
    }));

  const best = await (instance.inRounds
    ? minimiseInRounds(find, instance, depth)
    : minimiseByActions(find, path, search.states));
  if (best === null) return null;

  const { found, minimal } = best;
  // Look for further counterexamples under the same limits, such as on the length of runs, as the
  // search that found the fewest lies.
  const within = { ...best.within, meter };
  const replayer = replayerOf(tables, properties);
  const traceOf = ({ path }: CheapestViolation): Counterexample =>
    counterexampleOf(replayer, path, { property: found.property, properties, minimal });
  const counterexample = traceOf(found);

  const shapes = new Map([[traceShape(instance, counterexample), counterexample]]);
  const isEnough = (violation: CheapestViolation): boolean => {
    const other = traceOf(violation);
    const shape = traceShape(instance, other);
    if (!shapes.has(shape)) shapes.set(shape, other);
    return shapes.size >= count;
  };
  if (count > 1)
    await unlessInterrupted(() =>
      visitViolationsByCost(tables, found.property, isEnough, stop, within),
    );

  const others = [...shapes.values()].slice(1);
  return { property: found.property, counterexample, notLeast: null, others };
};

const minimiseInRounds = async (find: FindCheapest, instance: Instance, depth: number) => {
  const hasUnboundedRounds = minRounds(instance) >= MAX_ROUNDS;
  // If runs never end, search only up to the round in which the first search found its violation.
  // That round follows from the BFS depth, since each loyal node takes one step per round.
  const loyal = instance.nodes.length - instance.traitors;
  const maxRounds = hasUnboundedRounds ? Math.floor(Math.max(0, depth - 2) / loyal) : Infinity;
  const found = (await find({ maxRounds }))?.found ?? null;
  return found && { found, minimal: !hasUnboundedRounds, within: { maxRounds } };
};

/**
 * The most states that the search for the fewest lies may visit: `MAX_SHORT` among the shortest
 * runs, and `MAX_LONGER` among longer runs. Detecting lies means tracking what each traitor would
 * do if loyal, which can make even a small model's state space infinite.
 */
const MAX_SHORT = 2 ** 17;
const MAX_LONGER = 2 ** 16;
/**
 * The search for a run with fewer lies may visit at most this many states for each state of the
 * search that found the violation.
 */
const MAX_RATIO = 2 ** 6;
const MIN_VISITED = 2 ** 12;

/**
 * Finds the violation with the fewest Byzantine lies in an asynchronous model. It first searches
 * the runs that are no longer than the given path. A longer run may need fewer lies, so it then
 * searches longer runs too, up to a limit on states.
 */
const minimiseByActions = async (find: FindCheapest, { actions }: Path, states: number) => {
  const maxStates = Math.max(MIN_VISITED, MAX_RATIO * states);
  const short: CostLimits = {
    allows: ({ events }, move) => events + move.events <= actions.length,
    maxNodes: Math.min(maxStates, MAX_SHORT),
  };
  const alongPath: CostLimits = {
    allows: ({ events }, move) => move.events === 0 || isSameAction(move.action, actions[events]),
    maxNodes: Math.min(maxStates, MAX_SHORT),
  };

  const first = (await find(short)) ?? (await find(alongPath));
  if (first === null || first.found === null) return null;
  const { found } = first;
  const lies = liesIn(found.path);
  if (lies === 0) return { found, minimal: true, within: short };

  const fewer: CostLimits = {
    allows: (from, move) => from.lies + move.lies < lies,
    maxNodes: Math.min(maxStates, MAX_LONGER),
  };
  const longer = await find(fewer);
  if (longer === null) return { found, minimal: false, within: short };
  return { found: longer.found ?? found, minimal: true, within: longer.found ? {} : short };
};
