/** Entry point of a worker process, which runs the jobs that its parent sends. */
import { shownFiles } from "../base/host/paths.ts";
import { startThread } from "../base/host/helper-thread.ts";
import { watchParent } from "../base/host/watchdog/programs.ts";
import { watchdogMemory } from "../base/host/watchdog/stuck-calls.ts";
import { readsSoFar, RECORDING } from "../io/modules/reads.ts";
import { recordReads } from "../io/modules/recorder.ts";
import type { JobKind, JobOf, PortableJob } from "./job.ts";
import type { FromWorker, WorkerReply, ToWorker } from "./worker-process.ts";

/** Loaded on demand, since a world needs no engine, and a check no simulator. */
const KINDS = {
  check: async () => (await import("./kinds/checks.ts")).checks,
  search: async () => (await import("./kinds/simulations.ts")).guidedSearches,
  simulate: async () => (await import("./kinds/simulations.ts")).unguidedSimulations,
  world: async () => (await import("./kinds/worlds.ts")).worlds,
} satisfies {
  [Kind in PortableJob["kind"]]: () => Promise<{ load: (job: JobOf<Kind>) => unknown }>;
};

type AnyKind = JobKind<PortableJob, unknown>;

const loaded = new Map<string, ReturnType<AnyKind["load"]>>();
const interrupt = new AbortController();
const send = (message: FromWorker): void => void process.send?.(message);

const replyTo = async (request: Exclude<ToWorker, { kind: "interrupt" }>): Promise<WorkerReply> => {
  const { job } = request;
  const kind = (await KINDS[job.kind]()) as unknown as AnyKind;
  const key = `${job.kind} ${job.model} ${job.digest}`;
  if (!loaded.has(key)) loaded.set(key, kind.load(job));
  const run = await loaded.get(key)!;
  if (run === null) return { kind: "different" };
  if (request.kind === "load") return { kind: "ready" };
  const value = await run(job, {
    ...request.share,
    signal: interrupt.signal,
    onProgress: (progress) => send({ kind: "progress", progress }),
    onPile: (pile) => send({ kind: "pile", pile }),
  });
  if (value === null) return { kind: "oversized" };
  return { kind: "done", value, isLasting: kind.isLasting(value), files: [...shownFiles] };
};

startThread(watchParent, watchdogMemory);
/** Silent, since the parent reruns the failed job and reports the error itself. */
const exit = (): never => process.exit(1);
process.on("uncaughtException", exit);
// The terminal sends Ctrl-C to all processes, and the parent forwards it over IPC.
process.on("SIGINT", () => {});
if (RECORDING in process.env) recordReads();

process.on("message", (message: ToWorker) => {
  if (message.kind === "interrupt") return interrupt.abort();
  replyTo(message)
    .then((reply) => send({ ...reply, reads: readsSoFar() }))
    .catch(exit);
});
