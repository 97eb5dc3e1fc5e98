import { expect, it } from "vitest";
import { faultNames } from "../../../checks/results/faults.ts";
import type { ProgramOptions } from "../../../checks/harness/maelstrom/test-program.ts";
import { linesOf, nodeThat, run } from "./programs.ts";

/** Ends a run after some replies rather than some time, so that a slow machine gets as many. */
const until = (replies: number): Partial<ProgramOptions> => {
  const stop = new AbortController();
  let left = replies;
  return {
    signal: stop.signal,
    rate: 1000,
    onMessage: ({ to }) => void (/^c[1-9]/.test(to) && --left === 0 && stop.abort()),
  };
};

it("passes a correct node, and writes its history, its messages and its log", async () => {
  const logged: string[] = [];
  const { report, folder, calls, logs } = await run(
    nodeThat('fs.writeSync(2, "got one\\n"); reply({ echo: body.echo })'),
    {
      seconds: 1,
      timeout: 100,
      faults: ["partition"],
      onLog: (...line) => logged.push(line.join()),
    },
  );
  expect(report).toMatchObject({
    verdict: "nothing-found",
    faults: [],
    warnings: ["the fault partition had no effect: there is only one node"],
    messages: { all: 2 + 2 * calls.length, servers: 0, perOperation: 0 },
  });
  expect(linesOf(folder, "history.jsonl")).toHaveLength(2 * calls.length);
  expect(linesOf(folder, "messages.jsonl")).toHaveLength(report.messages.all);
  expect(linesOf(folder, "node-logs/n0.log")).toEqual(calls.map(() => "got one"));
  expect([logs[0]!.text, logged]).toEqual([
    "got one\n".repeat(calls.length),
    calls.map(() => "n0,got one"),
  ]);
});

it.for([false, true])("counts a partition as tried only if it hits a message: %s", async (hits) => {
  const gossip = hits ? 'send(me === "n0" ? "n1" : "n0", { type: "gossip" });' : "";
  const node = nodeThat(`if (body.type === "echo") { ${gossip} reply({ echo: body.echo }); }`);
  const options = { nodeCount: 2, seconds: 2, interval: 0.2, timeout: 100 };
  const { report } = await run(node, { ...options, faults: ["partition"] });
  expect(report.assumptions!.join().includes("but partition")).toBe(hits);
  expect(report.warnings.join().includes("had no effect")).toBe(!hits);
  expect(report.refused?.map(({ conclusion }) => conclusion)).toEqual(
    hits ? undefined : ["vacuous"],
  );
});

it("tells ids beyond 2^53 apart", async () => {
  const code = `const id = 2n ** 62n + BigInt(seen.length);
    print(JSON.stringify({ src: me, dest: src, body: { type: "generate_ok", in_reply_to: body.msg_id, id: 0 } })
      .replace('"id":0', '"id":' + id));`;
  const { report, calls } = await run(nodeThat(code), { workload: "unique-ids", ...until(20) });
  expect(report.conflict).toEqual([]);
  expect(calls[0]!.completion).toEqual({ outcome: "ok", answer: String(2n ** 62n + 2n) });
});

it("shows the requests and replies of a conflict", async () => {
  const { report, messages } = await run(nodeThat("reply({ id: 1 })"), {
    workload: "unique-ids",
    concurrency: 1,
    ...until(10),
  });
  expect(report.verdict).toBe("violated");
  expect(messages.map(({ body }) => body.type as string).join(" ")).toBe(
    "generate generate_ok generate generate_ok",
  );
});

it("injects every fault without a problem, and the same ones for a seed", async () => {
  const faultsOf = async () => {
    const [stop, seen] = [new AbortController(), new Set<string | null>()];
    const { report } = await run(
      nodeThat('if (body.echo) send("n0", {}), reply({ echo: body.echo })'),
      {
        nodeCount: 3,
        faults: [...faultNames("harness"), "crash"],
        interval: 0.35,
        signal: stop.signal,
        onProgress: ({ fault }) => void (fault && seen.add(fault).size === 6 && stop.abort()),
      },
    );
    expect(report).toMatchObject({ problem: null, conflict: [] });
    return report.faults.slice(0, 6).map(({ name, description }) => [name, description]);
  };
  const [one, other] = await Promise.all([faultsOf(), faultsOf()]);
  expect(new Set(one.map(([name]) => name))).toEqual(new Set(faultNames("harness")));
  expect(one).toEqual(other);
});

it("warns of replies that answer no call", async () => {
  const { report } = await run(
    nodeThat("reply({ in_reply_to: null }), reply({ echo: body.echo })"),
    until(4),
  );
  expect(report.warnings).toEqual([
    expect.stringContaining("answered no call, such as line 2 of n0"),
  ]);
});
