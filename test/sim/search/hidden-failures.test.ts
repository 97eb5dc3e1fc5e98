/** A failure counts even if the code under test catches it, or if no step or recording shows it. */
import assert from "node:assert";
import { describe, expect, it } from "vitest";
import { NO_UNCAUGHT_ERROR } from "../../../checks/results/constants.ts";
import { type Host, simulate, world, type WorldBuilder } from "../../../checks/sim.ts";

const search = (setup: (w: WorldBuilder) => unknown) => simulate(world(setup), { runs: 10 });
const ignore = (): void => {};
const calling = (charge: () => unknown) => (host: Host) =>
  host.remote("pay", { charge }).charge().catch(ignore);

describe("an error that the code catches", () => {
  it.for<[string, (host: Host) => unknown, string]>([
    ["an assertion in a stand-in", calling(() => assert.fail("twice")), "pay throws Assertion"],
    ["an expectation in a stand-in", calling(() => expect(2).toBe(1)), "pay throws Assertion"],
    ["a slip in a stand-in", calling(() => JSON.parse("[]").shfit()), "shfit is not a function"],
    [
      "an assertion in a timer",
      () => [process.on("uncaughtException", ignore), setTimeout(() => assert.fail("lost"), 5)],
      "lost",
    ],
    [
      "any error of the host's function",
      (host) => {
        process.on("unhandledRejection", ignore);
        return host.sleep(5).then(() => JSON.parse("{"));
      },
      "a throws SyntaxError",
    ],
  ])("is a violation if it is %s", async ([, main, reason]) =>
    expect(await search((w) => w.host("a", main))).toMatchObject({
      property: NO_UNCAUGHT_ERROR,
      reason: expect.stringContaining(reason),
    }),
  );

  it("is none if a stand-in refuses a call", async () => {
    const refusing = calling(() => Promise.reject(new TypeError("invalid amount")));
    expect(await search((w) => w.host("a", refusing))).toMatchObject({ property: null });
  });
});

describe("an invariant that reads the clock", () => {
  const refreshing = (period: number) => (w: WorldBuilder) => {
    let expires = Infinity;
    w.host("a", () => void setInterval(() => (expires = w.now + 5000), period));
    w.always("valid", () => w.now <= expires);
  };

  it("is violated between two steps, where the trace ends", async () => {
    const { property, reason, counterexample, schedule } = await search(refreshing(8000));
    expect([property, reason]).toEqual(["valid", expect.stringContaining("false at 15,999 ms")]);
    expect(counterexample!.why!.seen).toEqual([{ node: "expires", value: 13_000 }]);
    expect(counterexample!.steps.at(-1)!.time).toBe(8000);

    const replayed = await simulate(world(refreshing(8000)), { replay: schedule!.token });
    expect(replayed.reason).toBe(reason);
  });

  it("holds if each refresh is in time", async () =>
    expect((await simulate(world(refreshing(5000)), { replay: "1" })).property).toBeNull());
});

describe("a recorded call", () => {
  it.for([
    [2, "counts"],
    [1, null],
    ["OK", null],
  ] as const)("to add 1 that returns %s violates %s", async ([result, property]) => {
    const report = await search((w) => {
      w.linearizable("counts", { object: "counter" });
      w.host("a", async (host) => {
        await w.record("a", { do: "add", amount: 1 }, () => host.sleep(1).then(() => result));
        await w.record("a", { do: "read" }, () => 1);
      });
    });
    expect(report).toMatchObject({ property, problem: null });
  });

  const reading = (written: unknown, read: unknown) =>
    search((w) => {
      w.linearizable("atomic", { object: "register" });
      w.host("a", async (host) => {
        await w.record("a", { do: "write", value: written as never }, () => host.sleep(1));
        await w.record("a", { do: "read" }, () => read);
      });
    });

  it.for([
    [new Set(["ann"]), new Set(["bob"]), "atomic"],
    [new Map([["a", 1]]), new Map([["a", 2]]), "atomic"],
    [null, NaN, "atomic"],
    [new Set([1, 2]), new Set([2n, 1n]), null],
  ])("that reads %o as %o violates %s", async ([written, read, property]) =>
    expect(await reading(written, read)).toMatchObject({ property, problem: null }),
  );

  it("is refused if its value has nothing to compare", async () =>
    expect((await reading(/a/, /b/)).problem?.message).toContain("RegExp has no fields"));

  it.for([
    ["acquire", 0],
    ["release", false],
  ] as const)("is refused if %s returns %s", async ([name, result]) => {
    const { problem } = await search((w) => {
      w.linearizable("exclusive", { object: "lock" });
      w.host("a", () => w.record("a", { do: name }, () => result));
    });
    expect(problem?.message).toContain(`${name} returned ${result}; throw if it failed`);
  });
});

it.for([
  [false, ['"all done" is true before the first step']],
  [true, []],
] as const)(
  "a witness that is true at first counts once it was false (%s)",
  async ([works, why]) => {
    const { vacuity } = await search((w) => {
      let pending = 0;
      w.host("a", async (host) => {
        if (works) pending++;
        await host.sleep(5);
        pending = 0;
      });
      w.sometimes("all done", () => pending === 0);
    });
    expect(vacuity).toEqual(why.map((text) => expect.stringContaining(text)));
  },
);

it.for([
  [{ crash: 1 }, true],
  [{ crash: 1, powerLoss: 1 }, false],
] as const)("a pass under %o says that no write was lost: %s", async ([faults, isNamed]) => {
  const saving = world((w) =>
    w.host("a", async (host) => (await host.import("node:fs/promises")).writeFile("/a", "new")),
  );
  const { assumptions } = await simulate(saving, { runs: 3, faults });
  expect(assumptions.join().includes("even without fsync")).toBe(isNamed);
});

describe("a watcher", () => {
  type Fs = typeof import("node:fs");

  it.for<[string, (fs: Fs) => unknown, boolean]>([
    ["of the file", (fs) => fs.watch("/etc/conf"), true],
    ["of its folder", (fs) => fs.watch("/etc"), true],
    ["of the whole tree", (fs) => fs.watch("/", { recursive: true }), true],
    ["that polls", (fs) => fs.watchFile("/etc/conf", ignore), true],
    ["of another folder", (fs) => fs.watch("/tmp"), false],
    ["that is closed", (fs) => fs.watch("/etc").close(), false],
    [
      "that has stopped",
      (fs) => [fs.watchFile("/etc/conf", ignore), fs.unwatchFile("/etc/conf")],
      false,
    ],
  ])("%s misses a change only if it would fire", async ([, watch, misses]) => {
    const { refused = [], problem } = await search((w) =>
      w.host("a", { disk: w.disk({ "/etc/conf": "old" }) }, async (host) => {
        const fs = await host.import<Fs>("node:fs");
        watch(fs);
        await fs.promises.writeFile("/etc/conf", "new");
      }),
    );
    expect([problem, refused.map(({ kind }) => kind)]).toEqual([
      null,
      misses ? ["missed-change"] : [],
    ]);
  });
});
