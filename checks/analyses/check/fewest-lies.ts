/** Finds the counterexamples with the fewest lies, in rounds and wherever there are traitors. */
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
  /** Whether it is proved that no run has fewer lies, and none with as few is shorter. */
  readonly minimal: boolean;
  /** Bounds of the search for further counterexamples. */
  readonly within: Parameters<typeof cheapest>[3];
}

/**
 * Searches again with lies counted, which the first search did not do. If a limit ends this second
 * search, the counterexample of the first one is returned.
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

/** Decides whether to give up. Polled regularly. */
type Stop = () => Promise<boolean>;

/** @param depth the level on which the first search found a violation; it begins with level 1. */
const fewestInRounds = async (
  tables: Tables,
  claims: readonly Claim[],
  depth: number,
  stop: Stop,
): Promise<Fewest | null> => {
  const { instance } = tables;
  const isEndless = leastRounds(instance) >= MAX_ROUNDS;
  // Every loyal node has one turn in a round.
  const loyal = instance.nodes.length - instance.traitors;
  const mostRounds = isEndless ? Math.floor(Math.max(0, depth - 2) / loyal) : Infinity;
  const within = { mostRounds };
  const found = await unlessInterrupted(() => cheapest(tables, claims, stop, within));
  return found && { found, minimal: !isEndless, within };
};

/**
 * The most states to visit in search of fewer lies, in runs as short as possible and in others.
 * What a loyal node would do in the place of a traitor has no bounds: a small model may have many.
 */
const MAX_SHORT = 2 ** 17;
const MAX_LONGER = 2 ** 16;
/** For each state of the first search. */
const MAX_RATIO = 2 ** 6;
const MIN_VISITED = 2 ** 12;

/**
 * Finds the fewest lies of a shortest run, and then, as far as that can be searched, of longer
 * ones: without rounds, a run with fewer lies may be of any length.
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
