import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import raft from "../../../impl/consensus/raft.ts";
import { traced, type TraceLine } from "../../../impl/trace.ts";
import { Cluster } from "../cluster.ts";
import { newFolder, toyCluster } from "./fixtures.ts";

const linesOf = (text: string): TraceLine[] =>
  text
    .trimEnd()
    .split("\n")
    .map((line) => JSON.parse(line));

describe("a trace", () => {
  const runOf = (...commands: (string | Uint8Array)[]) => {
    const texts = ["", "", ""];
    const cluster = new Cluster(traced(raft(), (line, node) => (texts[node] += line)));
    cluster.run(2000);
    const leader = cluster.node(cluster.node(0).core.leader!);
    for (const command of commands) leader.request({ kind: "propose", command });
    cluster.settle();
    return { text: texts[leader.self]!, leader };
  };

  test("it numbers its lines, ends with the core's view, and omits idle inputs", () => {
    const { text, leader } = runOf("a");
    const lines = linesOf(text);
    expect(lines[0]!.input).toMatchObject({ kind: "start", version: 1, protocol: "raft" });
    expect(lines.map(({ seq }) => seq)).toEqual(lines.map((_, at) => at + 1));
    expect(lines.at(-1)!.view).toEqual(leader.core.view());
    const flushes = lines.filter(({ input }) => input.kind === "flush");
    expect(new Set(flushes.map(({ sends }) => sends !== undefined))).toEqual(new Set([true]));
  });

  test("it tells commands apart without their bytes", () => {
    const { text } = runOf("secret", "secret", "x".repeat(100_000), Buffer.alloc(100_000));
    const digests = [...text.matchAll(/"propose","command":(.*?)\}/g)].map(([, digest]) => digest);
    expect(digests.map((digest) => digests.indexOf(digest))).toEqual([0, 0, 2, 3]);
    expect(text).not.toMatch(/secret|xxxx|AAAA|0,0,0,0/);
  });
});

describe("a node's trace file", () => {
  test.each(["", '{"node":0,"se', "x".repeat(10_000)])(
    "it continues after a restart, without a line that was cut off (%#)",
    async (rest) => {
      const [{ start }, trace] = [await toyCluster(), join(newFolder(), "n0.jsonl")];
      const node = await start(0, { trace });
      await node.request({ records: ["one"] });
      appendFileSync(trace, rest);
      await node.stop();
      await start(0, { trace });
      expect(linesOf(readFileSync(trace, "utf8"))).toMatchObject([
        { seq: 1, input: { incarnation: 1 } },
        { seq: 2, input: { kind: "request" }, records: ["one"], events: [{ outcome: "done" }] },
        { seq: 1, input: { incarnation: 2 } },
      ]);
    },
  );

  test("a node does not start if it is another cluster's, or cannot be written", async () => {
    const [{ start }, folder] = [await toyCluster(), newFolder()];
    const trace = join(folder, "n0.jsonl");
    writeFileSync(trace, "{}\n");
    await expect(start(0, { trace })).rejects.toThrow("is not a trace of this cluster");
    await expect(start(0, { trace: folder })).rejects.toThrow(`cannot write the trace ${folder}`);
  });
});
