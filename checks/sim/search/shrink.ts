/**
 * Shrinks a failing schedule, so that the counterexample shows only what the violation needs. A
 * schedule lists a run's *deviations*: its non-default choices, such as delays and faults.
 *
 * Delta debugging (Zeller and Hildebrandt, 2002) removes deviations; then each remaining deviation
 * is simplified, for example from a delay of 1,100 ms to 5 ms. Both repeat until nothing changes. A
 * candidate is accepted only if its run violates the same property.
 */
import { range } from "../../base/collections.ts";
import { ddminAsync } from "../../base/ddmin.ts";
import { simplerLies } from "../consensus/lies/lie.ts";
import { type Deviation, isLieSite, type RunChoices, type RunSchedule } from "../kernel/choices.ts";
import { JITTER } from "../kernel/time.ts";
import { siteWords } from "../trace/deviation-text.ts";
import { type RunResult, RunStopped, type Subject, untilStopped } from "./play.ts";
import { rerun } from "./replay.ts";
import { type AttemptListener, ShrinkAttempts, WORK_OF_RUN } from "./shrink-attempts.ts";
import { shrinkLies } from "./shrink-lies.ts";
import { findShorterStorm, isHardToFollow, isStorm, shrinkStorm } from "./shrink-storm.ts";

type Deviations = readonly Deviation[];

/**
 * Simplifies a failing schedule for as long as it violates the same property: removes deviations
 * (non-default choices), splits TCP writes into fewer pieces, and shortens delays. If the search is
 * stopped, the result is the smallest schedule so far.
 */
export const shrink = async (
  subject: Subject,
  found: RunSchedule,
  isSameFailure: (result: RunResult) => boolean,
  onAttempt: AttemptListener = () => {},
): Promise<RunSchedule> => {
  const hasStorms = isStorm(found) || subject.menus.marks !== undefined;
  const workOfRun = hasStorms ? WORK_OF_RUN.ofStorm : WORK_OF_RUN.ofSchedule;
  const attempts = new ShrinkAttempts(subject, isSameFailure, workOfRun, onAttempt);
  if (!hasStorms) return shrinkDeviations(attempts, found, 1);

  const shrinkUpTo = async (share: number, given: RunSchedule): Promise<RunSchedule> => {
    const schedule = await shrinkLies(attempts, given, share);
    return isStorm(schedule)
      ? shrinkStorm(attempts, schedule, share)
      : shrinkDeviations(attempts, schedule, share);
  };

  let best = await shrinkUpTo(0.3, found);
  best = await findShorterStorm(attempts, best, 0.6, shrinkUpTo);
  if (isHardToFollow(best)) best = await shrinkUpTo(0.95, best);
  return shrinkDeviations(attempts, best, 1);
};

/** @param share ends the shrinking once this part of all its work is spent. */
const shrinkDeviations = async (
  attempts: ShrinkAttempts,
  schedule: RunSchedule,
  share: number,
): Promise<RunSchedule> => {
  const { subject } = attempts;
  const isStopped = (): boolean => attempts.hasSpent(share);
  const tryCandidate = async (deviations: Deviations): Promise<Deviations | null> => {
    if (isStopped()) return null;
    const failing = await attempts.ifFailing(rerun(subject, { ...schedule, deviations }));
    return failing?.deviations ?? null;
  };

  const choicesOf = async (deviations: Deviations) =>
    attempts.charge(await rerun(subject, { ...schedule, deviations })).run.choices;

  const simplify = async (deviations: Deviations, at: number): Promise<Deviations | null> => {
    if (isStopped()) return null;
    for await (const variant of simplerSchedules(deviations, at, choicesOf)) {
      const taken = await tryCandidate(variant);
      if (taken !== null || isStopped()) return taken;
    }
    return null;
  };

  let minimal = schedule.deviations;
  // The loop ends, since it repeats only after the schedule has got simpler: it has fewer
  // deviations, fewer pieces of a TCP write, or a shorter delay.
  for (let before: Deviations | null = null; minimal !== before;) {
    minimal = await ddminAsync(minimal, tryCandidate);
    before = minimal;

    for (let at = 0; at < minimal.length;) {
      const simpler = await untilStopped(simplify(minimal, at));
      if (simpler === null || simpler instanceof RunStopped) at++;
      else minimal = simpler;
    }
  }
  return { ...schedule, deviations: minimal };
};

