/** The search of a world as jobs. */
import { cancellationBy } from "../../base/pacer.ts";
import { type LoadedWorld, loadWorld } from "../../io/loaders/load-world.ts";
import { stampSources } from "../../io/modules/module-imports.ts";
import type { WorldOptions, WorldReport } from "../../results/world-report.ts";
import { type AfterRun, Searcher } from "../../sim/search/searcher.ts";
import { type JobRunner, simulateWith } from "../../sim/search/simulate.ts";
import { emptyTally, type Tally } from "../../sim/search/tally.ts";
import { inSession } from "../../sim/session.ts";
import { executorFor, type ExecutorOptions } from "../executors.ts";
import { type JobKind, type JobOf, nameOfModule } from "../job.ts";
import { afterOneSecond } from "../pool.ts";
import { quietly } from "../worker-process.ts";

export const worlds: JobKind<JobOf<"world">, readonly Tally[]> = {
  isRepeatable: true,
  load: async ({ model, exported, settings, digest, stamps }) => {
    const { world } = await quietly(() => loadWorld(model, exported));
    const searcher = await new Promise<Searcher>((resolve, reject) => {
      const untilExit = async (): Promise<never> => {
        resolve(await Searcher.start(world, settings));
        return new Promise(() => {});
      };
      inSession(untilExit, settings.stepTimeout).catch(reject);
    });
    if (fingerprintOf(searcher) !== digest || (stamps && stamps !== stampsOf(model))) return null;
    // The parent kills a worker whose job it no longer needs.
    return ({ jobs }) => runParts(searcher, jobs, () => null);
  },
  statusOf: (tallies) => {
    const { found } = tallies.at(-1)!;
    if (found === null) return "complete";
    return found.kind === "stop" && ["time", "interrupt"].includes(found.stopped)
      ? "partial"
      : "final";
  },
  // A problem or a stop may come from a time limit.
  isLasting: (tallies) =>
    tallies.every(({ found }) => found === null || found.kind === "violation"),
};

const runParts = async (searcher: Searcher, parts: JobOf<"world">["jobs"], afterRun: AfterRun) => {
  const tallies: Tally[] = [];
  for (const part of parts) {
    tallies.push(await searcher.run(part, afterRun));
    if (tallies.at(-1)!.found !== null) break;
  }
  return tallies;
};

/**
 * Identifies the world that a process searches, by its fault-free run. A worker's differs if the
 * world depends on its process.
 */
const fingerprintOf = ({ calm, singles, subject, tally }: Searcher): string =>
  JSON.stringify([calm.run.digest, singles, subject.menus, tally.found === null]);

/** Differs between two processes of one machine if a source file was saved meanwhile. */
const stampsOf = (module: string): string => JSON.stringify([...stampSources(module)]);

/**
 * A part of the search may take less time than its way through a queue. So up to `size` of them are
 * one job there, as long as that leaves `count` jobs for the workers to share.
 */
const GROUP = { size: 40, count: 200 };

export const simulateWorldOn = (
  where: ExecutorOptions,
  { world, module, exported }: LoadedWorld,
  options: WorldOptions & { readonly signal: AbortSignal },
): Promise<WorldReport> => {
  const [stopped, isForkDue] = [cancellationBy(options), afterOneSecond()];
  const [model, local] = [nameOfModule(module), !where.queue && { stamps: stampsOf(module) }];
  const runner: JobRunner = async function* (parts, searcher, afterRun) {
    const [digest, { settings }] = [fingerprintOf(searcher), searcher.subject];
    const most = local ? 1 : GROUP.size;
    const size = Math.max(1, Math.min(most, Math.floor(parts.length / GROUP.count)));
    const groupAt = (index: number) => parts.slice(index * size, (index + 1) * size);
    const common = { model, digest, exported, settings, ...local };
    const groups = executorFor(where)<readonly Tally[]>({
      kind: worlds,
      subject: model,
      count: Math.ceil(parts.length / size),
      jobAt: (index) => ({ kind: "world", ...common, jobs: groupAt(index) }),
      runHere: (index, { signal }) =>
        runParts(searcher, groupAt(index), () => (signal.aborted ? "interrupt" : afterRun())),
      unfinished: async (_, why) => [{ ...emptyTally(), found: { kind: "stop", stopped: why } }],
      nameOf: (index) => `${world.name}, job ${index + 1}`,
      signal: options.signal,
      stopped,
      isForkDue,
    });
    for await (const tallies of groups) yield* tallies;
  };
  return simulateWith(runner, world, options);
};
