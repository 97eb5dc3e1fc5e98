/** Entry point of a worker process, which runs the checks or searches that its parent sends. */
import type { Model } from "../../../models/language/protocol.ts";
import type { UnboundedChannel, Progress } from "../../results/report.ts";
import { shownFiles } from "../../base/host/paths.ts";
import { runWithMemoryShare } from "../../analyses/suite/runner.ts";
import { modelDigest, selectionOf } from "../../analyses/check/identity.ts";
import type { Searcher } from "../../analyses/simulate/guided/searcher.ts";
import { instanceOf } from "../../model/instance.ts";
import { loadModel } from "../input/load-model.ts";
import type { CheckRequest, SearchRequest, ToWorker } from "./messages.ts";
import { attachToParent, quietly, send } from "./worker-process.ts";

attachToParent();

const models = new Map<string, Promise<Model>>();
const modelNamed = (name: string): Promise<Model> => {
  const model = models.get(name) ?? quietly(async () => (await loadModel(name)).model);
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
