/**
 * Chooses which shortest chain of indistinguishable runs to report. Since readers follow it run by
 * run, it minimises first the largest number of Byzantine lies in one run, then the total. A
 * uniform-cost search by number of lies finds the runs, so runs with more lies are never explored.
 */
import { unlessInterrupted } from "../../base/errors.ts";
import { StateChecker, type StateStatus } from "../../engine/evaluation/state-checker.ts";
import { firstByCost, pathTo, type SearchNode } from "../../engine/search/cheapest.ts";
import type { Search } from "../../engine/search/search.ts";
import { strategyOf } from "../../engine/states/path-replayer.ts";
import { countingTables } from "../../engine/states/tables.ts";
import type { StrategyPrefix } from "../../semantics/adversary/strategy.ts";
import { cheapestChain, type Layers } from "./chains.ts";
import { SceneReader, type SceneTable } from "./scene-table.ts";

export interface ChosenChain {
  readonly scenes: readonly (StrategyPrefix & { readonly scene: number })[];
  /**
   * Whether the indistinguishability chain is proved to have the fewest lies of all shortest ones.
   */
  readonly minimal: boolean;
}

/**
 * @param stop polled regularly; once it returns true, any shortest indistinguishability chain is
 * returned.
 */
export const chainWithFewestLies = async (
  search: Search,
  table: SceneTable,
  layers: Layers,
  stop: () => Promise<boolean>,
): Promise<ChosenChain> => {
  const tables = countingTables(search.tables);
  const reader = new SceneReader(table, tables);
  const stateChecker = new StateChecker(tables, []);
  const targets = new Set(layers.flat());
  const found = new Map<number, SearchNode>();
  const chain = (): readonly number[] | null =>
    cheapestChain(table, layers, (scene) => found.get(scene)?.lies);
  let lies = 0;
  const visit = (place: SearchNode, status: StateStatus): readonly number[] | null => {
    const known = place.lies > lies ? chain() : null;
    lies = place.lies;
    if (status !== "end") return known;
    const scene = table.find(reader.see(place.columns));
    if (scene !== null && targets.has(scene) && !found.has(scene)) found.set(scene, place);
    return known;
  };
  const isOutside = ({ columns }: SearchNode): boolean => stateChecker.isOutside(columns);
  const first = await unlessInterrupted(() => firstByCost(tables, { isOutside, visit }, stop));
  const minimal = first !== null || found.size === targets.size;
  const scenes = first ?? (minimal ? chain() : null);
  if (scenes === null) return anyChain(search, table, layers);
  const shown = scenes.map((scene) => ({
    scene,
    ...strategyOf(tables, pathTo(found.get(scene)!)),
  }));
  return { scenes: shown, minimal };
};

const anyChain = (search: Search, table: SceneTable, layers: Layers): ChosenChain => {
  const scenes = cheapestChain(table, layers, () => 0)!;
  const shown = scenes.map((scene) => ({
    scene,
    ...strategyOf(search.tables, search.found.pathTo(table.rows[scene]!)),
  }));
  return { scenes: shown, minimal: false };
};
