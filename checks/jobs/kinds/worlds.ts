/**
 * Runs the simulator's search for bugs in a world (real code on simulated hosts) as jobs. The
 * simulator splits its search into parts, and each job runs one part or several consecutive parts.
 */
import { cancellationBy } from "../../base/pacer.ts";
import { type LoadedWorld, loadWorld } from "../../io/loaders/load-world.ts";
import { stampSources } from "../../io/modules/watch-files.ts";
import type { WorldOptions, WorldReport } from "../../results/world-report.ts";
import { migratorRecordingsOf } from "../../sim/app/migrations.ts";
import { builtPrograms } from "../../sim/consensus/program/executable.ts";
import { SteppedProgram } from "../../sim/consensus/program/stepped-program.ts";
import { emptyCounts, type RunCounts } from "../../sim/search/counts.ts";
import { type AfterRun, WorldSearcher } from "../../sim/search/searcher.ts";
import { type JobRunner, simulate } from "../../sim/search/simulate.ts";
import { inSession } from "../../sim/session.ts";
import { executorFor, type ExecutorOptions } from "../executors.ts";
import { type JobKind, type JobOf, nameOfModule } from "../job.ts";
import { afterOneSecond } from "../pool.ts";
import { loadQuietly } from "../worker-process.ts";

export const worlds: JobKind<JobOf<"world">, readonly RunCounts[]> = {
  isRepeatable: true,
  load: async ({ model, exported, settings, digest, stamps, migrators, program }) => {
    if (program !== undefined) builtPrograms.set(settings, program);
    Object.assign(migratorRecordingsOf(settings), migrators);
    const { world } = await loadQuietly(() => loadWorld(model, exported));
    // `inSession` keeps the simulator installed only while its callback runs. All later jobs of
    // this worker need the simulator, so the callback never returns.
    const searcher = await new Promise<WorldSearcher>((resolve, reject) => {
      const untilExit = async (): Promise<never> => {
        resolve((await WorldSearcher.start(world, settings)).searcher);
        return new Promise(() => {});
      };
      inSession(untilExit, settings.stepTimeout).catch(reject);
    });
    if (fingerprintOf(searcher) !== digest || (stamps && stamps !== stampsOf(model))) return null;
    // The job needs no stop condition, because the parent kills a worker that it does not need.
    return ({ jobs }) => runParts(searcher, jobs, () => null);
  },
  statusOf: (counts) => {
    const { found } = counts.at(-1)!;
    if (found === null) return "complete";
    return found.kind === "stop" && ["time", "interrupt"].includes(found.stopped)
      ? "partial"
      : "final";
  },
  // Only two outcomes of a job may be reused later: "nothing found" and "violation found". Any
  // other outcome may be due to a time limit. The sources of a stepped program are unknown, so
  // a later command could not tell whether they have changed.
  isLasting: (counts) =>
    !SteppedProgram.wasUsed &&
    counts.every(({ found }) => found === null || found.kind === "violation"),
};

const runParts = async (
  searcher: WorldSearcher,
  parts: JobOf<"world">["jobs"],
  afterRun: AfterRun,
) => {
  const counts: RunCounts[] = [];
  for (const part of parts) {
    counts.push(await searcher.run(part, afterRun));
    if (counts.at(-1)!.found !== null) break;
  }
  return counts;
};

/**
 * Identifies a simulated world by its fault-free run. A worker computes a different fingerprint
 * than its parent if the simulated code depends on the process that runs it.
 */
const fingerprintOf = ({ digest, singles, subject, totals }: WorldSearcher): string =>
  JSON.stringify([digest, singles.length, subject.menus, totals.found === null]);

/** Returns the file-system timestamps of a module's sources, which change when a file is saved. */
const stampsOf = (module: string): string => JSON.stringify([...stampSources(module)]);

/**
 * The simulator splits its search into parts, which may take less time to run than to send through
 * the job queue. So up to `size` parts are sent as one job, as long as that leaves at least `count`
 * jobs for the workers to share.
 */
const GROUP = { size: 40, count: 200 };

export const simulateWorldOn = (
  executorOptions: ExecutorOptions,
  { world, module, exported }: LoadedWorld,
  options: WorldOptions & { readonly signal: AbortSignal },
): Promise<WorldReport> => {
  const stopped = cancellationBy(options);
  const isForkDue = afterOneSecond();
  const model = nameOfModule(module);
  const local = !executorOptions.queue && { stamps: stampsOf(module) };

  const runner: JobRunner = async function* (parts, searcher, afterRun) {
    const digest = fingerprintOf(searcher);
    const { settings } = searcher.subject;
    const maxSize = local ? 1 : GROUP.size;
    const size = Math.max(1, Math.min(maxSize, Math.floor(parts.length / GROUP.count)));
    const groupAt = (index: number) => parts.slice(index * size, (index + 1) * size);

    const migrators = migratorRecordingsOf(settings);
    const migrated = Object.keys(migrators).length > 0 && { migrators };
    const built = local && { program: builtPrograms.get(settings) };
    const common = { model, digest, exported, settings, ...migrated, ...local, ...built };
    const groups = executorFor(executorOptions)<readonly RunCounts[]>({
      kind: worlds,
      subject: model,
      count: Math.ceil(parts.length / size),
      jobAt: (index) => ({ kind: "world", ...common, jobs: groupAt(index) }),
      runHere: (index, { signal }) =>
        runParts(searcher, groupAt(index), () => (signal.aborted ? "interrupt" : afterRun())),
      unfinished: async (_, why) => [{ ...emptyCounts(), found: { kind: "stop", stopped: why } }],
      nameOf: (index) => `${world.name}, job ${index + 1}`,
      signal: options.signal,
      stopped,
      isForkDue,
    });
    for await (const counts of groups) yield* counts;
  };
  return simulate(world, options, runner);
};
