/** The orders that Node guarantees hold in every run, and one deviation reaches the others. */
import { once } from "node:events";
import type { Socket } from "node:net";
import { describe, expect, it } from "vitest";
import { type Host, simulate, world, type WorldOptions } from "../../../checks/sim.ts";

type Note = (name: string) => () => void;
type Script = (note: Note, host: Host) => unknown;

const worldOf = (script: Script, onOrder: (order: string) => boolean) =>
  world((w) => {
    let order = "";
    w.host("a", (host) => script((name) => () => void (order += name), host));
    w.eventually("in order", () => onOrder(order));
  });

/** The orders of all runs of a search, sorted. */
const ordersOf = async (script: Script, options: WorldOptions = { deviations: 1 }) => {
  const orders = new Set<string>();
  const report = await simulate(
    worldOf(script, (order) => orders.add(order).size > 0),
    options,
  );
  expect(report).toMatchObject({ problem: null, property: null });
  return [...orders].toSorted();
};

const socketPair = async (host: Host) => {
  const net = await host.import("node:net");
  const server = net.createServer().listen(80);
  const client = net.connect(80);
  const [[accepted]] = await Promise.all([once(server, "connection"), once(client, "connect")]);
  return [client, accepted].map((socket) => socket.on("error", () => {}));
};

const busy = (ms: number): void => {
  for (const end = Date.now() + ms; Date.now() < end;);
};

describe("in every run", () => {
  it("an overdue timer misses at most one poll", async () => {
    const orders = await ordersOf(
      async (note, host) => {
        const { randomBytes } = await host.import("node:crypto");
        const since = performance.now();
        const work = (left: number): void =>
          randomBytes(8, () => {
            if (performance.now() - since >= 3) note("p")();
            if (left > 0) setImmediate(() => work(left - 1));
          });
        setTimeout(note("t"), 1);
        work(1);
      },
      { deviations: 3 },
    );
    expect(orders.filter((order) => order.startsWith("p"))).toEqual(["pt", "ptp"]);
  });

  it("a timer that a timer's callback sets waits for the next timers phase", async () => {
    const script: Script = (note) => {
      setTimeout(() => (setTimeout(note("t"), 2), setImmediate(note("i"))), 1);
      setTimeout(() => {}, 2);
    };
    expect(await ordersOf(script, { deviations: 2 })).toEqual(["it"]);
  });

  it("so does a timer that a microtask sets, except in a stored token that says otherwise", async () => {
    const script: Script = (note) => {
      const setAll = () => [
        setTimeout(note("t"), 1),
        setImmediate(note("i")),
        setTimeout(() => {}, 9),
      ];
      setTimeout(() => queueMicrotask(setAll), 1);
    };
    expect(await ordersOf(script, { deviations: 2 })).toEqual(["it"]);
    expect(await ordersOf(script, { replay: "v4; 1; tick a #3=1 timers" })).toContain("ti");
  });

  it.each<[string, string[], Script]>([
    [
      "no timer runs between an I/O callback and its immediate",
      ["pit", "tpi"],
      async (note, host) => {
        (await host.import("node:fs")).stat("/", () => (note("p")(), setImmediate(note("i"))));
        setTimeout(note("t"), 1);
      },
    ],
    [
      "immediates that are set together run together",
      ["12p", "p12"],
      async (note, host) => {
        const { randomBytes } = await host.import("node:crypto");
        setImmediate(note("1"));
        randomBytes(1, note("p"));
        setImmediate(note("2"));
      },
    ],
    [
      "close callbacks follow the immediates, and the last closed comes first",
      ["i21"],
      async (note, host) => {
        const [client, server] = await socketPair(host);
        client.destroy().on("close", note("1"));
        server.destroy().on("close", note("2"));
        setImmediate(note("i"));
      },
    ],
    [
      "a socket is read once in each turn",
      ["di", "didi", "dididi"],
      async (note, host) => {
        const [client, server] = await socketPair(host);
        server.on("data", () => (note("d")(), setImmediate(note("i"))));
        for (const byte of "abc") client.write(byte);
      },
    ],
    [
      "a timer that is overdue after a busy step precedes an immediate",
      ["ti"],
      (note) => [setImmediate(note("i")), setTimeout(note("t"), 1), busy(3)],
    ],
    [
      "a timer that becomes due during the timers phase waits for the next",
      ["it"],
      (note) => setTimeout(() => [setTimeout(note("t"), 1), setImmediate(note("i")), busy(3)], 1),
    ],
    [
      "ticks run between two reads of a long write",
      ["dt"],
      async (note, host) => {
        const [client, server] = await socketPair(host);
        let isTickPending = false;
        server.once("data", () => [note("d")(), process.nextTick(note("t"))]);
        server.on("data", () => {
          if (isTickPending) note("!")();
          isTickPending = true;
          process.nextTick(() => (isTickPending = false));
        });
        client.write(Buffer.alloc(100_000));
      },
    ],
    [
      "a port reads all its messages before another one does",
      ["aab"],
      (note) => {
        const [a, b] = [new MessageChannel(), new MessageChannel()];
        a.port1.on("message", note("a"));
        b.port1.on("message", note("b"));
        for (const { port2 } of [a, b, a]) port2.postMessage(0);
      },
    ],
    [
      "timers of one duration fire in order",
      ["12"],
      (note) => [setTimeout(note("1"), 2), setTimeout(note("2"), 2)],
    ],
  ])("%s", async (_, orders, script) =>
    expect(await ordersOf(script, { runs: 150 })).toEqual(orders),
  );
});

