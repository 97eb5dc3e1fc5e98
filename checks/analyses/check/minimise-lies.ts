/** Minimises the number of lies in counterexamples, for synchronous and Byzantine models. */
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { liesIn } from "../../engine/states/shadows.ts";
import { unlessInterrupted } from "../../base/errors.ts";
import { cheapest, cheapestOf, type Cheapest } from "../../engine/search/cheapest.ts";
import type { WorkMeter } from "../../engine/memos/work-meter.ts";
import type { CheckingSearch } from "../../engine/search/checking-search.ts";
import { isSameAction } from "../../semantics/actions.ts";
import type { Path } from "../../engine/states/path.ts";
import { countingTables, type Tables } from "../../engine/states/tables.ts";
import { traceShape } from "../../semantics/explanation/shape.ts";
import type { Instance } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Counterexample } from "../../results/report.ts";
import { minRounds, MAX_ROUNDS } from "../../semantics/rounds/run.ts";
import type { FoundViolation, CounterexampleRequest } from "./found-violation.ts";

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
export const minimiseLies = async (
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
  if (best === null) {
    const shown = { property, properties, minimal: false };
    const counterexample = counterexampleOf(replayerOf(search.tables, properties), path, shown);
    return { property, counterexample, notLeast: null, others: [] };
  }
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
