/** Entry point of a worker process that runs the jobs of a world's search. */
import { on, once } from "node:events";
import { shownFiles } from "../base/host/paths.ts";
import { loadWorld } from "../io/loaders/load-world.ts";
import { Searcher } from "../sim/search/searcher.ts";
import { inSession } from "../sim/session.ts";
import type { JobRequest, PrepareRequest } from "./messages.ts";
import { attachToParent, quietly, send } from "./worker-process.ts";
import { fingerprintOf, stampsOf } from "./world-fingerprint.ts";

attachToParent();
const [, , module = "", exported] = process.argv;
const { world } = await quietly(() => loadWorld(module, exported));
send({ kind: "ready" });

const [{ settings }] = (await once(process, "message")) as [PrepareRequest];
const requests = on(process, "message") as AsyncIterable<[JobRequest]>;
await inSession(async () => {
  const searcher = await Searcher.start(world, settings);
  send({ kind: "prepared", fingerprint: fingerprintOf(searcher), stamps: stampsOf(module) });
  for await (const [{ job }] of requests) {
    // The parent kills a worker whose job it no longer needs.
    const tally = await searcher.run(job, () => null);
    send({ kind: "tallied", tally, files: [...shownFiles] });
  }
}, settings.stepTimeout);
