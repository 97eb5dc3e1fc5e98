/** A forked process that runs jobs, as its parent sees it. The pool and queue workers use it. */
import { type ChildProcess, fork } from "node:child_process";
import type { Writable } from "node:stream";
import { cacheFolder, moduleFile } from "../base/host/paths.ts";
import { environmentOfWorker, type Reads } from "../io/modules/reads.ts";
import type { Progress, UnboundedChannel } from "../results/report.ts";
import type { JobListener, PortableJob, Share } from "./job.ts";

export type ToWorker =
  /** Without a share, the worker only loads the job's module. */
  | { readonly kind: "job"; readonly job: PortableJob; readonly share?: Share }
  | { readonly kind: "interrupt" };

export type WorkerReply = {
  /** All that the user's code has read in the worker, if that is recorded. */
  readonly reads?: Reads;
} & (
  | { readonly kind: "ready" }
  /** The module gives another model or world than the job's, as after its file was saved. */
  | { readonly kind: "different" }
  | {
      readonly kind: "done";
      readonly value: unknown;
      readonly isLasting: boolean;
      /** Maps the display paths in the value to the source files that they stand for. */
      readonly files: readonly (readonly [path: string, file: string])[];
    }
  /** The job needs more than its share of the machine's memory. */
  | { readonly kind: "oversized" }
  /** The worker has exited before it replied; `signal` is null unless it was killed. */
  | { readonly kind: "ended"; readonly signal: NodeJS.Signals | null }
);

export type FromWorker =
  | { readonly kind: "progress"; readonly progress: Progress }
  | { readonly kind: "pile"; readonly pile: UnboundedChannel }
  | WorkerReply;

export class WorkerProcess {
  readonly #child: ChildProcess = fork(moduleFile("checks/jobs/worker"), {
    execArgv: process.execArgv.filter((word) => !word.startsWith("--inspect")),
    env: { NODE_COMPILE_CACHE: cacheFolder, ...environmentOfWorker() },
    // Structured cloning preserves sets, maps and Infinity, unlike JSON.
    serialization: "advanced",
    // The worker's stdout goes to stderr, to keep the report clean. The extra pipe closes when this
    // process exits, which lets the worker notice.
    stdio: ["ignore", 2, 2, "ipc", "pipe"],
  });
  #listener: JobListener = {};
  #take: (reply: WorkerReply) => void = () => {};
  /** Racing each reply against the exit would retain all replies until the worker exits. */
  #ended: WorkerReply | null = null;

  constructor() {
    const onExit = (signal: NodeJS.Signals | null): void =>
      this.#take((this.#ended ??= { kind: "ended", signal }));
    this.#child
      .on("exit", (_, signal) => onExit(signal))
      .on("error", () => onExit(null))
      .on("message", (message: FromWorker) => {
        if (message.kind === "progress") this.#listener.onProgress?.(message.progress);
        else if (message.kind === "pile") this.#listener.onPile?.(message.pile);
        else this.#take(message);
      });
  }

  /** Loads the module of a job, without running the job. */
  load(job: PortableJob): Promise<WorkerReply> {
    return this.#request({ kind: "job", job });
  }

  run(
    job: PortableJob,
    { processes, maxMemory, ...listener }: Share & JobListener,
  ): Promise<WorkerReply> {
    this.#listener = listener;
    return this.#request({ kind: "job", job, share: { processes, maxMemory } });
  }

  /** Makes the worker stop its job and reply with the partial value. */
  interrupt(): void {
    this.#send({ kind: "interrupt" });
    // A worker in a rule that never returns reads no message, but its thread reads the pipe.
    (this.#child.stdio[4] as Writable | null)?.on("error", () => {}).write("!");
  }

  end(): void {
    this.#child.kill("SIGKILL");
  }

  async #request(message: ToWorker): Promise<WorkerReply> {
    this.#send(message);
    return this.#ended ?? new Promise((resolve) => (this.#take = resolve));
  }

  /** Ignores errors such as sending to a worker that has just exited. */
  #send(message: ToWorker): void {
    if (this.#child.connected) this.#child.send(message, () => {});
  }
}

/** Suppresses what a module logs while a worker loads it, which the parent has already printed. */
export const quietly = async <T>(load: () => Promise<T>): Promise<T> => {
  const { error } = console;
  console.error = () => {};
  const loaded = await load();
  console.log = console.info = console.debug = console.error = error;
  return loaded;
};
