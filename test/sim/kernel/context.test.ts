import { AsyncLocalStorage } from "node:async_hooks";
import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";

describe("an uncaught error violates the built-in property", () => {
  const fail = () => {
    throw new Error("boom");
  };
  it.each<[string, () => unknown]>([
    ["in the main function", fail],
    ["in a timer", () => setTimeout(fail, 5)],
    ["in a tick", () => process.nextTick(fail)],
    ["in a microtask", () => queueMicrotask(fail)],
    ["as an unhandled rejection", () => void Promise.resolve().then(fail)],
  ])("%s", async (_, main) =>
    expect(await faultFreeReport(main)).toMatchObject({
      verdict: "violated",
      property: "no uncaught error",
      reason: expect.stringContaining("boom"),
    }),
  );
});

it("runs ticks, microtasks, immediates and timers in Node's order", async () => {
  const script = () =>
    new Promise<string[]>((resolve) =>
      setImmediate(() => {
        const order: string[] = [];
        setTimeout(() => resolve([...order, "timer"]), 20);
        setImmediate(() => {
          order.push("first");
          void Promise.resolve().then(() => order.push("microtask"));
          process.nextTick(() => order.push("tick"));
        });
        setImmediate(() => order.push("second"));
      }),
    );
  expect(await inHost(script)).toEqual(await script());
});

it("keeps the user's AsyncLocalStorage across timers and remote calls", async () => {
  const storage = new AsyncLocalStorage<string>();
  const seen = await inHost((host) =>
    storage.run("request", async () => {
      await host.remote("db", new Map()).clear();
      return new Promise((resolve) => setTimeout(() => resolve(storage.getStore()), 5));
    }),
  );
  storage.disable();
  expect(seen).toBe("request");
});

it("restores the globals and the error listeners after a search", async () => {
  const globals = () => [setTimeout, Date, Math.random, process.listeners("uncaughtException")];
  const before = globals();
  await Promise.all([inHost((host) => host.sleep(5)), inHost((host) => host.sleep(7))]);
  expect(globals()).toEqual(before);
});

describe("a promise that two hosts share", () => {
  const gated = world((w) => {
    let open = () => {};
    const gate = new Promise<void>((resolve) => (open = resolve));
    w.host("a", (host) => host.sleep(10).then(open));
    w.host("b", async () => {
      await gate;
      await new Promise((resolve) => setTimeout(resolve, 5));
    });
  });

  it("is a warning, and the continuation stays in its own host", async () => {
    const { warnings, vacuity } = await simulate(gated, { replay: "1; timer b #1=5" });
    expect(vacuity).toEqual([]);
    expect(warnings).toEqual([
      expect.stringMatching(/context.test.ts:\d+: b awaits a promise that a settles/),
    ]);
  });

  it("is a problem if it wakes a host that has crashed", async () => {
    const { verdict, problem } = await simulate(gated, { faults: { crash: { b: 1 } } });
    expect(verdict).toBe("invalid-model");
    expect(problem?.message).toContain("while b is down");
  });
});
