/** Runners that hand the jobs of the local pools to a queue instead. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { modelDigest } from "../../analyses/check/identity.ts";
import { noCounts } from "../../analyses/simulate/guided/counts.ts";
import type { SearchRunner } from "../../analyses/simulate/guided/guided.ts";
import type { Searched } from "../../analyses/simulate/guided/searcher.ts";
import { BUDGET, simulate, simulateWith } from "../../analyses/simulate/simulate.ts";
import {
  interruptedOutcome,
  runSuiteCheck,
  type CheckOutcome,
  type CheckRunner,
} from "../../analyses/suite/runner.ts";
import { host } from "../../base/host/host.ts";
import { packageRoot, shownFiles } from "../../base/host/paths.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import type { LoadedWorld } from "../../io/loaders/load-world.ts";
import { adoptReads, describeRead, firstChanged } from "../../io/modules/reads.ts";
import type { SimulateOptions, SimulateReport } from "../../results/simulate-report.ts";
import type { JobRunner } from "../../sim/search/simulate.ts";
import { emptyTally, type Tally } from "../../sim/search/tally.ts";
import { nameOfCheck } from "../pool.ts";
import { fingerprintOf } from "../world-fingerprint.ts";
import { nameOfModule } from "./checkout.ts";
import { warn, type QueueAddress } from "./connection.ts";
import { resultsOf, type Batch } from "./coordinator.ts";
import type { Job } from "./format.ts";

interface Fallbacks<Value> {
  /** Runs a job in this process. */
  readonly runHere: (index: number) => Promise<Value>;
  /** The value of a job without a result. It must not count as a pass. */
  readonly unfinished: (index: number, stopped: "time" | "interrupt") => Promise<Value>;
  readonly nameOf: (index: number, unfinished: Value) => string;
}

async function* valuesOf<Value>(
  address: QueueAddress,
  batch: Batch,
  { runHere, unfinished, nameOf }: Fallbacks<Value>,
): AsyncGenerator<Value, void> {
  if (batch.count === 0) return;
  let index = 0;
  const warned = new Set<string>();
  for await (const result of resultsOf(address, batch)) {
    // A rule may have read something that loading the module does not.
    const changed = result?.kind === "done" ? firstChanged(result.reads) : undefined;
    if (changed !== undefined) {
      if (!warned.has(changed))
        warn(
          `${describeRead(changed)} differs here from what a job has read; repeating such jobs here`,
        );
      warned.add(changed);
      yield await runHere(index);
    } else if (result?.kind === "done") {
      adoptReads(result.reads);
      for (const path of result.paths) locate(path);
      yield result.value as Value;
    } else if (result?.kind === "failed") yield await runHere(index);
    else {
      const value = await unfinished(index, batch.stopped() ?? "interrupt");
      if (result !== null) warn(`${nameOf(index, value)}: no result: ${result.why}`);
      yield value;
    }
    index++;
  }
}

/** Finds this machine's copy of a source file that a worker has named, for excerpts in reports. */
const locate = (path: string): void => {
  if (shownFiles.has(path) || path.split(/[\\/]/).includes("..")) return;
  const folders = [process.cwd(), packageRoot, join(process.cwd(), "node_modules")];
  const file = folders.map((folder) => join(folder, path)).find((one) => existsSync(one));
  if (file !== undefined) shownFiles.set(path, file);
};

const identityOf = ({ model, module }: Loaded): Pick<Job, "model" | "digest"> => ({
  model: module === null ? model.name : nameOfModule(module),
  digest: modelDigest(model),
});

type Limits = Pick<SimulateOptions, "signal" | "timeout" | "maxMemory">;

const stoppedBy = (signal: AbortSignal | undefined, timeout = Infinity): Batch["stopped"] => {
  const deadline = host.now() + timeout;
  return () => {
    if (signal?.aborted === true) return "interrupt";
    return host.now() > deadline ? "time" : null;
  };
};

export const checkRunnerOn = (address: QueueAddress, subjects: readonly Loaded[]): CheckRunner =>
  async function* (checks, signal) {
    const assumed = new Set<string>();
    const identities = new Map(subjects.map((loaded) => [loaded.model, identityOf(loaded)]));
    const jobs = checks.map(({ model, options }): Job => {
      const { onProgress: _, onPile: __, ...data } = options;
      return { kind: "check", ...identities.get(model)!, options: data };
    });
    const batch: Batch = {
      subject: subjects.length === 1 ? identities.get(subjects[0]!.model)!.model : null,
      count: jobs.length,
      jobAt: (index) => jobs[index]!,
      key: jobs,
      stopped: stoppedBy(signal),
      onPile: (index, pile) => checks[index]?.options.onPile?.(pile),
      onAssumption: (text) => assumed.add(text),
    };
    const outcomes = valuesOf<CheckOutcome>(address, batch, {
      runHere: (index) => runSuiteCheck(checks[index]!, signal),
      unfinished: (index) => interruptedOutcome(checks[index]!),
      nameOf: (index, outcome) => nameOfCheck(checks[index]!, outcome),
    });
    for await (const outcome of outcomes) {
      const assumptions = [...(outcome.report.assumptions ?? []), ...assumed];
      yield assumed.size === 0
        ? outcome
        : { ...outcome, report: { ...outcome.report, assumptions } };
    }
  };

