/** What both policies do with their rivals: choose them, share the time, and watch the memory. */
import { collectGarbage, host } from "../../../base/host/host.ts";
import type { CheckReport } from "../../../results/report.ts";
import { isDecidableByLemmas, obstacleToLemmas } from "../lemmas/applicability.ts";
import { needsGlobalStates } from "../options.ts";
import { expectsViolation } from "../search.ts";
import type { CheckTask } from "../task.ts";
import { isRefutableBySimulation } from "./refutable.ts";
import { Rival } from "./rival.ts";
import type { TimedSearch } from "./timed-search.ts";
import { ADVANCE_SECONDS, MAX_TURN_SECONDS, type RivalMethod, SHARES } from "./tuning.ts";

/** Lists the methods that may decide some property of a search's check. */
export const rivalMethodsOf = ({ task, tuning, options }: TimedSearch): readonly RivalMethod[] => {
  const minStates = tuning.minStateLimit[options.fastest === true ? "race" : "shortTurn"];
  if (expectsViolation(task.instance) || task.limits.maxStates < minStates) return [];
  return tuning.methods.filter((method) => applies(method, task));
};

const applies = (method: RivalMethod, task: CheckTask): boolean => {
  const { instance, options, observers, limits } = task;
  const deciding = task.properties.filter(({ decides }) => decides);
  if (method === "lemmas")
    return obstacleToLemmas(task) === null && deciding.some(isDecidableByLemmas);
  if (needsGlobalStates({ ...options, ...observers }) || limits.maxDepth < Infinity) return false;
  return deciding.some((property) => isRefutableBySimulation(instance, property));
};

/** Gives simulation the part of its probe that is due, and returns whether the probe is over. */
export const probe = async (search: TimedSearch, rivals: readonly Rival[]): Promise<boolean> => {
  const { tuning, seconds } = search;
  const simulation = rivals.find(({ method }) => method === "simulation");
  if (simulation === undefined) return true;

  const { probe: limits, headStart } = tuning;
  const isOver = () =>
    simulation.hasEnded ||
    simulation.hasMoved ||
    simulation.seconds >= limits.seconds ||
    simulation.work >= limits.work;
  const due = SHARES.probe * (seconds - headStart);
  await simulation.runWhile(() => !isOver() && simulation.seconds < due, limits.seconds);
  return isOver();
};

/**
 * Returns the rival that is likeliest to answer in the long run; null if neither is likely to. A planted
 * bug is meant to be found, and lemmas end a pass only if they decide every property.
 */
export const favouriteOf = ({ instance, properties }: CheckTask): RivalMethod | null => {
  if (instance.bug !== null) return "simulation";
  return properties.every(isDecidableByLemmas) ? "lemmas" : null;
};

/** Runs a rival in the search's process until it has had `share()` times as long as the search. */
export const giveShare = (rival: Rival, search: TimedSearch, share: () => number): Promise<void> =>
  rival.runWhile(
    () => rival.seconds < share() * search.seconds,
    share() * (search.seconds + ADVANCE_SECONDS),
  );

export const rivalForOneTurn = (method: RivalMethod, search: TimedSearch): Rival =>
  new Rival(method, search, search.tuning.shortTurnWork[method]);

/** Stops one rival's process if all processes together exceed the memory limit, to spare the search. */
export const stopRivalsAtMemoryLimit = (rivals: readonly Rival[], { limits }: CheckTask): void => {
  const beside = rivals.filter(({ isBeside }) => isBeside);
  if (beside.length === 0) return;
  const used = beside.reduce((sum, { progress }) => sum + (progress?.memory ?? 0), host.memory());
  if (used > limits.maxMemory) beside[0]!.stop();
};

/** After the search has run out of memory, reruns each rival that has done less work than a short turn allows. */
export const answerInFreedMemory = async (
  search: TimedSearch,
  earlier: readonly Rival[],
): Promise<CheckReport | null> => {
  const unserved = earlier.filter(
    ({ method, report, work }) =>
      report?.stopped !== null && work <= search.tuning.shortTurnWork[method],
  );
  for (const rival of earlier) rival.stop();

  for (const { method } of unserved) {
    collectGarbage();
    const rival = rivalForOneTurn(method, search);
    await rival.runWhile(() => rival.seconds < MAX_TURN_SECONDS, MAX_TURN_SECONDS);
    rival.stop();
    const answer = rival.violation ?? rival.pass;
    if (answer !== null) return answer;
  }
  return null;
};
