/** Entry point of a worker: a process that answers the checks that its parent sends. */
import { Worker } from "node:worker_threads";
import type { Model } from "../../../models/language/protocol.ts";
import type { Pile, Progress } from "../../results/report.ts";
import { shownFiles } from "../../base/host/places.ts";
import { answerBeside } from "../../analyses/suite/answering.ts";
import { loadModel } from "../input/load-model.ts";
import type { FromWorker, Question, ToWorker } from "./messages.ts";

/**
 * Kills this process once the parent has ended, which closes the pipe. A thread of its own notices
 * that even while a rule loops for ever.
 */
const UNTIL_PARENT_ENDS = `new (require("node:net").Socket)({ fd: 4 })
  .on("close", () => process.kill(process.pid, "SIGKILL"))
  .resume();`;
new Worker(UNTIL_PARENT_ENDS, { eval: true, execArgv: [] }).unref();

// A terminal sends Ctrl-C to all processes. The parent tells what it means.
process.on("SIGINT", () => {});
// The parent asks again what this process could not answer, and reports the error.
process.on("uncaughtException", () => process.exit(1));

const tell = (message: FromWorker): void => void process.send?.(message);

/** Loads a model without what it prints while it is loaded, as the parent has printed that. */
const loadedQuietly = async (name: string): Promise<Model> => {
  const { error } = console;
  console.error = () => {};
  const { model } = await loadModel(name);
  console.log = console.info = console.debug = console.error = error;
  return model;
};

const models = new Map<string, Promise<Model>>();
const modelNamed = (name: string): Promise<Model> => {
  const model = models.get(name) ?? loadedQuietly(name);
  models.set(name, model);
  return model;
};

const interrupt = new AbortController();

const answer = async ({ model, options, jobs }: Question): Promise<void> => {
  const watched = {
    ...options,
    onProgress: (progress: Progress) => tell({ kind: "progress", progress }),
    onPile: (pile: Pile) => tell({ kind: "pile", pile }),
  };
  const check = { model: await modelNamed(model), options: watched };
  const found = await answerBeside(check, jobs, interrupt.signal);
  tell({ kind: "answer", answer: found, files: [...shownFiles] });
};

process.on("message", (message: ToWorker) => {
  if (message.kind === "interrupt") interrupt.abort();
  else void answer(message);
});

const [, , first = ""] = process.argv;
await modelNamed(first);
tell({ kind: "ready" });
