// Which reads of etcd are linearizable. Set ETCD_URLS, with commas, to test a cluster of your own.
import { randomUUID } from "node:crypto";
import { assertPassed, keyValue, runWorkload } from "strategos/harness";
import { afterAll, expect, test } from "vitest";
import { startEtcd } from "./start-etcd.ts";

const urls = process.env["ETCD_URLS"]?.split(",");
const cluster = urls ? { urls, faults: {}, stop: async () => {} } : await startEtcd();
afterAll(cluster.stop);

/** Calls the JSON gateway, which wants keys and values in Base64. */
const post = async (url: string, body: object, signal: AbortSignal) => {
  const response = await fetch(url, { method: "POST", body: JSON.stringify(body), signal });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as { kvs?: [{ value: string }] };
};

const run = (serializable: boolean, prefix = `strategos/${randomUUID()}`) =>
  runWorkload({
    workload: keyValue({ compareAndSet: false }),
    nodes: cluster.urls,
    faults: cluster.faults,
    seconds: 4,
    concurrency: 30, // Writes block on a member that is cut off, and someone must be left to read.
    async invoke(call, { node, signal }) {
      const key = btoa(`${prefix}/${call.key}`);
      if (call.do === "put")
        return post(`${node}/v3/kv/put`, { key, value: btoa(`${call.value}`) }, signal);
      const { kvs } = await post(`${node}/v3/kv/range`, { key, serializable }, signal);
      return kvs ? Number(atob(kvs[0].value)) : null;
    },
  });

test("reads are linearizable, even while a member is paused or cut off", async () => {
  assertPassed(await run(false));
});

// A stale read needs a race, so this test may try again. The one above must not: one failure counts.
test("serializable reads can be stale", { retry: 20 }, async () => {
  const { report } = await run(true);
  expect(report.verdict).toBe("violated");
  expect(report.history?.conflict?.map(({ call }) => call.do)).toContain("get");
});
