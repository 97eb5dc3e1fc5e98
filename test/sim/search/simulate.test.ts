import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import type { Host, WorldBuilder, WorldOptions } from "../../../checks/sim.ts";
import { UsageError } from "../../../checks/base/errors.ts";

/** Three clients, 10 ms apart, each of which reads the free seats and then writes them. */
const seats = (free: number) =>
  world((w) => {
    const rows = new Map([["free", free]]);
    let sold = 0;
    for (const [at, name] of ["a", "b", "c"].entries())
      w.host(name, { start: 10 * at }, async (host) => {
        const db = host.remote("db", rows);
        const left = (await db.get("free"))!;
        if (left === 0) return;
        await db.set("free", left - 1);
        sold++;
      });
    w.always("never oversold", () => sold <= free);
    w.sometimes("sold out", () => sold === free);
  });

/** Fails only if at least `needed` of six calls are slow. */
const slowCalls = (needed: number) =>
  world((w) => {
    let slow = 0;
    w.host("a", async (host) => {
      for (let call = 0; call < 6; call++) {
        const start = w.now;
        await host.remote("db", { call: () => void (w.now - start > 1 && slow++) }).call();
      }
    });
    w.always("few are slow", () => slow < needed);
  });

describe("the search", () => {
  it("finds a race with one deviation, whose token replays it", async () => {
    const found = await simulate(seats(2));
    expect(found).toMatchObject({ verdict: "violated", property: "never oversold" });
    expect(found.schedule?.deviations).toHaveLength(1);
    const again = await simulate(seats(2), { replay: found.schedule!.token });
    expect(again.schedule).toEqual(found.schedule);
    expect(again.counterexample).toEqual(found.counterexample);
  });

  it("runs each schedule within the bound exactly once", async () => {
    const delays: string[] = [];
    const subject = world((w) =>
      w.host("a", async (host) => {
        const times = [w.now];
        const db = host.remote("db", { call: () => void times.push(w.now) });
        await db.call();
        delays.push([...times, w.now].join());
      }),
    );
    const report = await simulate(subject, { deviations: 3, delays: [3] });
    // The start has three delays. Each message has two, and `race`, which then lasts 3 ms too.
    expect(report.search).toMatchObject({ runs: 3 * 3 * 3, complete: 3, random: 0, singles: 6 });
    expect(new Set(delays).size).toBe(3 * 2 * 2);
  });

  it("names the bound up to which a property holds", async () => {
    const options = { delays: [5] };
    expect(await simulate(slowCalls(2), { ...options, deviations: 1 })).toMatchObject({
      verdict: "holds-within-bounds",
      search: { complete: 1 },
    });
    expect(await simulate(slowCalls(2), { ...options, deviations: 2 })).toMatchObject({
      verdict: "violated",
      search: { complete: 1 },
    });
  });

  it("does not say that a property holds after a mere sample", async () =>
    expect(await simulate(seats(3), { runs: 20 })).toMatchObject({
      verdict: "nothing-found",
      search: { runs: 20, complete: 0 },
    }));

  it("shrinks a random schedule to the deviations that it needs, each at its shortest", async () => {
    const { schedule } = await simulate(slowCalls(3));
    expect(schedule!.before).toBeGreaterThan(3);
    expect(schedule!.token).toMatch(/^v6; \d+(?:; net a>db #\d=(?:5|race)){3}$/);
  });

  it("varies the hosts' randomness, and keeps the seed in the token", async () => {
    const unlucky = world((w) => {
      let drawn = 1;
      w.host("a", (host) => host.sleep(1).then(() => (drawn = Math.random())));
      w.always("lucky", () => drawn > 0.02);
    });
    const { schedule } = await simulate(unlucky);
    expect(schedule!.token).toMatch(/^v6; \d\d+$/);
    expect((await simulate(unlucky, { replay: schedule!.token })).property).toBe("lucky");
  });

  it("derives a delay that outlasts a timeout", async () => {
    const impatient = world((w) => {
      let hasTimedOut = false;
      w.host("a", async (host) => {
        const timer = setTimeout(() => (hasTimedOut = true), 30_000);
        await host.remote("db", new Map()).clear();
        clearTimeout(timer);
      });
      w.always("in time", () => !hasTimedOut);
    });
    expect(await simulate(impatient)).toMatchObject({
      property: "in time",
      bounds: { delays: [5, 40, 33_000] },
    });
  });

  it("reaches a timer beyond the default duration, but not beyond a given one", async () => {
    const late = world((w) => {
      let isExpired = false;
      w.host("a", (host) => host.sleep(5).then(() => setTimeout(() => (isExpired = true), 60_000)));
      w.always("valid", () => !isExpired);
    });
    expect((await simulate(late)).verdict).toBe("violated");
    expect((await simulate(late, { duration: 1000, runs: 20 })).bounds.duration).toBe(1000);
    expect((await simulate(late, { duration: 1000, runs: 20 })).property).toBeNull();
  });

  it("warns of a timer that the default duration cannot reach", async () => {
    const daily = world((w) =>
      w.host("a", (host) => host.sleep(5).then(() => setTimeout(() => {}, 86_400_000))),
    );
    expect((await simulate(daily, { runs: 5 })).warnings).toEqual([
      expect.stringContaining("ends before a's timer of 86,400,000 ms fires"),
    ]);
  });

  it("checks only the selected properties", async () => {
    const options = { properties: ["sold out"], runs: 300 };
    expect((await simulate(seats(2), options)).verdict).toBe("holds-within-bounds");
  });

  it("stops when its signal is aborted, and claims nothing", async () => {
    const controller = new AbortController();
    const onRuns = (runs: number) => runs === 30 && controller.abort();
    expect(await simulate(seats(3), { signal: controller.signal, onRuns })).toMatchObject({
      verdict: "budget-exceeded",
      stopped: "interrupt",
      search: { runs: 30 },
      properties: [{ status: "unknown" }, { status: "met" }, { status: "unknown" }],
    });
  });
});

describe("a search is vacuous", () => {
  const nap = (host: Host) => host.sleep(5);
  it.each<[string, (w: WorldBuilder) => unknown, WorldOptions?]>([
    ["the world has no host", () => {}],
    ["nothing happened", (w) => w.host("a", () => {})],
    ["no host set a timer", (w) => w.host("a", () => {}), { faults: { crash: 1 } }],
    ["every host waits", (w) => w.host("a", (host) => nap(host).then(() => new Promise(() => {})))],
    ['no run met "never"', (w) => [w.host("a", nap), w.sometimes("never", () => false)]],
    [
      "b never started",
      (w) => [w.host("a", nap), w.host("b", { start: 900 }, nap)],
      { duration: 99 },
    ],
    ["diskError never occurred", (w) => w.host("a", nap), { faults: { diskError: 1 } }],
    ["no recorded call", (w) => [w.host("a", nap), w.linearizable("p", { object: "lock" })]],
    [
      "no recorded call returned a value",
      (w) => {
        w.linearizable("p", { object: "register" });
        w.host("a", (host) => w.record("a", { do: "write", value: 1 }, () => nap(host)));
      },
    ],
  ])("if %s", async (reason, setup, options) =>
    expect(await simulate(world(setup), { runs: 20, ...options })).toMatchObject({
      verdict: "vacuous",
      vacuity: [expect.stringContaining(reason)],
    }),
  );

  it.each(["1; net a>x #1=5", "1; net a>db #9=5", "1; net a>db #1=soon", "1; after a #1=crash 5"])(
    "if a deviation of the token %s does not occur",
    async (replay) => expect((await simulate(seats(3), { replay })).verdict).toBe("vacuous"),
  );
});

describe("state that outlives a run is a problem", () => {
  it("in the fault-free run, with the first difference", async () => {
    let runs = 0;
    const { problem } = await simulate(world((w) => w.host("a", (host) => host.sleep(++runs))));
    expect(problem?.message).toMatch(/^two runs of one schedule differ: step 2 is "a at 1 ms/);
    expect(problem?.source).toMatch(/simulate.test.ts:\d+$/);
  });

  it.each([{ seed: 2 }, { replay: "1; timer a #1=5" }])(
    "if it changes once, with %o",
    async (options) => {
      let isPaid = false;
      const subject = world((w) =>
        w.host("a", (host) => host.sleep(isPaid ? 1 : 5).then(() => (isPaid = true))),
      );
      expect((await simulate(subject, options)).verdict).toBe("invalid-model");
    },
  );

  it("in faulty runs only", async () => {
    let restarts = 0;
    const subject = world((w) => w.host("a", (host) => host.sleep(host.life && ++restarts)));
    expect((await simulate(subject, { faults: { crash: 1 } })).verdict).toBe("invalid-model");
  });

  it("also if it violates a property just once", async () => {
    let runs = 0;
    const subject = world((w) => {
      const isBad = ++runs === 9;
      w.host("a", (host) => host.sleep(5));
      w.always("good", () => !isBad);
    });
    expect(await simulate(subject)).toMatchObject({ verdict: "invalid-model", property: null });
  });
});

it("a run that does not end is a problem, with the place of its last step", async () => {
  const spin = (): unknown => setImmediate(spin);
  const { problem } = await simulate(
    world((w) => w.host("a", spin)),
    { steps: 500 },
  );
  expect(problem).toMatchObject({ host: "a", source: expect.stringContaining("simulate.test.ts") });
  expect(problem?.message).toMatch(/^the run does not end: 500 steps/);
});

it.each<[string, object]>([
  ['unknown option "run"; did you mean "runs"?', { run: 5 }],
  ["runs: expected a whole number of at least 1, actual 0", { runs: 0 }],
  ["duration: expected a positive number of milliseconds, actual NaN", { duration: NaN }],
  ['unknown fault "power"; did you mean "powerLoss"?', { faults: { power: 1 } }],
  [
    "faults.crash: expected a whole number, or numbers by host, actual -1",
    { faults: { crash: -1 } },
  ],
  ['faults.pause: unknown host "d"', { faults: { pause: { d: 1 } } }],
  ['faults.partition: unknown host "d"', { faults: { partition: { times: 1, sides: [["d"]] } } }],
  ['unknown property "oversold"', { properties: ["oversold"] }],
  ["replay: a token starts with its seed", { replay: "disk a #1=5" }],
  ['replay: "disk a" is no deviation', { replay: "1; disk a" }],
  ["runs: a replay runs one schedule", { replay: "1", runs: 5 }],
])("refuses bad options: %s", async (message, options) => {
  const searched = simulate(seats(2), options);
  await expect(searched).rejects.toThrow(UsageError);
  await expect(searched).rejects.toThrow(message);
});

it("is vacuous, not violated, if the host that would meet a goal starts too late", async () => {
  const late = world((w) => {
    let isDone = false;
    w.host("a", (host) => host.sleep(5));
    w.host("b", { start: 40_000 }, () => (isDone = true));
    w.eventually("done", () => isDone);
  });
  expect((await simulate(late, { runs: 5, duration: 1000 })).verdict).toBe("vacuous");
});
