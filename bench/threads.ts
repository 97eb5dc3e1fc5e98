/** Measures searches on all cores: what threads gain, and how time and memory grow with size. */
import { availableParallelism } from "node:os";
import { grouped } from "../checks/base/text.ts";
import { runJsonScript } from "./command.ts";
import { medianOf } from "./median.ts";
import type { ThreadedRun } from "./threaded-run.ts";

export interface ThreadTiming {
  readonly name: string;
  readonly threads: number;
  /** Medians, on one thread and on all. */
  readonly one: ThreadedRun;
  readonly all: ThreadedRun;
  /** The main thread's busy time when it leaves every chunk to workers, over the time of one thread. */
  readonly serialShare: number;
}

export interface SizeTiming extends ThreadedRun {
  readonly managers: number;
}

const CORES = Math.max(2, availableParallelism());

const run = async (compiled: string, ...args: (string | number)[]): Promise<ThreadedRun> =>
  (await runJsonScript(`${compiled}/threaded-run.js`, args.map(String))) as ThreadedRun;

export const measureThreads = async (
  compiled: string,
  isSmoke: boolean,
): Promise<readonly ThreadTiming[]> => {
  const cases = isSmoke ? { "TwoPhase 5": 5 } : { "TwoPhase 9": 9, Raft: "three-terms" };
  // Enough workers to stay ahead, so that they also look up the visited set.
  const modes = [[1], [CORES], [Math.max(3, CORES), "--delegate"]];
  const timings = [];
  for (const [name, argument] of Object.entries(cases)) {
    const runs = modes.map((): ThreadedRun[] => []);
    for (let round = 0; round < (isSmoke ? 1 : 3); round++)
      for (const [at, mode] of modes.entries())
        runs[at]!.push(await run(compiled, argument, ...mode));
    const [one, all, delegated] = runs.map(median) as [ThreadedRun, ThreadedRun, ThreadedRun];
    timings.push({
      name,
      threads: CORES,
      one,
      all,
      serialShare: delegated.busy / one.busy,
    });
  }
  return timings;
};

const median = (runs: readonly ThreadedRun[]): ThreadedRun =>
  medianOf(runs, ({ seconds }) => seconds);

export const measureSizes = async (
  compiled: string,
  isSmoke: boolean,
): Promise<readonly SizeTiming[]> => {
  const timings = [];
  for (const managers of isSmoke ? [4] : [9, 10, 11])
    timings.push({ managers, ...(await run(compiled, managers, CORES)) });
  return timings;
};

export const threadsText = ({ name, threads, one, all, serialShare }: ThreadTiming): string =>
  `threads: ${name} takes ${one.seconds.toFixed(1)} s on one; ${threads} are ` +
  `${(one.seconds / all.seconds).toFixed(2)} times as fast, in ` +
  `${(all.memory / one.memory).toFixed(2)} times the memory; the serial share is ` +
  `${Math.round(100 * serialShare)} %`;

export const sizeText = ({ managers, states, generated, seconds, memory }: SizeTiming): string =>
  `sizes: TwoPhase ${managers} has ${grouped(states)} states and ${grouped(generated)} transitions; ` +
  `${seconds.toFixed(1)} s, ${Math.round((1e9 * seconds) / states)} ns and ` +
  `${(memory / states).toFixed(1)} bytes a state`;
