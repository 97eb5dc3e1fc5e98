/**
 * Builds the lasso for a violated liveness property: a shortest prefix to a fair SCC or stuttering
 * state in which the obligation stays pending, and a short fair cycle from there.
 */
import { Interrupted } from "../../base/errors.ts";
import type { NumberedAction } from "../states/path.ts";
import type { Search } from "../search/search.ts";
import type { Lasso } from "./answer.ts";
import { stepsFrom, type Step } from "./steps.ts";
import { Mark, type Pending } from "./pending.ts";
import { ROWS_APART, type IsOver } from "./sweeps.ts";
import type { Limited } from "./limited.ts";

/** The maximum number of SCC entry states that are tried in search of a short cycle. */
const MAX_STARTS = 16;

/** The possible ends of a lasso: stuttering states and fair SCCs with a pending obligation. */
interface Places {
  /** Whether a fair run may stutter forever in a state. */
  readonly staysAt: (row: number) => boolean;
  /** The SCCs that contain a fair cycle. */
  readonly loops: readonly (readonly number[])[];
  readonly limited: Limited;
}

export const lassoTo = async (
  search: Search,
  pending: Pending,
  { staysAt, loops: fair, limited }: Places,
  isOver: IsOver,
): Promise<Lasso> => {
  const loopAt = new Map(fair.flatMap((rows) => rows.map((row) => [row, rows] as const)));
  const isEnd = (row: number): boolean => loopAt.has(row) || staysAt(row);
  const { ends, parents } = await nearest(search, pending, isEnd, isOver);
  const still = ends.find(staysAt);
  const loops =
    still === undefined
      ? ends
          .slice(0, MAX_STARTS)
          .map((end) => ({ end, loop: loopFrom(search, limited, loopAt.get(end)!, end) }))
      : [{ end: still, loop: [] }];
  const { end, loop } = loops.reduce((best, one) =>
    one.loop.length < best.loop.length ? one : best,
  );
  const stem = [end];
  for (let at = parents.get(end) ?? -1; at >= 0; at = parents.get(at) ?? -1) stem.unshift(at);
  return { stem, loop };
};

interface Nearest {
  /** The nearest states at which the lasso's prefix can end, in ascending order. */
  readonly ends: readonly number[];
  /** The BFS parent of each visited state; -1 for a state that triggers the obligation. */
  readonly parents: ReadonlyMap<number, number>;
}

/**
 * Multi-source BFS from the states that trigger the obligation, through states in which the goal is
 * false, to the nearest end states. A path costs the BFS depth of its source plus its own length.
 */
const nearest = async (
  { found }: Search,
  pending: Pending,
  isEnd: (row: number) => boolean,
  isOver: IsOver,
): Promise<Nearest> => {
  const parents = new Map<number, number>();
  const starts = pending.rowsWith(Mark.due);
  let start = starts.next();
  let reached: readonly number[] = [];
  for (let level = 1; reached.length > 0 || start.done !== true; level++) {
    const here = [...reached];
    for (; start.done !== true && found.levelOf(start.value) <= level; start = starts.next())
      if (!parents.has(start.value)) {
        parents.set(start.value, -1);
        here.push(start.value);
      }
    here.sort((a, b) => a - b);
    const ends = here.filter(isEnd);
    if (ends.length > 0) return { ends, parents };
    const next: number[] = [];
    for (const [index, row] of here.entries()) {
      if (index % ROWS_APART === 0 && (await isOver()))
        throw new Interrupted("looking for a lasso");
      const { to, begin, end } = found.edges(row);
      for (let at = begin; at < end; at++) {
        const other = to[at]!;
        if (!pending.has(other, Mark.pending) || parents.has(other)) continue;
        parents.set(other, row);
        next.push(other);
      }
    }
    reached = next;
  }
  throw new Error("no path leads from a trigger to a fair cycle or a stuttering state");
};

/**
 * Builds a weakly fair cycle inside an SCC, greedily: takes the shortest path to a step that serves
 * or disables a starved fairness class until none is starved, then returns to the first state.
 */
const loopFrom = (
  search: Search,
  limited: Limited,
  rows: readonly number[],
  home: number,
): readonly NumberedAction[] => {
  const inside = new Set(rows);
  const known = new Map<number, readonly Step[]>();
  const stepsAt = (row: number): readonly Step[] => {
    const steps = known.get(row) ?? stepsFrom(search, row);
    known.set(row, steps);
    return steps;
  };
  const owedAt = (row: number): ReadonlySet<string> =>
    new Set([
      ...stepsAt(row).flatMap(({ enables }) => enables),
      ...limited.classes(search.found.columns(row)),
    ]);
  const loop: Step[] = [];
  let owed = [...owedAt(home)];
  let at = home;
  const go = (steps: readonly Step[]): void => {
    for (const step of steps) {
      const here = owedAt(step.to);
      owed = owed.filter((name) => here.has(name) && !step.serves.includes(name));
      at = step.to;
    }
    loop.push(...steps);
  };
  /** Counts the fairness classes that are still starved after a step. */
  const leftAfter = ({ to, serves }: Step): number => {
    const here = owedAt(to);
    return owed.filter((name) => here.has(name) && !serves.includes(name)).length;
  };
  const wayTo = (gainOf: (step: Step) => number): readonly Step[] =>
    shortestWay(at, (row) => stepsAt(row).filter(({ to }) => inside.has(to)), gainOf);
  while (owed.length > 0) go(wayTo((step) => owed.length - leftAfter(step)));
  if (at !== home || loop.length === 0) go(wayTo(({ to }) => (to === home ? 1 : 0)));
  return loop.map(({ action, number }) => ({ action, number }));
};

/** BFS for the shortest path whose last step has a positive gain; ties go to the largest gain. */
const shortestWay = (
  from: number,
  stepsAt: (row: number) => readonly Step[],
  gainOf: (step: Step) => number,
): readonly Step[] => {
  const ways = new Map<number, readonly Step[]>([[from, []]]);
  let [best, most]: [readonly Step[] | null, number] = [null, 0];
  for (const [row, way] of ways) {
    // BFS visits paths in order of length, so no later path can be shorter.
    if (best !== null && way.length >= best.length) break;
    for (const step of stepsAt(row)) {
      const gain = gainOf(step);
      if (gain > most) [best, most] = [[...way, step], gain];
      if (!ways.has(step.to)) ways.set(step.to, [...way, step]);
    }
  }
  if (best === null) throw new Error("a component of the state graph is not connected");
  return best;
};
