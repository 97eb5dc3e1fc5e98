/** Starts the processes that help to answer checks, and talks with them. */
import { fork } from "node:child_process";
import { once } from "node:events";
import type { CheckOptions } from "../../results/report.ts";
import { cacheFolder, moduleFile } from "../../base/host/places.ts";
import type { FromWorker, Question, Reply, ToWorker } from "./messages.ts";

/** The end of the process before it has replied; `signal` is null unless it was killed. */
interface Ended {
  readonly kind: "ended";
  readonly signal: NodeJS.Signals | null;
}

export interface Worker {
  /** Resolves once the worker waits for a check. */
  readonly started: Promise<Reply | Ended>;
  readonly ask: (
    question: Question,
    listener: Pick<CheckOptions, "onProgress" | "onPile">,
  ) => Promise<Reply | Ended>;
  /** Makes it reply with what it has found so far. */
  readonly interrupt: () => void;
  readonly end: () => void;
}

/** @param model a name or path; the worker loads it before it is asked. */
export const startWorker = (model: string): Worker => {
  const child = fork(moduleFile("checks/cli/jobs/worker"), [model], {
    execArgv: process.execArgv.filter((word) => !word.startsWith("--inspect")),
    env: { NODE_COMPILE_CACHE: cacheFolder, ...process.env },
    // Keeps sets, maps and Infinity, which JSON has not.
    serialization: "advanced",
    // Standard output is for the report. The last one closes when this process ends.
    stdio: ["ignore", 2, 2, "ipc", "pipe"],
  });
  const ended = once(child, "exit").then(
    ([, signal]): Ended => ({ kind: "ended", signal }),
    (): Ended => ({ kind: "ended", signal: null }),
  );
  // What fails later, as a message to a process that has just ended, is told by `ended`.
  child.on("error", () => {});
  let listener: Pick<CheckOptions, "onProgress" | "onPile"> = {};
  let take: (reply: Reply) => void = () => {};
  child.on("message", (message: FromWorker) => {
    if (message.kind === "progress") listener.onProgress?.(message.progress);
    else if (message.kind === "pile") listener.onPile?.(message.pile);
    else take(message);
  });
  const reply = (): Promise<Reply | Ended> =>
    Promise.race([ended, new Promise<Reply>((resolve) => (take = resolve))]);
  const tell = (message: ToWorker): void => void child.send(message, () => {});
  return {
    started: reply(),
    ask: (question, watching) => {
      listener = watching;
      tell(question);
      return reply();
    },
    interrupt: () => tell({ kind: "interrupt" }),
    end: () => void child.kill("SIGKILL"),
  };
};
