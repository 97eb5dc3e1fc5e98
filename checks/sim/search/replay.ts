/** Runs a known schedule again: to check determinism, and to trace it. */
import { deviationToken, following, type RunSchedule } from "../kernel/choices.ts";
import type { Entry } from "../kernel/log.ts";
import { type Finding, findingOf, problemIn, scheduleIn } from "./counts.ts";
import { play, type RunResult, type RunMode, type Subject } from "./play.ts";

export const rerun = (
  subject: Subject,
  schedule: RunSchedule,
  mode: RunMode = "plain",
): Promise<RunResult> => play(subject, schedule, () => following(schedule.deviations), mode);

export const isSameRun = (one: RunResult, other: RunResult): boolean =>
  one.run.digest === other.run.digest && one.property === other.property;

/** Whether a schedule gives the same run once more. */
export const recurs = async (subject: Subject, schedule: RunSchedule, run: RunResult) =>
  isSameRun(run, await rerun(subject, schedule));

/** The problem of a schedule whose runs differ. Shows the first difference, if it recurs. */
export const nondeterminismIn = async (
  subject: Subject,
  schedule: RunSchedule,
  earlier?: RunResult,
): Promise<Finding> => {
  const first = earlier?.run.log ? earlier : await rerun(subject, schedule, "traced");
  const second = await rerun(subject, schedule, "traced");
  const escape = [first, second].map(findingOf).find((found) => found?.kind === "problem");
  if (escape) return escape;
  const [ones, others] = [first.run.log!.entries, second.run.log!.entries];
  const longer = ones.length < others.length ? others : ones;
  const at = longer.findIndex((_, index) => entryText(ones[index]) !== entryText(others[index]));
  const difference =
    at < 0 ? "" : `: step ${at + 1} is ${entryText(ones[at])}, then ${entryText(others[at])}`;
  const causes = "state outside the world's function, or a real clock or random numbers";
  const message = `two runs of one schedule differ${difference}; look for ${causes}`;
  const { host = null, origin = null } = longer[at] ?? {};
  return problemIn(schedule, { message, host, stack: origin?.stack ?? null });
};

/**
 * Repeats the first run of a search. State outside the world's function often changes only once,
 * as an invoice that is then paid, so that all later runs agree with each other.
 */
export const leakAfter = async (subject: Subject, first: RunResult): Promise<Finding | null> => {
  const schedule = scheduleIn(first);
  return (await recurs(subject, schedule, first))
    ? null
    : nondeterminismIn(subject, schedule, first);
};

const entryText = (entry: Entry | undefined): string => {
  if (entry === undefined) return "the end";
  const { time, host, label, notes } = entry;
  const text = `${host ?? "the network"} at ${Math.floor(time)} ms: ${[label, ...notes].join(", ")}`;
  return JSON.stringify(text.slice(0, 200));
};

const IN_VERSION_1 =
  /^(?:start|timer|net|ipc|disk|before|after|io|close|unsynced|write|fsync) |=[a-z]+$/;

/** Whether tokens without a version have had all these kinds of deviation. */
export const fitsVersion1 = ({ deviations }: RunSchedule): boolean =>
  deviations.every((deviation) => IN_VERSION_1.test(deviationToken(deviation)));

/** Whether a run is the same in version 1: no phase has changed its order. */
export const isSameWithoutPhases = async (
  subject: Subject,
  schedule: RunSchedule,
  result: RunResult,
): Promise<boolean> => {
  const other = await rerun(subject, { ...schedule, version: 1 });
  return isSameRun(result, other) && result.run.sequence === other.run.sequence;
};
