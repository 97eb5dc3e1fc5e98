/** Random runs can spend any fault budget, and a pass says how much of each was spent. */
import dgram from "node:dgram";
import { describe, expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { simulate, world } from "../../../checks/sim.ts";
import { worldWords } from "../../reports/world-report-text.ts";

/** Hosts that tick, of which the first fails at its restart number `fatal`. */
const ticking = (fatal = Infinity, hosts = ["a"]) =>
  world(
    (w) => {
      let restarts = 0;
      for (const name of hosts)
        w.host(name, (host) => {
          if (name === hosts[0]) restarts = host.life;
          setInterval(() => {}, 50);
        });
      w.always("survives", () => restarts < fatal);
    },
    { duration: 500, outages: [10, 400] },
  );

describe("random runs", () => {
  it.for([
    [5, 20, ["a"]],
    [20, 20, ["a"]],
    [12, Infinity, ["a"]],
    [8, 8, ["a", "b", "c"]],
  ] as const)(
    "find %d crashes of one host within a budget of %d",
    async ([fatal, crash, hosts]) => {
      const { schedule } = await simulate(ticking(fatal, [...hosts]), { faults: { crash } });
      expect(schedule?.token.match(/crash/g)).toHaveLength(fatal);
    },
  );

  it("crash a host more often than the fault-free run has steps", async () => {
    const subject = world((w) => {
      let restarts = 0;
      w.host("a", (host) => void (restarts = host.life));
      w.always("survives", () => restarts < 30);
    });
    expect((await simulate(subject, { faults: { crash: 30 } })).verdict).toBe("violated");
  });

  const busy = world(
    (w) => {
      w.host("server", async (host) => {
        const net = await host.import<typeof import("node:net")>("node:net");
        net.createServer((socket) => socket.on("error", () => {}).resume()).listen(1);
      });
      w.host("client", async (host) => {
        const net = await host.import<typeof import("node:net")>("node:net");
        const fs = await host.import<typeof import("node:fs")>("node:fs");
        setInterval(() => {
          net
            .connect(1, "server")
            .on("error", () => {})
            .end("x");
          fs.writeFile("/f", "x", () => {});
        }, 20);
      });
    },
    { duration: 200, outages: [2] },
  );

  it.for([
    "powerLoss",
    "pause",
    "partition",
    "oneWay",
    "clockJump",
    "clockDrift",
    "slowDisk",
    "diskError",
    "disconnect",
  ])("spend a budget of 7 for %s", async (fault) => {
    const { search } = await simulate(busy, { faults: { [fault]: 7 }, deviations: 0, runs: 16 });
    expect(search.budgets).toEqual([{ fault, hosts: null, budget: 7, exhausted: 0, most: 7 }]);
  });

  it("keep the runs of a released seed under budgets of up to 4", async () => {
    const { coverage } = await simulate(ticking(), { faults: { crash: 4, pause: 4 }, runs: 60 });
    expect([coverage.steps, ...coverage.faults.map(({ times }) => times)]).toEqual([526, 43, 43]);
  });
});

describe("a pass", () => {
  it("separates the exhausted part of a budget from the sampled part", async () => {
    const report = await simulate(ticking(), { faults: { crash: 6 }, deviations: 1, runs: 50 });
    expect(report.assumptions).toEqual([]);
    expect(worldWords(report)).toContain("exhausted up to 1 crash, sampled up to 6 crashes");
    expect(worldWords(report)).toContain(
      "not covered other runs with more deviations, although the budgets allow more than 1 fault",
    );
  });

  it("names each budget that no run has spent", async () => {
    const faults = { crash: { a: 20, b: 1 } };
    const { assumptions } = await simulate(ticking(5, ["a", "b"]), { faults, deviations: 1 });
    expect(assumptions).toEqual([expect.stringContaining("needs more than 1 crash of a,")]);
  });

  it("joins the unspent budgets into one phrase of its ending", async () => {
    const report = await simulate(ticking(5), { faults: { crash: 3, pause: 3 }, deviations: 1 });
    expect(report.assumptions).toHaveLength(2);
    expect(worldWords(report).match(/no violation needs[^,]*/g)).toEqual([
      "no violation needs more than 1 crash or 1 pause",
    ]);
  });

  it.for([7, 8])("says so if the partitions of %d hosts are sampled", async (count) => {
    const subject = ticking(
      1,
      range(count).map((at) => `n${at}`),
    );
    const report = await simulate(subject, { faults: { partition: 1 }, duration: 60, runs: 10 });
    expect(report.assumptions.join().includes("the random runs suffice")).toBe(count === 8);
  });

  it("cuts off a group of hosts in a large world", async () => {
    const names = range(8).map((at) => `n${at}`);
    const subject = world((w) => {
      const heard = new Map(names.map((name) => [name, new Map<string, number>()]));
      for (const name of names)
        w.host(name, () => {
          const socket = dgram.createSocket("udp4").bind(9000);
          socket.on("message", (data) => heard.get(name)!.set(String(data), w.now));
          setInterval(() => {
            for (const peer of names) if (peer !== name) socket.send(name, 9000, peer);
          }, 20);
        });
      const recentPeers = (name: string) =>
        [...heard.get(name)!.values()].filter((time) => w.now - time < 100).length;
      const isInPair = (name: string) => recentPeers(name) === 1;
      w.sometimes(
        "two hosts hear only each other",
        () => names.filter(isInPair).length === 2 && w.now > 200,
      );
    });
    const options = {
      faults: { partition: 1 },
      outages: [200],
      delays: [],
      duration: 60,
      runs: 60,
    };
    const report = await simulate(subject, { ...options, accepts: ["single-host-sides"] });
    expect(report.vacuity).toEqual([]);
  });
});
