import { expect, it, onTestFinished, vi } from "vitest";
import { Random } from "../../../checks/base/random.ts";
import { PipeCluster, type ClusterOptions } from "../../../checks/harness/maelstrom/cluster.ts";
import type { JournalEntry } from "../../../checks/harness/maelstrom/report.ts";
import { MAELSTROM_WORKLOADS } from "../../../checks/harness/maelstrom/workloads.ts";
import { Failed } from "../../../checks/harness/run/recorder.ts";
import { newFolder, nodeThat } from "./programs.ts";

const PUPPET = nodeThat('if (body.type === "eval") reply({ value: eval(body.code) });');
const PATIENTLY = { timeout: 60_000, interval: 5 };

/** Two nodes that evaluate the code that a client sends them. */
const started = async (options: Partial<ClusterOptions> = {}) => {
  const [names, journal] = [["n0", "n1"], [] as JournalEntry[]];
  const cluster = new PipeCluster({
    program: PUPPET,
    folder: newFolder(),
    hangSeconds: 100,
    names,
    wire: MAELSTROM_WORKLOADS.broadcast({ nodes: names }),
    random: new Random(1),
    now: () => performance.now(),
    onMessage: (entry) => journal.push(entry),
    ...options,
  });
  onTestFinished(() => cluster.stop());
  await cluster.start();
  const on = (node: string, code: string) =>
    cluster.call("c1", node, { type: "eval", code }, ({ value }) => value);
  const seenBy = async (node: string) =>
    ((await on(node, "seen")) as string[]).filter((line) => !line.includes('"eval"'));
  const typesAt = async (node: string) =>
    (await seenBy(node)).map((line) => JSON.parse(line).body.type as string);
  return { cluster, journal, on, seenBy, typesAt };
};

const printing = (text: string): string => `print(${JSON.stringify(text)}), 0`;

it("passes a line on as it was printed, without its BOM, CR and blank lines", async () => {
  const { on, seenBy } = await started();
  const fields = '"src":"n0", "dest":"n1","body":{"n":[9007199254740993,1.0],"s":"é😀"}}';
  await on("n0", printing(`\uFEFF{${fields}\r\n\r\n`));
  expect((await seenBy("n1")).at(-1)).toBe(`{"id":9,${fields}`);
});

it("keeps large integers and floats intact in a service", async () => {
  const { on, seenBy } = await started();
  const bodies = [
    '"type":"write","value":[9007199254740993,1.0]',
    '"type":"cas","from":[9007199254740992,1.0],"to":0',
    '"type":"read","msg_id":9007199254740995',
  ];
  for (const body of bodies)
    await on("n0", printing(`{"src":"n0","dest":"lin-kv","body":{"key":1,${body}}}`));
  expect((await seenBy("n0")).slice(-2)).toEqual([
    expect.stringContaining('"code":22'),
    expect.stringContaining('"value":[9007199254740993,1.0],"in_reply_to":9007199254740995'),
  ]);
});

it("counts and delays as Maelstrom does: only what involves no client", async () => {
  const { cluster, on, typesAt } = await started({ latency: 400_000 });
  await on(
    "n0",
    'send("n1", {type: "slow"}), send("lin-kv", {}), send("n1", {type: "proxied"}, "c1")',
  );
  expect(await typesAt("n1")).toEqual(["init", "topology", "proxied"]);
  expect(cluster.network.counts).toEqual({ all: 15, servers: 2, lost: 0 });
});

it.each([
  ["constant", true],
  ["uniform", false],
  ["exponential", false],
] as const)("keeps the order of a link under %s latency: %s", async (latencyDist, isOrdered) => {
  const { on, journal } = await started({ latency: 20, latencyDist });
  await on("n0", 'for (let n = 0; n < 100; n++) send("n1", { n })');
  const numbers = () => journal.flatMap(({ body }) => (body.n as number | undefined) ?? []);
  await vi.waitFor(() => expect(numbers()).toHaveLength(100), PATIENTLY);
  expect(numbers().every((number, at) => number === at)).toBe(isOrdered);
});

it("cuts links by who printed a line, but none to a service or the node itself", async () => {
  const { cluster, on, typesAt } = await started();
  const injected = await cluster.inject("partition", new Random(1));
  await on(
    "n0",
    'send("n1", {type: "a"}), send("n1", {type: "b"}, "c1"), send("n0", {type: "self"})',
  );
  await on("n0", 'send("lin-tso", {type: "ts"})');
  await injected.heal();
  await on("n0", 'send("n1", {type: "healed"})');
  expect((await typesAt("n1")).slice(2)).toEqual(["healed"]);
  expect((await typesAt("n0")).slice(2)).toEqual(["self", "ts_ok"]);
  expect(cluster.network.counts.lost).toBe(2);
});

it("delivers a duplicate between nodes, and counts it once", async () => {
  const { cluster, on, typesAt } = await started();
  cluster.network.fault = { name: "duplicate", repeats: () => 0 };
  await on("n0", 'send("n1", {type: "a"})');
  expect(await typesAt("n1")).toEqual(["init", "topology", "a", "a"]);
  expect(cluster.network.counts.servers).toBe(1);
});

it("restarts a crashed node in its folder, and sets it up before anything else", async () => {
  const { cluster, on, typesAt } = await started();
  const victims = ["n1"];
  await on("n1", 'fs.writeFileSync("state", "kept")');
  const unanswered = cluster
    .call("c2", "n1", { type: "ignored" }, () => {})
    .catch((error) => error);
  await cluster.crash(victims);
  expect(await unanswered).toEqual(new Error("the node crashed"));
  await expect(on("n1", "0")).rejects.toBeInstanceOf(Failed);
  await on("n0", 'send("n1", {type: "lost"})');
  await Promise.all([cluster.start(victims), on("n0", 'send("n1", {type: "held"})')]);
  expect(await typesAt("n1")).toEqual(["init", "topology", "held"]);
  expect(await on("n1", 'fs.readFileSync("state", "utf8")')).toBe("kept");
  expect([await on("n0", 'fs.existsSync("state")'), cluster.supervisor.problem]).toEqual([
    false,
    null,
  ]);
});

it("lets a node use a service before it answers init", async () => {
  const [node, flag, code] = PUPPET as [string, string, string];
  const asking = `if (body.type === "init") return (global.ok = reply), send("lin-tso", { type: "ts" });
    if (src === "lin-tso") return ok(); if (seen.length`;
  const { typesAt } = await started({
    program: [node, flag, code.replace("if (seen.length", asking)],
  });
  expect(await typesAt("n0")).toEqual(["topology"]);
});

it("keeps the messages of a paused node until it resumes", async () => {
  const { cluster, on, journal, typesAt } = await started();
  cluster.setPaused(["n1"], true);
  await on("n0", 'send("n1", {type: "waits"})');
  const types = typesAt("n1");
  await on("n0", "0");
  expect(journal.map(({ body }) => body.type)).not.toContain("waits");
  cluster.setPaused(["n1"], false);
  expect(await types).toEqual(["init", "topology", "waits"]);
});

it("does not count as lost what is in flight when the run ends", async () => {
  const { cluster, on, journal } = await started({ latency: 3 });
  await on("n0", 'setInterval(() => send("n1", {type: "beat"}), 1), 0');
  await vi.waitUntil(() => journal.length > 30, PATIENTLY);
  await cluster.stop();
  expect(cluster.network.counts.lost).toBe(0);
});