/**
 * A schedule refers to messages by number, as in "delay message #5". If shrinking joins two pieces
 * of a TCP write into one message, the old #5 becomes #4, so the later deviations are renumbered.
 * But a deviation that delays the write's own first piece must keep its number. Shrinking cannot
 * tell the two cases apart, so it also tries leaving the first few of the later deviations as they
 * are: up to this many.
 */
const MAX_UNSHIFTED = 2;

/**
 * Yields schedules in which the deviation (non-default choice) at index `at` is removed or simpler.
 * Later deviations may then need new numbers: if a TCP write arrives whole instead of in two
 * pieces, message #5 becomes #4. To find out by how much the numbers shift, the world is run with
 * and without the change, both times without the later deviations. The shift at a choice point is
 * the difference in how many choices the two runs make there.
 */
async function* simplerSchedules(
  deviations: Deviations,
  at: number,
  choicesOf: (deviations: Deviations) => Promise<RunChoices>,
): AsyncGenerator<Deviations> {
  const earlier = deviations.slice(0, at);
  const deviation = deviations[at]!;
  const later = deviations.slice(at + 1);
  if (siteWords(deviation)[0] === "again") yield* mergeDelays(deviations, at);

  const before = later.length === 0 ? null : await choicesOf([...earlier, deviation]);
  for (const value of [null, ...simplerValues(deviation)]) {
    const start = value === null ? earlier : [...earlier, { ...deviation, value }];
    if (value !== null) yield [...start, ...later];
    if (before === null) continue;

    const after = await choicesOf(start);
    const shiftOf = ({ site }: Deviation): number => after.countAt(site) - before.countAt(site);
    const affected = later.filter((other) => shiftOf(other) !== 0);
    for (const unshifted of range(Math.min(affected.length, MAX_UNSHIFTED + 1))) {
      const moved = new Set(affected.slice(unshifted));
      const renumber = (other: Deviation): Deviation =>
        moved.has(other) ? { ...other, index: other.index + shiftOf(other) } : other;
      yield [...start, ...later.map(renumber)];
    }
  }
}

/**
 * Lists simpler values for a non-default choice: a shorter delay, a smaller lie, fewer merged TCP
 * writes, or fewer points at which a write is split. Half of those points are removed first, then a
 * quarter, and so on.
 */
const simplerValues = (deviation: Deviation): readonly string[] => {
  const { value } = deviation;
  if (isLieSite(deviation.site)) return simplerLies(value);
  if (value === "all") return ["previous"];
  if (!["merge", "split"].includes(siteWords(deviation)[0]))
    return JITTER.filter((delay) => Number(value) > delay).map(String);

  const cuts = value.split(",");
  const values = [] as string[];
  for (let size = cuts.length >> 1; size > 0; size >>= 1)
    for (let at = 0; at < cuts.length; at += size) values.push(cuts.toSpliced(at, size).join());
  return values;
};

/**
 * Tries to replace two delays of one event, such as 5 ms and then 10 ms more, with a single delay
 * of 15 ms. `deviations[at]` is the second delay. Any earlier delay on the same host could be the
 * first, so one schedule is returned for each.
 */
const mergeDelays = (deviations: Deviations, at: number): readonly Deviations[] => {
  const { site, index, value } = deviations[at]!;
  const [, host] = siteWords(deviations[at]!);
  const rest = deviations
    .toSpliced(at, 1)
    .map((other) =>
      other.site === site && other.index > index ? { ...other, index: other.index - 1 } : other,
    );

  return deviations.slice(0, at).flatMap((first, position) => {
    const [word, hosts] = siteWords(first);
    if (!["arrive", "pool", "step"].includes(word) || hosts.split(">").at(-1) !== host) return [];
    const sum = Number((Number(first.value) + Number(value)).toFixed(3));
    return [rest.with(position, { ...first, value: String(sum) })];
  });
};