describe("one deviation", () => {
  const pool: Record<string, (host: Host) => Promise<(done: () => void) => unknown>> = {
    files: async (host) => (await host.import("node:fs")).stat.bind(null, "/"),
    crypto: async (host) =>
      (await host.import("node:crypto")).pbkdf2.bind(null, "a", "b", 1, 8, "sha1"),
    zlib: async (host) => (await host.import("node:zlib")).gzip.bind(null, "text"),
    dns: async (host) => (await host.import("node:dns")).lookup.bind(null, "localhost"),
    "a remote call": async (host) => (done) => host.remote("db", new Map()).clear().then(done),
  };

  describe.each(Object.entries(pool))("of %s", (_, load) => {
    it("swaps two operations", async () => {
      const script: Script = async (note, host) => {
        const start = await load(host);
        start(note("1"));
        start(note("2"));
      };
      expect(await ordersOf(script)).toEqual(["12", "21"]);
    });

    it("ends one before, with and after a timer that is a minute away", async () => {
      const script: Script = async (note, host) => {
        (await load(host))(() => [note("p")(), setTimeout(note("q"), 1)]);
        setTimeout(() => [note("t")(), setImmediate(note("i"))], 60_000);
      };
      expect(await ordersOf(script)).toEqual(["pqti", "ptiq", "tipq", "tpiq"]);
    });

    it("ends none later than the given delays allow", async () => {
      const script: Script = async (note, host) => {
        (await load(host))(note("p"));
        setTimeout(note("t"), 60_000);
      };
      expect(await ordersOf(script, { delays: [50], runs: 100 })).toEqual(["pt"]);
    });
  });

  it.each<[string, Script]>([
    ["a timer and an immediate", (note) => [setTimeout(note("1")), setImmediate(note("2"))]],
    ["timers of 2 and 1 ms", (note) => [setTimeout(note("1"), 2), setTimeout(note("2"), 1)]],
    [
      "a timer and a shorter one that is refreshed",
      async (note, host) => {
        const short = setTimeout(note("2"), 100);
        await host.sleep(50);
        setTimeout(note("1"), 102);
        short.refresh();
      },
    ],
    [
      "a hash and a deadline that only a clock measures",
      async (note, host) => {
        const { randomBytes } = await host.import("node:crypto");
        const start = Date.now();
        await new Promise((done) => randomBytes(1, done));
        note(Date.now() - start > 20 ? "21" : "12")();
      },
    ],
    [
      "a disk call and an immediate",
      async (note, host) => [
        (await host.import("node:fs")).stat("/", note("1")),
        setImmediate(note("2")),
      ],
    ],
  ])("swaps %s", async (_, script) => expect(await ordersOf(script)).toEqual(["12", "21"]));

  it("lets a timer and then a disk call precede an immediate", async () => {
    const script: Script = async (note, host) => {
      const { stat } = await host.import("node:fs");
      setImmediate(() => [setTimeout(note("t")), stat("/", note("p")), setImmediate(note("i"))]);
    };
    expect(await ordersOf(script)).toContain("tpi");
  });

  it("reads the end of a closed Unix socket in the turn of its last data", async () => {
    const script: Script = async (note, host) => {
      const net = await host.import("node:net");
      net.createServer((socket: Socket) => socket.write("x", () => socket.destroy())).listen("/s");
      net
        .connect("/s")
        .on("data", () => setImmediate(note("i")))
        .on("end", note("e"));
    };
    expect(await ordersOf(script)).toEqual(["ei", "ie"]);
  });

  it("outlasts a far timer of a host that polls with immediates", async () => {
    const script: Script = async (note, host) => {
      const work = { isDone: false };
      (await host.import("node:zlib")).gzip("text", () => (work.isDone = true));
      setTimeout(note("t"), 30_000);
      while (!work.isDone) await new Promise(setImmediate);
      note("p")();
    };
    expect(await ordersOf(script, { deviations: 1, steps: 5_000 })).toEqual(["pt", "tp"]);
  });

  it.each([
    [50, 0],
    [7_000, 0],
    [200, 40],
  ])("makes two requests overlap that are %i ms and %i calls apart", async (gap, calls) => {
    const tickets = world((w) => {
      const [seats, sold] = [new Set([1]), [] as string[]];
      for (const [name, start] of Object.entries({ ann: 0, bob: gap }))
        w.host(name, { start }, async (host) => {
          const db = host.remote("db", seats);
          for (let left = start && calls; left > 0; left--) await db.has(2);
          if (await db.has(1)) await db.delete(1).then(() => sold.push(name));
        });
      w.always("one ticket", () => sold.length <= 1);
    });
    expect((await simulate(tickets, { deviations: 1 })).property).toBe("one ticket");
  });
});

