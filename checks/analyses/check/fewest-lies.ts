/** Minimises the number of lies in counterexamples, for synchronous and Byzantine models. */
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { counterexampleOf } from "../../semantics/traces/replayer.ts";
import { liesIn } from "../../engine/states/shadows.ts";
import { unlessInterrupted } from "../../base/errors.ts";
import { cheapest, cheapestOf, type Cheapest } from "../../engine/search/cheapest.ts";
import { pacing } from "../../engine/search/budget.ts";
import type { JudgedSearch } from "../../engine/search/judged-search.ts";
import { isSameAction } from "../../semantics/actions.ts";
import type { Path } from "../../engine/states/path.ts";
import { countingTables, type Tables } from "../../engine/states/tables.ts";
import { traceShape } from "../../semantics/explanation/shape.ts";
import type { Instance } from "../../model/instance.ts";
import type { Claim } from "../../model/properties/claims.ts";
import type { Counterexample } from "../../results/report.ts";
import { leastRounds, MAX_ROUNDS } from "../../semantics/rounds/run.ts";
import type { FoundViolation, CounterexampleRequest } from "./found-violation.ts";

interface Fewest {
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
export const findFewestLies = async (
  instance: Instance,
  claims: readonly Claim[],
  claim: Claim,
  search: JudgedSearch,
  { count, watching }: CounterexampleRequest,
): Promise<FoundViolation> => {
  const tables = countingTables(search.tables);
  tables.turns.reader.onWork = pacing(search.isSpent);
  const stop = (): Promise<boolean> => search.isOver(watching);
  const settled = search.judge.settled.get(claim)!;
  const path = search.found.pathTo(settled.row, settled.after);
  const fewest = instance.inRounds
    ? await fewestInRounds(tables, claims, search.found.depthOf(settled), stop)
    : await fewestByActions(tables, claims, path, { stop, states: search.states });
  if (fewest === null) {
    const shown = { claim, claims, minimal: false };
    const counterexample = counterexampleOf(replayerOf(search.tables, claims), path, shown);
    return { claim, counterexample, notLeast: null, others: [] };
  }
  const { found, minimal, within } = fewest;
  const replayer = replayerOf(tables, claims);
  const shown = ({ path }: Cheapest): Counterexample =>
    counterexampleOf(replayer, path, { claim: found.claim, claims, minimal });
  const counterexample = shown(found);
  const shapes = new Map([[traceShape(instance, counterexample), counterexample]]);
  const isEnough = (one: Cheapest): boolean => {
    const other = shown(one);
    const shape = traceShape(instance, other);
    if (!shapes.has(shape)) shapes.set(shape, other);
    return shapes.size >= count;
  };
  if (count > 1)
    await unlessInterrupted(() => cheapestOf(tables, found.claim, isEnough, stop, within));
  const others = [...shapes.values()].slice(1);
  return { claim: found.claim, counterexample, notLeast: null, others };
};

/** Polled during a search; resolves to true if the search should stop. */
type Stop = () => Promise<boolean>;

/** @param depth the BFS level (1-based) at which the first search found a violation. */
const fewestInRounds = async (
  tables: Tables,
  claims: readonly Claim[],
  depth: number,
  stop: Stop,
): Promise<Fewest | null> => {
  const { instance } = tables;
  const isEndless = leastRounds(instance) >= MAX_ROUNDS;
  // Each loyal node takes one turn per round, so the BFS depth bounds the number of rounds.
  const loyal = instance.nodes.length - instance.traitors;
  const mostRounds = isEndless ? Math.floor(Math.max(0, depth - 2) / loyal) : Infinity;
  const within = { mostRounds };
  const found = await unlessInterrupted(() => cheapest(tables, claims, stop, within));
  return found && { found, minimal: !isEndless, within };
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
const fewestByActions = async (
  tables: Tables,
  claims: readonly Claim[],
  { actions }: Path,
  { stop, states }: { readonly stop: Stop; readonly states: number },
): Promise<Fewest | null> => {
  const most = Math.max(MIN_VISITED, MAX_RATIO * states);
  const find = (within: Fewest["within"]) =>
    unlessInterrupted(async () => ({ found: await cheapest(tables, claims, stop, within) }));
  const short: Fewest["within"] = {
    allows: ({ events }, move) => events + move.events <= actions.length,
    mostNodes: Math.min(most, MAX_SHORT),
  };
  const along: Fewest["within"] = {
    allows: ({ events }, move) => move.events === 0 || isSameAction(move.action, actions[events]),
    mostNodes: Math.min(most, MAX_SHORT),
  };
  const first = (await find(short)) ?? (await find(along));
  if (first === null || first.found === null) return null;
  const { found } = first;
  const lies = liesIn(found.path);
  if (lies === 0) return { found, minimal: true, within: short };
  const fewer: Fewest["within"] = {
    allows: (from, move) => from.lies + move.lies < lies,
    mostNodes: Math.min(most, MAX_LONGER),
  };
  const longer = await find(fewer);
  if (longer === null) return { found, minimal: false, within: short };
  return { found: longer.found ?? found, minimal: true, within: longer.found ? {} : short };
};
