/**
 * Shrinks a failing storm by its plan (`storm-plan.ts`). To remove a fault from the run's schedule
 * seldom works: other hosts then win the elections, at other steps, and the later faults miss. The
 * episodes of a plan find their targets anew in each run.
 */
import { Random } from "../../base/random.ts";
import type { RunSchedule } from "../kernel/choices.ts";
import type { StormAction, StormPlan } from "./storm-plan.ts";

export type StormSchedule = RunSchedule & { readonly storm: StormPlan };

export const isStorm = (schedule: RunSchedule): schedule is StormSchedule => "storm" in schedule;

/** A storm with at most this many deviations is not worth trying under other seeds. */
const FEW_DEVIATIONS = 6;

/**
 * @param attempt runs a plan, and returns its schedule if the violation recurs.
 * @param isOver whether the work for shrinking is spent.
 */
export const shrinkStorm = async (
  found: StormSchedule,
  attempt: (seed: number, plan: StormPlan) => Promise<RunSchedule | null>,
  isOver: () => boolean,
): Promise<RunSchedule> => {
  let best = found;
  const tryPlan = async (plan: StormPlan, seed = best.seed): Promise<boolean> => {
    const result = isOver() ? null : await attempt(seed, plan);
    if (result === null || !isStorm(result) || !isSimpler(result, best)) return false;
    best = result;
    return true;
  };

  const sweep = async (): Promise<void> => {
    for (let kept = 1; kept < best.storm.length; kept++)
      if (await tryPlan(best.storm.slice(-kept))) break;

    for (const kind of new Set(actionsOf(best.storm).map((action) => action.kind)))
      await tryPlan(mapActions(best.storm, (action) => (action.kind === kind ? [] : [action])));

    // An episode without actions still waits, so that the later episodes keep their moments.
    for (const action of actionsOf(best.storm).toReversed()) await reduce(action);
    for (let at = best.storm.length - 2; at > 0; at--) await tryPlan(best.storm.toSpliced(at, 1));
  };

  const tryInstead = (old: StormAction, ...actions: StormAction[]): Promise<boolean> =>
    tryPlan(mapActions(best.storm, (action) => (action === old ? actions : [action])));

  const reduce = async (action: StormAction): Promise<void> => {
    if (!actionsOf(best.storm).includes(action) || (await tryInstead(action))) return;
    for (const part of partsOf(action)) if (await tryInstead(action, part)) return reduce(part);
  };

  await sweep();
  // An early fault often matters only by its effect on random timeouts, which another seed may have.
  const random = new Random(found.seed);
  while (best.deviations.length > FEW_DEVIATIONS && !isOver()) {
    const tail = best.storm.slice(random.below(best.storm.length - 1));
    const plan = mapActions(tail, (action) => (random.next() < 0.1 ? [] : [action]));
    if (await tryPlan(plan, random.below(2 ** 20))) await sweep();
  }
  return best;
};

const actionsOf = (plan: StormPlan): readonly StormAction[] =>
  plan.flatMap(({ actions }) => actions);

const mapActions = (plan: StormPlan, map: (action: StormAction) => StormAction[]): StormPlan =>
  plan.map((episode) => ({ ...episode, actions: episode.actions.flatMap(map) }));

/** An action on several messages, without its first or last half, or else one message at an end. */
const partsOf = (action: StormAction): readonly StormAction[] => {
  const { skip, count } = action;
  return [...new Set(count === 1 ? [] : [count >> 1, 1])].flatMap((removed) => [
    { ...action, count: count - removed },
    { ...action, count: count - removed, skip: skip + removed },
  ]);
};

const sizeOf = ({ storm }: StormSchedule): number =>
  actionsOf(storm).reduce((sum, { count }) => sum + count, storm.length);

const isSimpler = (left: StormSchedule, right: StormSchedule): boolean =>
  (left.deviations.length - right.deviations.length || sizeOf(left) - sizeOf(right)) < 0;
