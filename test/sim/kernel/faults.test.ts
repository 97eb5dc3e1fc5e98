import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import type { Host, WorldBuilder, WorldFaults } from "../../../checks/sim.ts";

type Say = (text: string) => void;

/** What the hosts say in the run of a token, each line with its true time. */
async function story(
  faults: WorldFaults,
  replay: string,
  setup: (w: WorldBuilder, say: Say) => void,
): Promise<string[]> {
  let lines: string[] = [];
  const subject = world((w) => {
    lines = [];
    setup(w, (text) => lines.push(`${Math.floor(w.now)} ${text}`));
  });
  const { problem, vacuity, reason } = await simulate(subject, { faults, replay });
  expect({ problem, vacuity, reason }).toEqual({ problem: null, vacuity: [], reason: null });
  return lines;
}

const sleeper = (w: WorldBuilder, say: Say) =>
  w.host("a", async (host) => {
    say(`life ${host.life}`);
    host.onCrash(() => say("crash"));
    try {
      await host.sleep(100);
    } finally {
      say("finally");
    }
  });

describe("a crash", () => {
  it("runs no finally block, and starts the host again after its downtime", async () =>
    expect(await story({ crash: 1 }, "1; after a #1=crash 30", sleeper)).toEqual([
      "0 life 0",
      "0 crash",
      "30 life 1",
      "130 finally",
    ]));

  it("is final without a budget for restarts", async () =>
    expect(await story({ crash: 1, restart: 0 }, "1; after a #1=crash 30", sleeper)).toEqual([
      "0 life 0",
      "0 crash",
    ]));

  it("is not final for a host that the budget for restarts does not name", async () => {
    const lines = await story(
      { crash: 1, restart: { b: 0 } },
      "1; after a #1=crash 30",
      (w, say) => {
        sleeper(w, say);
        w.host("b", () => {});
      },
    );
    expect(lines).toContain("30 life 1");
  });

  it("can follow the last step of a host", async () =>
    expect(await story({ crash: 1 }, "1; after a #2=crash 5", sleeper)).toContain("105 life 1"));

  it("gives the next life other random numbers", async () => {
    const lines = await story({ crash: 1 }, "1; after a #1=crash 5", (w, say) =>
      w.host("a", () => say(String(Math.random()))),
    );
    expect(new Set(lines.map((line) => line.split(" ")[1])).size).toBe(2);
  });
});

it("a power loss stops all hosts on the disk, and no others", async () => {
  const lines = await story({ powerLoss: 1 }, "1; after a #2=powerLoss 5", (w, say) => {
    const disk = w.disk();
    const main = async (host: Host) => {
      if (host.life > 0) say(host.name);
      await host.sleep(10);
    };
    w.host("a", { disk }, main);
    w.host("b", { disk }, main);
    w.host("c", main);
  });
  expect(lines).toEqual(["15 a", "15 b"]);
});

it.each([
  ["a power loss on its disk", "1; after a #1=powerLoss 5"],
  ["a crash after an early connection", "1; after late #1=crash 5"],
])("a host does not start before its time through %s", async (_, token) => {
  const lines = await story({ powerLoss: 1, crash: 1 }, token, (w, say) => {
    const disk = w.disk();
    w.host("a", { disk }, () => fetch("http://late/").catch(() => {}));
    w.host("late", { disk, start: 500 }, (host) => say(`life ${host.life}`));
  });
  expect(lines).toEqual(["500 life 0"]);
});

describe("after a pause", () => {
  const waiter = (w: WorldBuilder, say: Say) =>
    w.host("a", async (host) => {
      setTimeout(() => say("timer"), 50);
      await host.remote("db", new Map()).clear();
      say("response");
    });

  it("timers may run before the messages that came earlier", async () =>
    expect(await story({ pause: 1 }, "1; before a #2=pause 100", waiter)).toEqual([
      "102 timer",
      "102 response",
    ]));

  it("messages may be read first", async () =>
    expect(await story({ pause: 1 }, "1; before a #2=pause 100 io", waiter)).toEqual([
      "102 response",
      "102 timer",
    ]));
});

describe("a partition", () => {
  const caller = (w: WorldBuilder, say: Say) =>
    w.host("a", async (host) => {
      await host.remote("db", { call: () => say("request") }).call();
      say("response");
    });

  it.each([
    ["partition 100 a", ["100 request", "101 response"]],
    ["oneWay 100 from a", ["100 request", "101 response"]],
    ["oneWay 100 to a", ["1 request", "100 response"]],
  ])("%s holds messages back until it heals", async (fault, lines) =>
    expect(await story({ partition: 1, oneWay: 1 }, `1; before a #1=${fault}`, caller)).toEqual(
      lines,
    ),
  );
});

describe("clocks", () => {
  const reader = (w: WorldBuilder, say: Say) =>
    w.host("a", async (host) => {
      const [wall, monotonic] = [Date.now(), performance.now()];
      setTimeout(() => {}, 200);
      await host.sleep(1000);
      say(`${Date.now() - wall} ${performance.now() - monotonic}`);
    });

  it("a jump moves only the wall clock", async () =>
    expect(await story({ clockJump: 1 }, "1; before a #2=clockJump -5000", reader)).toEqual([
      "1000 -4000 1000",
    ]));

  it("drift also affects timers that are already set", async () =>
    expect(await story({ clockDrift: 1 }, "1; before a #2=clockDrift 2", reader)).toEqual([
      "600 1000 1000",
    ]));

  it("a busy wait on the clock ends", async () => {
    const lines = await story({}, "1", (w, say) =>
      w.host("a", () => {
        for (const end = Date.now() + 50; Date.now() < end;);
        say("done");
      }),
    );
    expect(lines).toEqual(["50 done"]);
  });
});

describe("budgets", () => {
  /** The most crashes that each host, and all together, suffer in one run. */
  async function mostCrashes(crash: NonNullable<WorldFaults["crash"]>) {
    const most = { server1: 0, server2: 0, client: 0, all: 0 };
    const subject = world((w) => {
      let all = 0;
      for (const name of ["server1", "server2", "client"] as const)
        w.host(name, async ({ life, sleep }) => {
          most[name] = Math.max(most[name], life);
          if (life > 0) most.all = Math.max(most.all, ++all);
          await sleep(10);
        });
    });
    await simulate(subject, { faults: { crash }, runs: 300 });
    return most;
  }

  it("a number is shared by all hosts", async () =>
    expect(await mostCrashes(2)).toEqual({ server1: 2, server2: 2, client: 2, all: 2 }));

  it("a role's budget is shared by its hosts, and spares the others", async () =>
    expect(await mostCrashes({ server: 1 })).toEqual({
      server1: 1,
      server2: 1,
      client: 0,
      all: 1,
    }));

  it("a host's own budget takes precedence over its role's", async () =>
    expect(await mostCrashes({ server: 1, server1: 0, client: 1 })).toEqual({
      server1: 0,
      server2: 1,
      client: 1,
      all: 2,
    }));
});
