/**
 * Builds the run that is shown for a broken promise: the shortest way to a place where it is never
 * kept, and a short loop there.
 */
import { Interrupted } from "../../base/errors.ts";
import type { NumberedAction } from "../states/path.ts";
import type { Search } from "../search/search.ts";
import type { Lasso } from "./answer.ts";
import { stepsFrom, type Step } from "./steps.ts";
import { Mark, type Pending } from "./pending.ts";
import { ROWS_APART, type IsOver } from "./sweeps.ts";
import type { Limited } from "./limited.ts";

/** The most rows of one place at which a loop is begun, to find a short one. */
const MAX_STARTS = 16;

/** Where a fair run can stay for ever. */
interface Places {
  /** Whether it can stay in one state. */
  readonly staysAt: (row: number) => boolean;
  /** Components in which it can go round. */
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
  /** Ascending. */
  readonly ends: readonly number[];
  /** The row before each; -1 where the promise falls due. */
  readonly parents: ReadonlyMap<number, number>;
}

/**
 * The nearest rows of some kind on ways from where the promise falls due, and along which it is not
 * kept. Ways are as long as the search needed to that start, and then as long as they are.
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
  throw new Error("no way leads to a place where a promise is broken");
};

/**
 * A loop that puts off nothing for ever: by the shortest ways it goes on to the next step that
 * settles something it still owes, or to a state that does not owe it, and then home.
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
  /** The names that are still owed after a step. */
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

/** The shortest way whose last step gains anything; of several, the one that gains most. */
const shortestWay = (
  from: number,
  stepsAt: (row: number) => readonly Step[],
  gainOf: (step: Step) => number,
): readonly Step[] => {
  const ways = new Map<number, readonly Step[]>([[from, []]]);
  let [best, most]: [readonly Step[] | null, number] = [null, 0];
  for (const [row, way] of ways) {
    // Ways are in the order of their lengths.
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
