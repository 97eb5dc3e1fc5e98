/** Measures durable writes to the four stores of `strategos cluster` and to etcd. Linux only. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { alignColumns } from "../../../checks/reports/render/terminal.ts";
import { printTable, showProgress } from "../output.ts";
import { startCluster, startEtcd, type System } from "./systems.ts";

interface Load {
  readonly writesPerSecond: number;
  /** Of all servers together. */
  readonly cpuMicrosPerWrite: number;
  readonly medianMs: number;
  readonly p99Ms: number;
  /** Between servers, heartbeats included. */
  readonly messagesPerWrite: number | null;
  readonly failed: number;
}

/** The medians of all rounds. `computedMessages` is the column `next` of `compare`. */
interface MedianLoad extends Load {
  readonly system: string;
  readonly clients: number;
  readonly computedMessages: number | null;
}

const PROTOCOLS = ["raft", "multi-paxos", "zab", "pbft"];
const VALUE = "v".repeat(100);
const KEYS = 1_000;
const SIZES = {
  full: { protocols: PROTOCOLS, clients: [1, 16, 64], rounds: 5, ms: 2_000, writes: 1_000_000 },
  smoke: { protocols: ["raft"], clients: [2], rounds: 1, ms: 100, writes: 100 },
};

/** @param root the root of the built repository */
export const measureClusters = async (root: string, smoke: boolean): Promise<readonly string[]> => {
  const { protocols, clients: counts, rounds, ms, writes } = SIZES[smoke ? "smoke" : "full"];
  const systems: System[] = [];
  try {
    if (spawnSync("etcd", ["--version"]).status === 0) systems.push(await startEtcd());
    for (const name of protocols) systems.push(await startCluster(root, name));
    const cases = counts.flatMap((clients) =>
      systems.map((system) => ({ system, clients, all: [] as Load[] })),
    );
    // V8 takes some seconds under load to optimize a node.
    for (const system of systems) await load(system, 16, { ms: 5 * ms });
    for (let round = 0; round < rounds; round++)
      for (const { system, clients, all } of cases) all.push(await load(system, clients, { ms }));
    const loads = cases.map(({ system: { name }, clients, all }) => ({
      system: name,
      clients,
      ...medianOf(all),
      computedMessages: computedMessages(root, name),
    }));
    printTable(loadTexts(loads));

    const [raft, mebibytes] = [systems.find(({ name }) => name === "raft")!, [] as number[]];
    for (let tenth = 0; tenth < 10; tenth++) {
      await load(raft, 64, { writes: writes / 10 });
      mebibytes.push(Math.max(...raft.pids.map(residentMebibytes)));
    }
    return [
      `raft: MiB of the largest node over ${writes.toLocaleString("en")} writes: ${mebibytes.join(" ")}`,
    ];
  } finally {
    await Promise.all(systems.map(({ stop }) => stop()));
  }
};

/** Each client makes one write after the other, for a time or until so many were made. */
const load = async (
  system: System,
  clients: number,
  { ms = Infinity, writes = Infinity },
): Promise<Load> => {
  showProgress(`${system.name}, ${clients} clients`);
  const { put, close } = await system.connect();
  const [messages, cpu, since] = [await system.messages(), cpuMicros(system), performance.now()];
  const latencies: number[] = [];
  let started = 0;
  const client = async (): Promise<void> => {
    for (let now = since; now < since + ms && started < writes; now = performance.now())
      if (await put(`key${started++ % KEYS}`, VALUE)) latencies.push(performance.now() - now);
  };
  await Promise.all(Array.from({ length: clients }, client));
  const [seconds, used] = [(performance.now() - since) / 1e3, cpuMicros(system) - cpu];
  close();
  const sorted = latencies.toSorted((a, b) => a - b);
  const { length } = sorted;
  return {
    writesPerSecond: length / seconds,
    cpuMicrosPerWrite: used / length,
    medianMs: sorted[length >> 1] ?? NaN,
    p99Ms: sorted[Math.floor(length * 0.99)] ?? NaN,
    messagesPerWrite: messages === null ? null : ((await system.messages())! - messages) / length,
    failed: started - length,
  };
};

const medianOf = (loads: readonly Load[]): Load => {
  const median = <Name extends keyof Load>(name: Name): Load[Name] =>
    loads.toSorted((a, b) => Number(a[name]) - Number(b[name]))[loads.length >> 1]![name];
  return {
    writesPerSecond: median("writesPerSecond"),
    cpuMicrosPerWrite: median("cpuMicrosPerWrite"),
    medianMs: median("medianMs"),
    p99Ms: median("p99Ms"),
    messagesPerWrite: median("messagesPerWrite"),
    failed: loads.reduce((sum, one) => sum + one.failed, 0),
  };
};

/** Linux counts user and system time in ticks of 10 ms. */
const cpuMicros = ({ pids }: System): number =>
  pids.reduce((sum, pid) => {
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ");
    return sum + (Number(fields[11]) + Number(fields[12])) * 1e4;
  }, 0);

const residentMebibytes = (pid: number): number =>
  Math.round(
    Number(/^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1]) / 1024,
  );

/** Read from the page that `npm run docs` generates, since `compare` itself takes minutes. */
const computedMessages = (root: string, name: string): number | null => {
  const lines = readFileSync(join(root, "docs/generated/comparison.md"), "utf8").split("\n");
  const row = lines.find((line) => line.startsWith(`| [${name}](`));
  return row === undefined ? null : Number(row.split("|")[4]);
};

const loadTexts = (loads: readonly MedianLoad[]): readonly string[] => {
  const rows = loads.map((measured) => {
    const etcd = loads.find(
      ({ system, clients }) => system === "etcd" && clients === measured.clients,
    );
    const beside = (name: "writesPerSecond" | "cpuMicrosPerWrite") =>
      `${Math.round(measured[name])} (${etcd === undefined ? "no etcd" : (measured[name] / etcd[name]).toFixed(2)})`;
    return [
      `${measured.system}, ${measured.clients}`,
      beside("writesPerSecond"),
      beside("cpuMicrosPerWrite"),
      `${measured.medianMs.toFixed(1)}, ${measured.p99Ms.toFixed(1)}`,
      measured.messagesPerWrite === null
        ? ""
        : `${measured.messagesPerWrite.toFixed(2)} (${measured.computedMessages})`,
      String(measured.failed),
    ];
  });
  const heading = [
    "cluster, clients",
    "writes/s (of etcd)",
    "CPU µs/write (of etcd)",
    "median, p99 ms",
    "messages/write (computed)",
    "failed",
  ];
  return alignColumns([heading, ...rows]);
};
