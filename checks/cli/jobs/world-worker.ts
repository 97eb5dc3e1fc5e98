/** Entry point of a worker process that runs the jobs of a world's search. */
import { on } from "node:events";
import { shownFiles } from "../../base/host/paths.ts";
import { Searcher } from "../../sim/search/searcher.ts";
import type { Settings } from "../../sim/search/settings.ts";
import { inSession } from "../../sim/session.ts";
import { loadWorld } from "../input/load-world.ts";
import { sourcesOf } from "../input/module-files.ts";
import type { ToWorldWorker } from "./messages.ts";
import { attachToParent, quietly, send } from "./worker-process.ts";
import { fingerprintOf } from "./world-fingerprint.ts";

attachToParent();
const [, , module = "", exported] = process.argv;
const { world } = await quietly(() => loadWorld(module, exported));
const requests = on(process, "message") as AsyncIterable<[ToWorldWorker]>;
send({ kind: "ready" });

// The first request prepares the search, and all others are jobs.
for await (const [request] of requests)
  if (request.kind === "prepare") await serve(request.settings);

function serve(settings: Settings): Promise<void> {
  return inSession(async () => {
    const searcher = await Searcher.start(world, settings);
    send({ kind: "prepared", fingerprint: fingerprintOf(searcher, sourcesOf(module)) });
    for await (const [request] of requests) {
      if (request.kind !== "job") continue;
      // The parent kills a worker whose job it no longer needs.
      const tally = await searcher.run(request.job, () => null);
      send({ kind: "tallied", tally, files: [...shownFiles] });
    }
  }, settings.stepTimeout);
}
