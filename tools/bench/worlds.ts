/**
 * Measures the simulator: `worlds.js --smoke` takes few runs. Each world is searched
 * as a user would, with its audits and checks of determinism.
 */
import { existsSync } from "node:fs";
import type * as Files from "node:fs/promises";
import type * as Http from "node:http";
import type * as Net from "node:net";
import { resolve } from "node:path";
import type * as Pg from "pg";
import { grouped } from "../../checks/base/text.ts";
import { postgresFolder } from "../../checks/sim/postgres/cluster.ts";
import { Requests } from "../../checks/sim/redis/resp.ts";
import { simulate } from "../../checks/sim/search/simulate.ts";
import { world, type World } from "../../checks/sim/world/world.ts";
import { showProgress } from "./output.ts";
import { cpuSeconds, descendantSeconds, liveHeap } from "./usage.ts";

const timers = world(
  (w) => {
    for (const name of ["a", "b", "c"]) w.host(name, () => void setInterval(() => {}, 100));
  },
  { name: "timers", duration: 10_000, faults: { pause: 1 } },
);

const remote = world(
  (w) => {
    const rows = new Map<string, number>();
    for (const name of ["a", "b", "c"])
      w.host(name, async (host) => {
        const db = host.remote("db", rows);
        for (let round = 0; round < 3; round++) await db.set(name, ((await db.get(name)) ?? 0) + 1);
      });
  },
  { name: "remote calls", faults: { crash: 1, partition: 1 } },
);

const disk = world(
  (w) =>
    w.host("a", async (host) => {
      const files = await host.import<typeof Files>("node:fs/promises");
      for (const text of ["1", "2"]) {
        await files.writeFile("/next", text, { flush: true });
        await files.rename("/next", "/current");
      }
    }),
  { name: "disk", faults: { powerLoss: 1 } },
);

const http = world(
  (w) => {
    w.host("server", async (host) => {
      const { createServer } = await host.import<typeof Http>("node:http");
      createServer((_, response) => response.end("ok")).listen(80);
    });
    w.host("client", { start: 50 }, async () => {
      for (const path of ["a", "b"])
        await fetch(`http://server/${path}`).then(
          (response) => response.text(),
          () => null,
        );
    });
  },
  { name: "HTTP", faults: { crash: 1 } },
);

/** A package of the examples, which `node tools/scripts/ready.mjs --examples` installs. */
const IOREDIS = resolve("examples/node_modules/ioredis/built/index.js");

/** Measures what it costs to evaluate a large package in each incarnation. */
const ioredis = world(
  (w) => {
    w.host("server", async (host) => {
      const { createServer } = await host.import<typeof Net>("node:net");
      createServer((socket) => {
        const requests = new Requests();
        socket.on("data", (bytes) => {
          requests.add(bytes.toString("latin1"));
          while (requests.next() !== null) socket.write("+OK\r\n");
        });
      }).listen(6379);
    });
    for (const name of ["a", "b"])
      w.host(name, { start: 100 }, async (host) => {
        const { Redis } = await host.import(IOREDIS);
        const client = new Redis(6379, "server").on("error", () => {});
        await client.set("key", name);
        await client.get("key");
      });
  },
  { name: "ioredis" },
);

/** Two requests of three statements each, which contend for one row. */
const postgres = world(
  (w) => {
    const db = w.postgres({
      schema: `CREATE TABLE accounts (id int PRIMARY KEY, balance int);
        INSERT INTO accounts VALUES (1, 100)`,
    });
    w.host("service", async (host) => {
      const { Pool } = await host.import<typeof Pg>("pg");
      const pool = new Pool({ connectionString: db.url });
      const withdraw = async (): Promise<void> => {
        const client = await pool.connect();
        await client.query("BEGIN");
        await client.query("UPDATE accounts SET balance = balance - $1 WHERE balance >= $1", [60]);
        await client.query("COMMIT");
        client.release();
      };
      await Promise.all([withdraw(), withdraw()]);
      await pool.end();
    });
    w.always(
      "no overdraft",
      () => db.query("SELECT id FROM accounts WHERE balance < 0").length === 0,
    );
  },
  { name: "PostgreSQL, with its server" },
);

const HAS_PROC = existsSync("/proc/self");
const allSeconds = (): number => cpuSeconds() + (HAS_PROC ? descendantSeconds() : 0);

const measure = async (subject: World, runs: number): Promise<void> => {
  showProgress(subject.name);
  // The live heap after the first tenth of the runs, and after the last run.
  const heap: [number, number] = [0, 0];
  const onRuns = (done: number): void => {
    if (done === runs / 10) heap[0] = liveHeap();
    if (done === runs) heap[1] = liveHeap();
  };
  const began = allSeconds();
  const { verdict, coverage, search } = await simulate(subject, { runs, onRuns });
  if (search.runs !== runs) throw new Error(`${subject.name} ends early, as ${verdict}`);
  const seconds = allSeconds() - began;
  const rate = (count: number): string => grouped(Math.round(count / seconds));
  const [early, late] = heap.map((bytes) => (bytes / 2 ** 20).toFixed(1));
  console.log(
    `${subject.name}: ${rate(runs)} runs, ${rate(coverage.steps)} steps and ` +
      `${rate(coverage.simulatedSeconds)} simulated seconds in a CPU second; the heap goes from ` +
      `${early} to ${late} MiB in ${grouped(runs)} runs`,
  );
};

const isSmoke = process.argv.includes("--smoke");
for (const subject of [timers, remote, disk, http]) await measure(subject, isSmoke ? 20 : 10_000);
if (existsSync(IOREDIS)) await measure(ioredis, isSmoke ? 20 : 1_000);
if (HAS_PROC && postgresFolder() !== null) await measure(postgres, isSmoke ? 20 : 10_000);
