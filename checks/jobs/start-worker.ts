/** Forks a worker process that runs checks or searches, and communicates with it over IPC. */
import { fork } from "node:child_process";
import { once } from "node:events";
import { realpathSync } from "node:fs";
import type { Writable } from "node:stream";
import { usableCores } from "../base/host/cores.ts";
import { cacheFolder, moduleFile } from "../base/host/paths.ts";
import { environmentOfWorker } from "../io/modules/reads.ts";
import type { CheckOptions } from "../results/report.ts";
import type { FromWorker, ModelRequest, Reply, ToWorker, ToWorldWorker } from "./messages.ts";

/** The worker exited before replying; `signal` is null unless it was killed. */
interface Ended {
  readonly kind: "ended";
  readonly signal: NodeJS.Signals | null;
}

export interface Worker {
  /** Resolves once the worker is ready for a check, or has exited. */
  readonly started: Promise<Reply | Ended>;
  readonly run: (
    request: ModelRequest | ToWorldWorker,
    listener?: Pick<CheckOptions, "onProgress" | "onPile">,
  ) => Promise<Reply | Ended>;
  /** Makes the worker stop its check and reply with the partial result. */
  readonly interrupt: () => void;
  readonly end: () => void;
}

/**
 * The number of processes to use. An in-process test, unlike the real CLI, cannot fork workers.
 * @param requested by default, the number of usable cores.
 */
export const jobsOf = (requested: number | undefined): number =>
  isProgram() ? (requested ?? usableCores()) : 1;

const isProgram = (): boolean => {
  try {
    return realpathSync(process.argv[1] ?? "") === realpathSync(moduleFile("checks/cli/main"));
  } catch {
    return false;
  }
};

/** @param args name the model or world that the worker preloads. */
export const startWorker = (entry: "worker" | "world-worker", ...args: string[]): Worker => {
  const child = fork(moduleFile(`checks/jobs/${entry}`), args, {
    execArgv: process.execArgv.filter((word) => !word.startsWith("--inspect")),
    env: { NODE_COMPILE_CACHE: cacheFolder, ...environmentOfWorker() },
    // Structured cloning preserves sets, maps and Infinity, unlike JSON.
    serialization: "advanced",
    // The worker's stdout goes to stderr, to keep the report clean. The extra pipe closes when this
    // process exits, which lets the worker notice.
    stdio: ["ignore", 2, 2, "ipc", "pipe"],
  });
  const ended = once(child, "exit").then(
    ([, signal]): Ended => ({ kind: "ended", signal }),
    (): Ended => ({ kind: "ended", signal: null }),
  );
  // Ignore errors such as sending to a worker that just exited; `ended` reports the exit.
  child.on("error", () => {});
  let listener: Pick<CheckOptions, "onProgress" | "onPile"> = {};
  let take: (reply: Reply | Ended) => void = () => {};
  child.on("message", (message: FromWorker) => {
    if (message.kind === "progress") listener.onProgress?.(message.progress);
    else if (message.kind === "pile") listener.onPile?.(message.pile);
    else take(message);
  });
  // Racing each reply against `ended` would retain all replies until the worker exits.
  let exit: Ended | null = null;
  void ended.then((how) => take((exit = how)));
  const reply = async (): Promise<Reply | Ended> =>
    exit ?? new Promise((resolve) => (take = resolve));
  const send = (message: ToWorker | ToWorldWorker): void => void child.send(message, () => {});
  return {
    started: reply(),
    run: (request, watching = {}) => {
      listener = watching;
      send(request);
      return reply();
    },
    interrupt: () => {
      send({ kind: "interrupt" });
      // A worker in a rule that never returns reads no message, but its thread reads the pipe.
      (child.stdio[4] as Writable | null)?.on("error", () => {}).write("!");
    },
    end: () => void child.kill("SIGKILL"),
  };
};
