/**
 * `format-1` is the data folder of a Raft store, without its key: a snapshot, a sealed segment and
 * an open one. Users have such folders, so it must never be written anew.
 */
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import raft, {
  compareAndSet,
  get,
  keyValueStore,
  replicated,
  valueOf,
} from "../../../impl/consensus/raft.ts";
import { createCluster, startNode } from "../../../impl/runtime.ts";
import type { ServiceRequest } from "../../../impl/services/state-machine.ts";
import { freePorts, newFolder, recordingLogger } from "./fixtures.ts";

test("a data folder of format 1 opens with all its keys and sessions", async () => {
  const [folder, [peerPort = 0, httpPort = 0]] = [newFolder(), await freePorts(2)];
  const plan = { protocol: "raft", cluster: "format-1", nodes: [{ peerPort, httpPort }] };
  const { config, privateKeys } = createCluster(plan);
  cpSync(join(import.meta.dirname, "format-1"), folder, { recursive: true });
  writeFileSync(join(folder, "key.pem"), privateKeys[0]!);
  const protocol = replicated(raft({ heartbeat: 5, electionTimeout: 20 }), keyValueStore, {
    timeout: 60_000,
  });
  const { logger, logged } = recordingLogger();
  const node = await startNode({ protocol, config, self: 0, folder, logger });
  onTestFinished(() => node.stop());
  const resultOf = async (request: ServiceRequest): Promise<string> => {
    const answer = await node.request(request);
    return answer.outcome === "done" ? answer.result : expect.unreachable(answer.reason);
  };
  const keys = ["lock", "é\n\u{1F600}", "deleted", "sealed", "open"];
  const values = await Promise.all(keys.map((key) => resultOf(get(key)).then(valueOf)));
  expect(values).toEqual(["ann", '"\0"', null, "s".repeat(300), "last"]);
  expect(await resultOf(compareAndSet("lock", null, "ann", { id: 1, sequence: 1 }))).toBe("ok");
  expect([node.status().incarnation, logged("torn-tail")]).toEqual([3, []]);
});
