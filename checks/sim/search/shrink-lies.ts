/**
 * Removes the harmless lies of a failing run, before its faults are shrunk. A run has hundreds of lies,
 * and usually needs one. The others shift no fault, so delta debugging removes them in a few runs.
 */
import { ddminAsync } from "../../base/ddmin.ts";
import { type Deviation, isLieSite, type RunSchedule } from "../kernel/choices.ts";
import { rerun } from "./replay.ts";
import type { ShrinkAttempts } from "./shrink-attempts.ts";
import { isStorm } from "./shrink-storm.ts";
import { playStorm } from "./storm.ts";

const isLie = ({ site }: Deviation): boolean => isLieSite(site);

/**
 * Returns a storm only if the failure needs no lie, since a plan would draw its lies anew.
 * @param share ends the shrinking once this part of all its work is spent.
 */
export const shrinkLies = async (
  attempts: ShrinkAttempts,
  found: RunSchedule,
  share: number,
): Promise<RunSchedule> => {
  if (!found.deviations.some(isLie)) return found;

  const { subject } = attempts;
  if (isStorm(found)) {
    const plan = found.storm.filter(({ actions }) => actions[0]?.kind !== "lie");
    const truthful = await attempts.ifFailing(playStorm(subject, found, plan));
    if (truthful !== null) return truthful;
  }

  const { storm: _, ...schedule } = { storm: null, ...found };
  let best: RunSchedule = schedule;
  await ddminAsync(found.deviations.filter(isLie), async (lies) => {
    if (attempts.hasSpent(share)) return null;
    const deviations = best.deviations.filter((deviation) => !isLie(deviation)).concat(lies);
    const failing = await attempts.ifFailing(rerun(subject, { ...best, deviations }));
    best = failing ?? best;
    return failing?.deviations.filter(isLie) ?? null;
  });
  return best;
};
