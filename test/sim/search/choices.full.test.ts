/** How the search spends its runs, and what it says about that. */
import type { Socket } from "node:net";
import { describe, expect, it } from "vitest";
import { type Host, simulate, world, type WorldBuilder } from "../../../checks/sim.ts";
import { worldWords } from "../../reports/world-report-text.ts";

const call = (host: Host) => host.remote("db", new Map()).clear();

describe("a delay that only shifts the rest of the run", () => {
  it("is skipped", async () => {
    const alone = world((w) => w.host("a", (host) => call(host).then(() => call(host))));
    const { search } = await simulate(alone, { deviations: 1 });
    expect(search).toMatchObject({ singles: 2, skipped: 12, complete: 1 });
  });

  /** Each world goes wrong only by a delay that would be skipped but for one condition. */
  it.each<[string, (w: WorldBuilder, host: Host) => Promise<boolean>]>([
    ["w.now is read", async (w, host) => ((at) => call(host).then(() => w.now - at > 30))(w.now)],
    [
      "a clock is read",
      async (_, host) => ((at) => call(host).then(() => Date.now() - at > 30))(Date.now()),
    ],
    [
      "a timer that is cancelled in the fault-free run may fire",
      async (_, host) => {
        let hasFired = false;
        const timer = setTimeout(() => (hasFired = true), 50);
        await call(host).then(() => host.sleep(20));
        clearTimeout(timer);
        return hasFired;
      },
    ],
  ])("is tried if %s", async (_, goesWrong) => {
    const subject = world((w) => {
      let isWrong = false;
      w.host("a", async (host) => (isWrong = await goesWrong(w, host)));
      w.always("right", () => !isWrong);
    });
    expect((await simulate(subject, { deviations: 1, delays: [40] })).property).toBe("right");
  });

  it("is tried if a second delay follows", async () => {
    const subject = world((w) => {
      let hasFired = false;
      w.host("a", async (host) => {
        const timer = setTimeout(() => (hasFired = true), 70);
        await call(host);
        clearTimeout(timer);
      });
      w.always("in time", () => !hasFired);
    });
    const search = async (deviations: number) => simulate(subject, { deviations, delays: [40] });
    expect((await search(1)).search.skipped).toBeGreaterThan(0);
    expect((await search(2)).property).toBe("in time");
    expect(await simulate(subject, { delays: [40] })).toMatchObject({
      property: "in time",
      schedule: { before: 2 },
    });
  });
});

describe("the default search", () => {
  const pair = world((w) => {
    for (const name of ["a", "b"]) w.host(name, call);
  });
  const runsUpTo = async (deviations: number) =>
    (await simulate(pair, { deviations, delays: [40] })).search.runs;

  it("exhausts as many deviations as fit into half of its runs", async () => {
    const [two, three] = [await runsUpTo(2), await runsUpTo(3)];
    for (const [runs, complete] of [
      [two, 1],
      [2 * two, 2],
      [2 * three, 3],
    ] as const) {
      const { search } = await simulate(pair, { runs, delays: [40] });
      expect(search).toMatchObject({ runs, complete });
    }
  });
});

it("exhausts the small kinds of choice, and says that it has sampled a large one", async () => {
  const chatty = world((w) =>
    w.host("a", async (host) => {
      const net = await host.import("node:net");
      net.createServer((socket: Socket) => socket.resume()).listen(80);
      net.connect(80).write("x".repeat(60));
    }),
  );
  const report = await simulate(chatty, { runs: 60 });
  const depths = report.search.choices!.map(({ kind, depth }) => [kind, depth]);
  expect(Object.fromEntries(depths)).toMatchObject({ delays: 1, cuts: 0 });
  expect(report.verdict).toBe("nothing-found");
  expect(worldWords(report, { verbose: true })).toMatch(
    /exhausted up to 1 deviation: delays.*; sampled: \d+ of 60 splits of TCP writes/,
  );
});

/** A client makes some writes, and a server collects the chunks that it reads. */
const reading = (writes: readonly string[], isWrong: (chunks: readonly string[]) => boolean) =>
  world((w) => {
    const chunks: string[] = [];
    w.host("server", async (host) => {
      const read = (socket: Socket) => socket.on("data", (data) => chunks.push(String(data)));
      (await host.import("node:net")).createServer(read).listen(80);
    });
    w.host("client", { start: 50 }, async (host) => {
      const socket = (await host.import("node:net")).connect(80, "server", () => {
        for (const text of writes) socket.write(text);
      });
      socket.on("error", () => {});
    });
    w.always("parsed", () => !isWrong(chunks));
  });

it("cuts a header in the middle of a long write, even in a sample of few cuts", async () => {
  const text = "lorem ipsum ".repeat(30);
  const writes = [...Array.from({ length: 10 }, () => "health check\n"), `${text}0360${text}`];
  const subject = reading(writes, (chunks) => chunks.some((chunk) => / 0\d{0,2}$/.test(chunk)));
  const { schedule } = await simulate(subject, { runs: 200 });
  expect(schedule?.token).toMatch(/^v6; \d+; (?:split|merge) client>server #\d+=36[123]$/);
});

it.each([1, 2, 3])("keeps no deviation that only renumbers others, with seed %i", async (seed) => {
  const writes = Array.from("abcdefghijkl", (letter) => letter.repeat(5));
  const isWrong = (chunks: readonly string[]) =>
    ["i", "k"].every((letter) => chunks.filter((chunk) => chunk.includes(letter)).length > 1);
  const { schedule } = await simulate(reading(writes, isWrong), { seed, deviations: 0, runs: 500 });
  expect(schedule?.deviations).toHaveLength(2);
  expect(schedule?.before).toBeGreaterThan(2);
});

it("lets a reply meet a later tick of an interval", async () => {
  const subject = world((w) => {
    let [ticks, isSameTurn, hasMet] = [0, false, false];
    w.host("a", async (host) => {
      const timer = setInterval(() => {
        isSameTurn = ++ticks === 4;
        setImmediate(() => (isSameTurn = false));
      }, 1_000);
      await call(host);
      clearInterval(timer);
      hasMet = isSameTurn;
    });
    w.always("apart", () => !hasMet);
  });
  expect((await simulate(subject, { deviations: 1 })).property).toBe("apart");
});

it("reaches an order that is far from the fault-free one, in random runs", async () => {
  const names = ["a", "b", "c"];
  const subject = world((w) => {
    let order = "";
    for (const name of names)
      w.host(name, async (host) => {
        const db = host.remote("db", { note: () => void (order += name) });
        for (let left = 3; left > 0; left--) await db.note();
      });
    w.always("never one after the other, backwards", () => order !== "cccbbbaaa");
  });
  expect((await simulate(subject, { deviations: 0, runs: 1000 })).verdict).toBe("violated");
});

it("searches a host with thousands of timers", async () => {
  const busy = world((w) =>
    w.host("a", () => {
      for (let at = 0; at < 5_000; at++) setTimeout(() => {}, 1 + (at % 1_000));
    }),
  );
  expect((await simulate(busy, { runs: 16 })).verdict).toBe("nothing-found");
});
