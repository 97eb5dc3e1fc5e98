/** Entry point of a worker process, which runs the jobs that its parent sends. */
import { shownFiles } from "../base/host/paths.ts";
import { startThread } from "../base/host/helper-thread.ts";
import { watchParent } from "../base/host/watchdog/programs.ts";
import { watchdogMemory } from "../base/host/watchdog/stuck-calls.ts";
import { readsSoFar, RECORDING } from "../io/modules/reads.ts";
import { recordReads } from "../io/modules/recorder.ts";
import type { JobKind, JobOf, PortableJob, RunJob, MachineShare } from "./job.ts";
import type { FromWorker, WorkerReply, ToWorker } from "./worker-process.ts";

/** Runs a job within the limits in `share`. Without `share`, only loads the job's module. */
type Handler<Job> = (job: Job, share?: MachineShare) => Promise<WorkerReply>;

const interrupt = new AbortController();
const send = (message: FromWorker): void => void process.send?.(message);

const handlerOf = <Job extends PortableJob, Value>(
  importKind: () => Promise<JobKind<Job, Value>>,
): Handler<Job> => {
  const loaded = new Map<string, Promise<RunJob<Job, Value> | null>>();
  return async (job, share) => {
    const kind = await importKind();
    const run = await loaded.getOrInsertComputed(`${job.model} ${job.digest}`, () =>
      kind.load(job),
    );
    if (run === null) return { kind: "different" };
    if (share === undefined) return { kind: "ready" };

    const value = await run(job, {
      ...share,
      signal: interrupt.signal,
      onProgress: (progress) => send({ kind: "progress", progress }),
      onPile: (pile) => send({ kind: "pile", pile }),
    });
    if (value === null) return { kind: "oversized" };
    return { kind: "done", value, isLasting: kind.isLasting(value), files: [...shownFiles] };
  };
};

/**
 * The handler for each kind of job. Each imports its code on first use, so that a worker does not
 * load both the model checker and the simulator.
 */
const HANDLERS: { readonly [Kind in PortableJob["kind"]]: Handler<JobOf<Kind>> } = {
  check: handlerOf(async () => (await import("./kinds/checks.ts")).checks),
  search: handlerOf(async () => (await import("./kinds/simulations.ts")).guidedSearches),
  world: handlerOf(async () => (await import("./kinds/worlds.ts")).worlds),
};

const replyTo = <Kind extends PortableJob["kind"]>(
  kind: Kind,
  job: JobOf<Kind>,
  share?: MachineShare,
) => HANDLERS[kind](job, share);

startThread(watchParent, watchdogMemory);
/** Exits without printing the error: the parent reruns the failed job, and reports it itself. */
const exit = (): never => process.exit(1);
process.on("uncaughtException", exit);
// Ignore the Ctrl-C that the terminal sends to all processes: the parent forwards it as a message.
process.on("SIGINT", () => {});
if (RECORDING in process.env) recordReads();

process.on("message", (message: ToWorker) => {
  if (message.kind === "interrupt") return interrupt.abort();
  replyTo(message.job.kind, message.job, message.share)
    .then((reply) => send({ ...reply, reads: readsSoFar() }))
    .catch(exit);
});
