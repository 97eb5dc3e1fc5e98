import { describe, expect, it } from "vitest";
import { simulate, world, type WorldBuilder } from "../../../checks/sim.ts";

const RUNS = { runs: 200 };

describe("eventually", () => {
  /** A job that a crash interrupts, and that a restarted worker may or may not resume. */
  const worker = (resumes: boolean, isBusy: boolean) =>
    world(
      (w) => {
        let isDone = false;
        w.host("worker", async (host) => {
          if (isBusy) setInterval(() => {}, 500);
          await host.sleep(100);
          isDone ||= resumes || host.life === 0;
        });
        w.eventually("done", () => isDone);
      },
      { faults: { crash: 1 }, duration: 1000, settle: 2000 },
    );

  it.each([false, true])("is violated if the goal is never reached (busy: %s)", async (isBusy) =>
    expect(await simulate(worker(false, isBusy), RUNS)).toMatchObject({
      property: "done",
      schedule: { token: "v6; 1; after worker #1=crash 5" },
    }),
  );

  it.each([false, true])("holds if it is reached after the faults (busy: %s)", async (isBusy) =>
    expect((await simulate(worker(true, isBusy), RUNS)).verdict).toBe("holds-within-bounds"),
  );

  it("waits for a fault that outlasts the duration", async () => {
    const options = { replay: "1; after worker #1=crash 50000" };
    expect((await simulate(worker(true, true), options)).verdict).toBe("nothing-found");
  });

  it("waits for a clock that was set back to catch up", async () => {
    const polling = world((w) => {
      let isDone = false;
      w.host("a", async (host) => {
        for (const end = Date.now() + 300; Date.now() < end;) await host.sleep(100);
        isDone = true;
      });
      w.eventually("done", () => isDone);
    });
    const options = { faults: { clockJump: 1 }, replay: "1; before a #2=clockJump -65000" };
    expect((await simulate(polling, options)).verdict).toBe("nothing-found");
  });

  it("is not met by an initial state that the world then leaves", async () => {
    const diverging = world((w) => {
      let isConverged = true;
      w.host("a", (host) => host.sleep(5).then(() => (isConverged = false)));
      w.eventually("converged", () => isConverged);
    });
    expect((await simulate(diverging)).property).toBe("converged");
  });
});

describe("linearizable", () => {
  it("names a guessed initial value as an assumption", async () => {
    const reading = (options: { initial?: number }) =>
      world((w) => {
        w.linearizable("atomic", { object: "register", ...options });
        w.host("a", async () => {
          await w.record("a", { do: "read" }, () => 0);
          await w.record("a", { do: "increment", amount: 1 }, () => 1);
        });
      });
    expect((await simulate(reading({}))).assumptions).toEqual(["the initial value is 0"]);
    expect((await simulate(reading({ initial: 0 }))).assumptions).toEqual([]);
  });

  const register = (isCached: boolean) =>
    world(
      (w) => {
        const rows = new Map([["x", 0]]);
        w.linearizable("atomic", { object: "register", initial: 0 });
        w.host("writer", { start: 10 }, async (host) => {
          const db = host.remote("db", rows);
          await w.record(`writer${host.life}`, { do: "write", value: 1 }, () => db.set("x", 1));
        });
        w.host("reader", async (host) => {
          const db = host.remote("db", rows);
          const cached = await db.get("x");
          await host.sleep(8);
          await w.record("reader", { do: "read" }, () => (isCached ? cached : db.get("x")));
        });
      },
      { faults: { crash: 1 } },
    );

  it("finds a stale read", async () =>
    expect((await simulate(register(true), RUNS)).property).toBe("atomic"));

  it("accepts a write that takes effect after its client has crashed", async () =>
    expect((await simulate(register(false), { deviations: 2 })).verdict).toBe(
      "holds-within-bounds",
    ));
});

it("a predicate reads the true virtual time, whatever the hosts' clocks say", async () => {
  const subject = world((w) => {
    const start = Date.now();
    w.host("a", (host) => host.sleep(100));
    w.always("true time", () => Date.now() - start === Math.floor(w.now));
  });
  const { verdict } = await simulate(subject, { ...RUNS, faults: { clockJump: 1 } });
  expect(verdict).toBe("holds-within-bounds");
});

describe("a mistake in a world is a problem, and no violation", () => {
  const idle = () => {};
  it.each<[string, (w: WorldBuilder) => unknown]>([
    ['"p" must return a boolean, not undefined', (w) => w.always("p", idle as never)],
    ['"p" must return a boolean, not a promise', (w) => w.always("p", (async () => true) as never)],
    ['"p" throws SyntaxError', (w) => w.always("p", () => JSON.parse("{"))],
    ['two properties are named "p"', (w) => [w.always, w.sometimes].map((f) => f("p", () => true))],
    ["two hosts are named A", (w) => ["a", "A"].map((name) => w.host(name, idle))],
    ['"a b" is no name for a host', (w) => w.host("a b", idle)],
    ['did you mean "disk"', (w) => w.host("a", { disc: 1 } as never, idle)],
    ["must not be async", async () => {}],
    ["the function of the world throws SyntaxError", () => JSON.parse("{")],
    ["w.always must be called while", (w) => w.host("a", () => w.always("p", () => true))],
    ["w.record needs a property", (w) => w.host("a", () => w.record("a", { do: "read" }, idle))],
    ["a host has this name", (w) => w.host("a", (host) => host.remote("a", {}))],
    [
      "acquire returned false",
      (w) => {
        w.linearizable("p", { object: "lock" });
        w.host("a", () => w.record("a", { do: "acquire" }, () => false));
      },
    ],
    [
      'call 1: a register has no "get"',
      (w) => {
        w.linearizable("p", { object: "register" });
        w.host("a", () => w.record("a", { do: "get" }, idle));
      },
    ],
  ])("%s", async (message, setup) =>
    expect(await simulate(world(setup))).toMatchObject({
      verdict: "invalid-model",
      property: null,
      problem: { message: expect.stringContaining(message) },
    }),
  );
});
