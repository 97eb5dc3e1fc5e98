/**
 * Shrinks a failing storm by its plan (`storm-plan.ts`). To remove a fault from the run's schedule
 * seldom works: other hosts then win the elections, at other steps, and the later faults miss. The
 * episodes of a plan find their targets anew in each run.
 */
import { Random } from "../../base/random.ts";
import type { RunSchedule } from "../kernel/choices.ts";
import { RunStopped, untilStopped } from "./play.ts";
import { rerun } from "./replay.ts";
import type { ShrinkAttempts } from "./shrink-attempts.ts";
import { drawStormPlan, type StormAction, type StormPlan, stormProfileOf } from "./storm-plan.ts";
import { playStorm } from "./storm.ts";

type StormSchedule = RunSchedule & { readonly storm: StormPlan };

export const isStorm = (schedule: RunSchedule): schedule is StormSchedule => "storm" in schedule;

/** A reader can follow `many` deviations, and to go below `few` is not worth a random search. */
const DEVIATIONS = { few: 5, many: 10 };

export const isHardToFollow = ({ deviations }: RunSchedule): boolean =>
  deviations.length > DEVIATIONS.many;

/**
 * Some runs need dozens of deviations, since each shifts the timing of the rest. This looks for
 * another storm with the same failure, and returns the shortest schedule that it has seen.
 * @param share ends the search once this part of the work for shrinking is spent.
 * @param shrinkUpTo shrinks each further storm.
 */
export const findShorterStorm = async (
  attempts: ShrinkAttempts,
  schedule: RunSchedule,
  share: number,
  shrinkUpTo: (share: number, schedule: RunSchedule) => Promise<RunSchedule>,
): Promise<RunSchedule> => {
  const { subject } = attempts;
  if (!isHardToFollow(schedule)) return schedule;
  const faultFree = await untilStopped(rerun(subject, { ...schedule, deviations: [] }));
  if (faultFree instanceof RunStopped) return schedule;

  const profile = stormProfileOf(subject, faultFree);
  let best = schedule;
  for (let index = 0; isHardToFollow(best) && !attempts.hasSpent(share); index++) {
    const plan = drawStormPlan(profile, schedule.seed, index);
    const found = await attempts.ifFailing(playStorm(subject, schedule, plan));
    if (found === null) continue;

    const shrunk = await shrinkUpTo(share, found);
    if (shrunk.deviations.length < best.deviations.length) best = shrunk;
  }
  return best;
};

/** @param share ends the shrinking once this part of all its work is spent. */
export const shrinkStorm = async (
  attempts: ShrinkAttempts,
  found: StormSchedule,
  share: number,
): Promise<RunSchedule> => {
  let best = found;
  const tryPlan = async (plan: StormPlan, seed = best.seed): Promise<boolean> => {
    if (attempts.hasSpent(share)) return false;
    const result = await attempts.ifFailing(playStorm(attempts.subject, { ...found, seed }, plan));
    if (result === null || !isStorm(result) || !isSimpler(result, best)) return false;
    best = result;
    return true;
  };

  const sweep = async (): Promise<void> => {
    for (const track of new Set(best.storm.map((episode) => episode.track)))
      await tryPlan(best.storm.filter((episode) => episode.track !== track));

    for (let kept = 1; kept < best.storm.length; kept += 1 + (kept >> 3))
      if (await tryPlan(best.storm.slice(-kept))) break;

    for (const kind of new Set(actionsOf(best.storm).map((action) => action.kind)))
      await tryPlan(mapActions(best.storm, (action) => (action.kind === kind ? [] : [action])));

    // An episode without actions still waits, so that the later episodes keep their moments.
    for (const action of actionsOf(best.storm).toReversed()) await reduce(action);
    for (const size of [4, 1])
      for (let at = best.storm.length - size; at >= 0; at -= size)
        await tryPlan(best.storm.toSpliced(at, size));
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
  while (best.deviations.length > DEVIATIONS.few && !attempts.hasSpent(share)) {
    const { storm, seed, deviations } = best;
    const end = 1 + random.below(storm.length - 1);
    const start = random.next() < 0.5 ? 0 : random.below(end);
    await tryPlan(storm.toSpliced(start, end - start), start > 0 ? seed : random.below(2 ** 20));
    if (best.deviations.length < deviations.length) await sweep();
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
