/**
 * Finds the steps of a counterexample on which its violation does not depend. Hosts also affect each
 * other through variables and servers, so the messages of a run only suggest such steps. Each is
 * tested by an experiment: the run is repeated with its host stopped just before it, and must end in
 * the same failure.
 */
import { firstLateFailureTime } from "../kernel/late-failures.ts";
import { outlineOf } from "../trace/outline.ts";
import { stepsOutsidePast } from "../trace/why.ts";
import { currentFailure } from "../world/failures.ts";
import { type RunResult, RunStopped, type Subject, untilStopped } from "./play.ts";
import { rerun } from "./replay.ts";

/**
 * The most work that the experiments may take. It is in steps, and not in seconds, so that every
 * machine gives the same trace.
 */
const MAX_WORK = 20_000;
/** The steps that one run counts for at least, without and with a real server. */
const LEAST_WORK = { plain: 100, withServer: 1_000 };

/**
 * Adds the results of the experiments to the recording of a violating run. A consensus test gets
 * none, since its runs are long and its timeline has no such mark.
 */
export const testUnrelatedSteps = async (searched: Subject, traced: RunResult): Promise<void> => {
  if (traced.run.uncaught?.isEndlessStep || traced.stage.consensus) return;

  const subject = { ...searched, goesPast: undefined };
  await removeSteps(subject, traced);
  // A world may keep what its last run has done, as in a file, so that run is the counterexample.
  if (traced.recording!.isUnrelated.size > 0) await untilStopped(rerun(subject, traced.schedule));
};

const removeSteps = async (subject: Subject, traced: RunResult): Promise<void> => {
  const recording = traced.recording!;
  const { entries } = recording.log;
  const candidates = stepsOutsidePast(recording, outlineOf(recording)).toReversed();
  const leastWork = traced.stage.servers.length > 0 ? LEAST_WORK.withServer : LEAST_WORK.plain;
  const steps = Math.min(2 * traced.run.steps + LEAST_WORK.plain, subject.settings.steps);
  let work = 0;

  for (const [host, own] of Map.groupBy(candidates, (entry) => entries[entry]!.host!))
    for (const [at, entry] of own.entries()) {
      work += Math.max(traced.run.steps, leastWork);
      if (work > MAX_WORK) return;

      const removed = { host, from: recording.stepOf(entry) };
      const result = await untilStopped(rerun({ ...subject, removed, steps }, traced.schedule));
      if (result instanceof RunStopped) return;

      const isUnrelated = failureText(result) === failureText(traced);
      // A step that matters follows all earlier steps of its host.
      for (const tested of isUnrelated ? [entry] : own.slice(at))
        recording.isUnrelated.set(tested, isUnrelated);
      if (!isUnrelated) break;
    }
};

/**
 * Returns a text that is equal for two runs that fail in the same way: with the same calls or line,
 * or at the same time.
 */
const failureText = ({ run, stage, property }: RunResult): string | null => {
  if (property === null) return null;

  const calls = stage.history.result?.conflict?.map(({ client, key, call, answer }) => {
    return { client, key, call, answer };
  });
  const line = property === stage.logs.property?.name ? stage.logs.result?.reason : undefined;
  const time = firstLateFailureTime(run, property) ?? run.now;
  return JSON.stringify([currentFailure(run, property).key, calls ?? line ?? time]);
};
