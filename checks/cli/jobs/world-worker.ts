/** Entry point of a worker process that runs the jobs of a world's search. */
import { on } from "node:events";
import { shownFiles } from "../../base/host/paths.ts";
import { Searcher } from "../../sim/search/searcher.ts";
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

await inSession(async () => {
  let searcher: Searcher | undefined;
  for await (const [request] of requests)
    if (request.kind === "prepare") {
      searcher = await Searcher.start(world, request.settings);
      send({ kind: "prepared", fingerprint: fingerprintOf(searcher, sourcesOf(module)) });
    } else {
      // The parent kills a worker whose job it no longer needs.
      const tally = await searcher!.run(request.job, () => null);
      send({ kind: "tallied", tally, files: [...shownFiles] });
    }
});
