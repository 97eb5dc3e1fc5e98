/**
 * Finds fair cycles on which a liveness obligation stays pending. Under weak fairness it suffices
 * to test whole strongly connected components (SCCs), as TLC does: if an SCC starves a fairness
 * class, so does each of its cycles.
 */
import { Interrupted } from "../../base/errors.ts";
import { Starvation } from "../../semantics/fairness.ts";
import { lowerBound } from "../search/levels.ts";
import type { Search } from "../search/search.ts";
import { componentsOf } from "../../base/scc.ts";
import type { LimitBlockedActions } from "./limit-blocked.ts";
import { Mark, type LivenessMarks } from "./marks.ts";
import { stepsFrom } from "./steps.ts";
import { ROWS_APART, type IsOver } from "./sweeps.ts";

/** SCCs that contain a weakly fair cycle, each as an ascending list of state indices. */
export interface FairComponents {
  readonly fair: readonly (readonly number[])[];
  /**
   * SCCs that are fair only because an action is disabled by the bound on how often it may occur.
   */
  readonly limited: readonly (readonly number[])[];
}

export const findFairComponents = async (
  search: Search,
  marks: LivenessMarks,
  limited: LimitBlockedActions,
  isOver: IsOver,
): Promise<FairComponents> => {
  const loops = { fair: [] as (readonly number[])[], limited: [] as (readonly number[])[] };
  let visited = 0;
  for (const rows of pendingComponents(search, marks)) {
    const [withLimits, withoutLimits] = [new Starvation(), new Starvation()];
    let isCycle = false;
    for (const row of rows) {
      if (visited++ % ROWS_APART === 0 && (await isOver()))
        throw new Interrupted("checking SCCs for fairness");
      const [enabled, served]: [string[], string[]] = [[], []];
      for (const { to, enables, serves } of stepsFrom(search, row)) {
        for (const name of enables) enabled.push(name);
        if (rows[lowerBound(rows, to)] !== to) continue;
        isCycle = true;
        for (const name of serves) served.push(name);
      }
      withLimits.visit({ enabled, served });
      for (const name of limited.classes(search.found.columns(row))) enabled.push(name);
      withoutLimits.visit({ enabled, served });
      if (withoutLimits.isFair) break;
    }
    if (!isCycle) continue;
    if (withoutLimits.isFair) loops.fair.push(rows);
    else if (withLimits.isFair) loops.limited.push(rows);
  }
  return loops;
};

/** Returns the nontrivial SCCs of the subgraph in which the liveness obligation is pending. */
const pendingComponents = (
  { found }: Search,
  marks: LivenessMarks,
): Iterable<readonly number[]> => {
  const rows = Int32Array.from(marks.rowsWith(Mark.reachesCycle | Mark.obligated));
  if (rows.length === 0) return [];
  const vertices = new Int32Array(found.size).fill(-1);
  for (const [vertex, row] of rows.entries()) vertices[row] = vertex;
  const begins = new Int32Array(rows.length + 1);
  const edges: number[] = [];
  const selfLoops = new Set<number>();
  for (const [vertex, row] of rows.entries()) {
    const { to, begin, end } = found.edges(row);
    for (let at = begin; at < end; at++) {
      const other = to[at]! < 0 ? -1 : vertices[to[at]!]!;
      if (other === vertex) selfLoops.add(row);
      else if (other >= 0) edges.push(other);
    }
    begins[vertex + 1] = edges.length;
  }
  const components = componentsOf({ begins, to: Int32Array.from(edges) });
  const members = new Map<number, number[]>();
  for (const [vertex, component] of components.entries()) {
    const known = members.get(component);
    if (known === undefined) members.set(component, [rows[vertex]!]);
    else known.push(rows[vertex]!);
  }
  return [...members.values()].filter((some) => some.length > 1 || selfLoops.has(some[0]!));
};