/** A batch whose first job determines the others. */
const seriesOf = (count: number, jobAt: Batch["jobAt"], stopped: Batch["stopped"]): Batch => {
  const first = jobAt(0);
  const onAssumption = (text: string): void => warn(`assuming that ${text}`);
  return {
    subject: first.model,
    count,
    jobAt,
    key: first,
    stopped,
    ...(first.kind !== "world" && { onAssumption }),
  };
};

const searchRunnerOn = (
  address: QueueAddress,
  loaded: Loaded,
  { signal, timeout, maxMemory }: Limits,
): SearchRunner => {
  const [identity, stopped] = [identityOf(loaded), stoppedBy(signal, timeout)];
  return async function* ({ count, options, run }) {
    const common = { kind: "search", ...identity, options, maxMemory: maxMemory ?? null } as const;
    const batch = seriesOf(count, (index) => ({ ...common, index }), stopped);
    const searches = valuesOf<Searched>(address, batch, {
      runHere: run,
      unfinished: async (_, why) => ({ counts: noCounts(), found: null, stopped: why }),
      nameOf: (index) => `${loaded.model.name}, search ${index + 1}`,
    });
    for await (const searched of searches) {
      yield searched;
      if (searched.stopped !== null && stopped() === null) return;
    }
  };
};

export const simulateOn = (
  address: QueueAddress,
  loaded: Loaded,
  options: SimulateOptions,
  signal: AbortSignal,
): Promise<SimulateReport> => {
  if (options.guided !== true) return unguidedOn(address, loaded, options, signal);
  const interruptible = { ...options, signal };
  return simulateWith(searchRunnerOn(address, loaded, interruptible), loaded.model, interruptible);
};

/** Each unguided schedule avoids the states of all earlier ones, so together they are one job. */
const unguidedOn = async (
  address: QueueAddress,
  loaded: Loaded,
  options: SimulateOptions,
  signal: AbortSignal,
): Promise<SimulateReport> => {
  const { model } = loaded;
  // This validates the options.
  const blank = await simulate(model, { ...options, runs: 0 });
  const random = { ...blank.random, runs: options.runs ?? BUDGET.runs };
  if (blank.problem !== null) return { ...blank, random };
  warn("unguided schedules depend on each other, so one worker runs them all; --guided uses many");
  const job: Job = { kind: "simulate", ...identityOf(loaded), options };
  const batch = seriesOf(1, () => job, stoppedBy(signal, (options.timeout ?? Infinity) + GRACE));
  const reports = valuesOf<SimulateReport>(address, batch, {
    runHere: () => simulate(model, { ...options, signal }),
    unfinished: async (_, stopped) => ({ ...blank, random, verdict: "budget-exceeded", stopped }),
    nameOf: () => model.name,
  });
  for await (const report of reports) return report;
  throw new Error("a batch of one job has yielded nothing");
};

/** The seconds that a worker has to start a job with a timeout, and to report it. */
const GRACE = 10;

/**
 * A world's job may take less time than its way through the queue. So up to `size` of them travel
 * together, as long as that leaves `count` groups for the workers to share.
 */
const GROUP = { size: 40, count: 200 };

export const worldRunnerOn = (
  address: QueueAddress,
  { world, module, exported }: LoadedWorld,
  { signal, timeout }: Limits,
): JobRunner => {
  const [model, stopped] = [nameOfModule(module), stoppedBy(signal, timeout)];
  return async function* (jobs, searcher, afterRun) {
    const [digest, { settings }] = [fingerprintOf(searcher), searcher.subject];
    const size = Math.max(1, Math.min(GROUP.size, Math.floor(jobs.length / GROUP.count)));
    const groupAt = (index: number) => jobs.slice(index * size, (index + 1) * size);
    const common = { kind: "world", model, digest, exported, settings } as const;
    const jobAt = (index: number): Job => ({ ...common, jobs: groupAt(index) });
    async function* runHere(index: number): AsyncGenerator<Tally> {
      for (const job of groupAt(index)) yield searcher.run(job, afterRun);
    }
    const batch = seriesOf(Math.ceil(jobs.length / size), jobAt, stopped);
    const groups = valuesOf<Iterable<Tally> | AsyncIterable<Tally>>(address, batch, {
      runHere: async (index) => runHere(index),
      unfinished: async (_, why) => [{ ...emptyTally(), found: { kind: "stop", stopped: why } }],
      nameOf: (index) => `${world.name}, job ${index + 1}`,
    });
    for await (const tallies of groups) yield* tallies;
  };
};
