/** Entry point of a worker process, which runs the checks or searches that its parent sends. */
import { Worker } from "node:worker_threads";
import type { Model } from "../../../models/language/protocol.ts";
import type { UnboundedChannel, Progress } from "../../results/report.ts";
import { shownFiles } from "../../base/host/paths.ts";
import { runWithMemoryShare } from "../../analyses/suite/runner.ts";
import { modelDigest, selectionOf } from "../../analyses/check/identity.ts";
import type { Searcher } from "../../analyses/simulate/guided/searcher.ts";
import { instanceOf } from "../../model/instance.ts";
import { loadModel } from "../input/load-model.ts";
import type { FromWorker, CheckRequest, SearchRequest, ToWorker } from "./messages.ts";

/**
 * Kills this worker when the parent exits and so closes the pipe. It runs in a separate thread, to
 * work even if a rule loops forever.
 */
const UNTIL_PARENT_ENDS = `new (require("node:net").Socket)({ fd: 4 })
  .on("close", () => process.kill(process.pid, "SIGKILL"))
  .resume();`;
new Worker(UNTIL_PARENT_ENDS, { eval: true, execArgv: [] }).unref();

// Ignore SIGINT: the terminal sends Ctrl-C to all processes, and the parent forwards it over IPC.
process.on("SIGINT", () => {});
// Exit silently: the parent reruns the failed check and reports the error itself.
process.on("uncaughtException", () => process.exit(1));

const send = (message: FromWorker): void => void process.send?.(message);

/**
 * Loads a model and suppresses what it logs while loading, which the parent has already printed.
 */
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

const handleRequest = async ({ model, options, jobs }: CheckRequest): Promise<void> => {
  const watched = {
    ...options,
    onProgress: (progress: Progress) => send({ kind: "progress", progress }),
    onPile: (pile: UnboundedChannel) => send({ kind: "pile", pile }),
  };
  const check = { model: await modelNamed(model), options: watched };
  const found = await runWithMemoryShare(check, jobs, interrupt.signal);
  send({ kind: "answer", outcome: found, files: [...shownFiles] });
};

let searcher: Searcher | undefined;

const handleSearch = async (request: SearchRequest): Promise<void> => {
  const { options, index, maxMemory } = request;
  const model = await modelNamed(request.model);
  const guided = await import("../../analyses/simulate/guided/searcher.ts");
  searcher ??= new guided.Searcher(instanceOf(model, selectionOf(options)), options);
  const searched = await searcher.search(index, { timeout: Infinity, maxMemory });
  send({ kind: "searched", searched, digest: modelDigest(model) });
};

process.on("message", (message: ToWorker) => {
  if (message.kind === "interrupt") interrupt.abort();
  else if (message.kind === "search") void handleSearch(message);
  else void handleRequest(message);
});

const [, , first = ""] = process.argv;
await modelNamed(first);
send({ kind: "ready" });