it("random runs outlast a deadline that is measured by counting timers", async () => {
  const script: Script = async (note, host) => {
    let beats = 0;
    const timer = setInterval(() => ++beats === 10 && note("t")(), 10);
    (await host.import("node:crypto")).randomBytes(1, () => [note("p")(), clearInterval(timer)]);
  };
  expect(await ordersOf(script, { runs: 300 })).toEqual(["p", "tp"]);
});

describe("a token", () => {
  /** Before the phases, a close callback could precede an immediate. */
  const closing = worldOf(
    async (note, host) => {
      const [client] = await socketPair(host);
      client.destroy().on("close", note("c"));
      setImmediate(note("i"));
    },
    (order) => order === "ic",
  );

  it("of version 1 replays its run as it was, and warns if Node orders it otherwise", async () =>
    expect(await simulate(closing, { replay: "1; net a>a #1=5" })).toMatchObject({
      verdict: "violated",
      schedule: { token: "1; net a>a #1=5" },
      warnings: [expect.stringContaining("without the phases of Node's event loop")],
    }));

  it.each(["1", "v2; 1; net a>a #1=5", "V2;1;net a>a #1=5"])("%s has the phases", async (replay) =>
    expect((await simulate(closing, { replay })).verdict).toBe("nothing-found"),
  );

  it("of a search has the current version, and replays a run that needs the phases", async () => {
    const racing = worldOf(
      (note) => setImmediate(() => [setImmediate(note("i")), setTimeout(note("t"))]),
      (order) => order === "it",
    );
    const { schedule, counterexample } = await simulate(racing);
    expect(schedule?.token).toMatch(/^v6; 1; loop a #\d=1$/);
    expect(await simulate(racing, { replay: schedule!.token })).toMatchObject({
      schedule,
      counterexample,
      warnings: [],
    });
  });

  it("counts a message once, even if a fault comes before it", async () => {
    const calls = worldOf(
      async (note, host) => note(`${await host.remote("db", new Set()).has(1)}`)(),
      () => true,
    );
    const replay = "v2; 1; before a #2=clockJump 5; arrive db>a #2=5";
    expect((await simulate(calls, { replay, faults: { clockJump: 1 } })).vacuity).toEqual([
      expect.stringContaining("arrive db>a #2=5"),
    ]);
  });

  it("of a later version is refused", () =>
    expect(simulate(closing, { replay: "v7; 1" })).rejects.toThrow("needs a later Strategos"));
});
