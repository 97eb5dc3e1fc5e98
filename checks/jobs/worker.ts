/** Entry point of a worker process, which runs the checks or searches that its parent sends. */
import type { Model } from "../../models/language/protocol.ts";
import { modelDigest, selectionOf } from "../analyses/check/identity.ts";
import type { Searcher } from "../analyses/simulate/guided/searcher.ts";
import { runWithMemoryShare } from "../analyses/suite/runner.ts";
import { shownFiles } from "../base/host/paths.ts";
import { startWatchdog } from "../base/host/watchdog.ts";
import { loadModel } from "../io/loaders/load-model.ts";
import { instanceOf } from "../model/instance.ts";
import type { UnboundedChannel, Progress } from "../results/report.ts";
import type { CheckRequest, SearchRequest, SimulateRequest, ToWorker } from "./messages.ts";
import { attachToParent, quietly, send } from "./worker-process.ts";
import { withThreads } from "./workers.ts";

attachToParent();
startWatchdog();

const models = new Map<string, Promise<Model>>();
const modelNamed = (name: string): Promise<Model> => {
  const model = models.get(name) ?? quietly(async () => (await loadModel(name)).model);
  models.set(name, model);
  return model;
};

const interrupt = new AbortController();

const handleRequest = async ({ model, options, jobs }: CheckRequest): Promise<void> => {
  const watched = {
    ...withThreads(options, jobs),
    onProgress: (progress: Progress) => send({ kind: "progress", progress }),
    onPile: (pile: UnboundedChannel) => send({ kind: "pile", pile }),
  };
  const check = { model: await modelNamed(model), options: watched };
  if (options.checkpoints !== undefined) {
    const { receivedCheckpoints } = await import("./checkpoint/checkpoints.ts");
    watched.checkpoints = receivedCheckpoints(options.checkpoints, model);
  }
  const found = await runWithMemoryShare(check, jobs, interrupt.signal);
  send({ kind: "answer", outcome: found, files: [...shownFiles] });
};

let searcher: Searcher | undefined;

const handleSearch = async (request: SearchRequest): Promise<void> => {
  const { options, index, maxMemory } = request;
  const model = await modelNamed(request.model);
  const guided = await import("../analyses/simulate/guided/searcher.ts");
  searcher ??= new guided.Searcher(instanceOf(model, selectionOf(options)), options);
  const searched = await searcher.search(index, { timeout: Infinity, maxMemory });
  send({ kind: "searched", searched, digest: modelDigest(model) });
};

const handleSimulate = async ({ model, options }: SimulateRequest): Promise<void> => {
  const { simulate } = await import("../analyses/simulate/simulate.ts");
  const report = await simulate(await modelNamed(model), options);
  send({ kind: "simulated", report, files: [...shownFiles] });
};

process.on("message", (message: ToWorker) => {
  if (message.kind === "interrupt") interrupt.abort();
  else if (message.kind === "search") void handleSearch(message);
  else if (message.kind === "simulate") void handleSimulate(message);
  else void handleRequest(message);
});

const [, , first = ""] = process.argv;
await modelNamed(first);
send({ kind: "ready" });
