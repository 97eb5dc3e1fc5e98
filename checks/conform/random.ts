/**
 * Randomised conformance testing, for configurations too large to test exhaustively. The seed
 * determines the runs. A failing run is shrunk until no step can be removed.
 */
import * as fc from "fast-check";
import { raiseSpending, type Spending, unspentBudgetsOf } from "../analyses/simulate/spending.ts";
import { ddminAsync } from "../base/ddmin.ts";
import type { Deadline } from "../base/deadline.ts";
import { host } from "../base/host/host.ts";
import { Pacer, type PacerOptions } from "../base/pacer.ts";
import type { Instance } from "../model/instance.ts";
import type { ConformResult, Difference, RandomRuns } from "../results/conform-report.ts";
import { differenceKindOf, reportDifference, untakenOutcomes } from "./difference.ts";
import { hasDiverged, type Implementation, isFound } from "./implementation.ts";
import type { Lockstep } from "./lockstep.ts";
import { randomActions } from "./random-actions.ts";
import { randomRounds } from "./random-rounds.ts";
import type { RandomRunResult, RandomRun } from "./random-run.ts";
import { noEvents } from "./test-cases.ts";
import { unexercisedByTest } from "./unexercised.ts";

interface RandomOptions extends Omit<RandomRuns, "done">, Pick<PacerOptions, "signal"> {
  readonly deadline: Deadline;
  readonly onRuns?: (done: number, seconds: number) => void;
}

export const compareRandomRuns = (
  instance: Instance,
  implementation: Implementation,
  options: RandomOptions,
) =>
  instance.inRounds
    ? runAll(randomRounds(instance, implementation), instance, implementation, options)
    : runAll(randomActions(instance, implementation), instance, implementation, options);

const runAll = async <T>(
  { arbitraryOf: valueOf, play }: RandomRun<T>,
  instance: Instance,
  implementation: Implementation,
  { runs, seed, steps, deadline, signal, onRuns }: RandomOptions,
): Promise<Partial<ConformResult>> => {
  const nodes = new Set<string>();
  const untaken = new Set<string>();
  const spending: Spending = new Map();
  let done = 0;
  let pairs = 0;
  const pacer = new Pacer(host, {
    timeout: deadline.remainingSeconds,
    signal,
    onPause: (seconds) => onRuns?.(done, seconds),
  });
  /** The smallest failing run so far. */
  let failing: RandomRunResult<T> | undefined;
  const differs = ({ run }: RandomRunResult<T>): boolean => hasDiverged(run);
  const playToEnd = (value: T) => implementation.resolve(() => play(value), differs);

  /** Runs fast-check on generated values or, given `examples`, shrinks those examples. */
  const check = async (parameters: fc.Parameters<[T]>, onPlayed?: (run: Lockstep) => void) => {
    // Errors of the model or the simulator are rethrown afterwards, since fast-check would treat
    // them as failing tests.
    let thrown: Error | undefined;
    // A third of the candidates of shrinking repeat one that has passed, so their hashes are kept.
    // A hash collision can only leave the failing run longer, since the failure is already known.
    const passed = new Set<number>();
    const property = fc.property(valueOf(steps), async (value) => {
      // When time is up, skip the run, and return whatever ends fast-check soonest. False
      // ("failed") stops it from generating runs. Once it is shrinking a failure, true ("passed")
      // makes it reject all remaining candidates.
      if (await pacer.yieldAndCheckStop()) return failing !== undefined;

      const hash = failing === undefined ? null : fc.hash(JSON.stringify(value));
      if (hash !== null && passed.has(hash)) return true;

      try {
        const result = await playToEnd(value);
        onPlayed?.(result.run);
        if (differs(result)) failing = result;
        else if (hash !== null) passed.add(hash);
        return !differs(result);
      } catch (error) {
        thrown ??= Error.isError(error) ? error : new Error(String(error));
        return false;
      }
    });
    // Without its default plugins, fast-check does not throw if the property fails.
    await fc.assert(property, {
      ...parameters,
      seed,
      noDefaultPlugins: true,
      plugins: [fc.unbiased()],
    });
    if (thrown !== undefined) throw thrown;
  };

  await check({ numRuns: runs, endOnFailure: true }, (run) => {
    done++;
    pairs += run.pairs;
    for (const name of untakenOutcomes(run.comparer)) untaken.add(name);
    for (const interruption of run.interrupted) implementation.counts.add(interruption);
    for (const node of run.nodes) nodes.add(node);
    for (const [pool, amount] of run.spent.entries()) raiseSpending(spending, pool, amount);
  });

  // Skip fast-check's shrinking for code in the simulator, where its thousands of runs are too
  // slow. Every failing run is still shrunk by delta debugging afterwards.
  if (failing !== undefined && !implementation.isSimulated)
    await check({ numRuns: 1, examples: [[failing.effective]] });

  const { stopped } = pacer;
  const counts = {
    states: null,
    pairs,
    nodes: [...nodes],
    random: { seed, runs, done, steps },
    ...(untaken.size > 0 && { untaken: [...untaken].toSorted() }),
  };
  if (failing === undefined) {
    if (stopped !== null) return { ...counts, stopped, verdict: "budget-exceeded" };

    const unspent = unspentBudgetsOf(instance, spending);
    const gaps = unexercisedByTest(instance, implementation.adapter, nodes, unspent);
    return { ...counts, ...gaps, stopped, verdict: "no-difference-found" };
  }

  const smallest = await shrink(implementation, (await playToEnd(failing.effective)).run, pacer);
  const difference = differenceIn(smallest ?? failing.run, smallest !== null);
  return { ...counts, stopped, verdict: "differs", difference };
};

/**
 * Shrinks a run in which the implementation differs from its model, by delta debugging, until the
 * run is minimal or time is up. The shrunk run shows the same kind of difference. Returns null if
 * the difference does not recur on replay.
 */
const shrink = async (
  implementation: Implementation,
  run: Lockstep,
  pacer: Pacer,
): Promise<Lockstep | null> => {
  if (run.divergence === null) return null;
  const kind = differenceKindOf(run.comparer, run.divergence);
  const replayIfFailing = (steps: readonly unknown[]): Lockstep | null => {
    const replayed = run.replay(steps);
    return replayed.divergence && differenceKindOf(run.comparer, replayed.divergence) === kind
      ? replayed
      : null;
  };
  const confirm = (steps: readonly unknown[]) =>
    implementation.resolve(() => replayIfFailing(steps), isFound);

  for (const attempt of run.shrinkCandidates()) {
    const first = await confirm(attempt);
    if (first === null) continue;
    const minimal = await ddminAsync(first.taken, async (steps) =>
      (await pacer.yieldAndCheckStop())
        ? null
        : implementation.resolve(() => replayIfFailing(steps)?.taken ?? null),
    );
    return (await confirm(minimal)) ?? first;
  }
  return null;
};

const differenceIn = (run: Lockstep, isShrunk: boolean): Difference => {
  const divergence = run.divergence!;
  // The test also gives the implementation events that the model would ignore, and the report lists
  // them from `past`. Omit that list for an unshrunk run of an asynchronous model, where it would
  // be too long.
  const past = isShrunk || run.comparer.memos.instance.inRounds ? divergence.past : noEvents;
  return reportDifference(run.comparer, { ...divergence, past }, run.trace(divergence.at));
};
