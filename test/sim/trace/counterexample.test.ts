import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { simulate, world, type WorldBuilder, type WorldOptions } from "../../../checks/sim.ts";
import { currentIncarnation } from "../../../checks/sim/kernel/context.ts";
import { sendMessage } from "../../../checks/sim/kernel/messages.ts";
import { placeOf } from "../../../checks/sim/kernel/places.ts";
import { shop } from "../../support/example-worlds.ts";

const traced = async (setup: (w: WorldBuilder) => void, options: WorldOptions = {}) => {
  const report = await simulate(world(setup), { replay: "1", ...options });
  expect(report.problem).toBeNull();
  return { ...report, trace: report.counterexample! };
};

/** The source text at a place. */
const lineAt = (place: string | null | undefined): string | undefined => {
  const [file = "", line] = place?.split(":") ?? [];
  return readFileSync(file, "utf8").split("\n")[Number(line) - 1]?.trim();
};

describe("the trace of a world", () => {
  it("has each message with its time, its sender's step and its line", async () => {
    const { counterexample, schedule } = await simulate(shop("racy"), {
      replay: "1; net ann>db #2=5",
    });
    const { steps, why } = counterexample!;
    const delayed = steps.find(({ deviations }) => deviations.length > 0)!;
    expect(schedule?.deviations).toEqual(["ann's 2nd message to db takes 5 ms"]);
    expect(delayed).toMatchObject({
      time: 7,
      from: "ann",
      node: "db",
      deviations: schedule?.deviations,
    });
    expect(steps[delayed.cause! - 1]?.sends).toEqual([{ to: "db", tag: "db.set(0)", payload: {} }]);
    expect(lineAt(delayed.source)).toBe("await db.set(stock - 1);");
    expect(lineAt(why?.source)).toContain('w.always("never oversold"');
    expect(why?.truths.map(({ property, holds }) => [property, ...holds.slice(-3)])).toEqual([
      ["never oversold", true, true, false],
      ["sells", false, true, true],
    ]);
  });

  it("names a delayed message that never arrives, and marks a late timer where it fires", async () => {
    const { trace } = await traced(
      (w) => {
        w.host("a", async (host) => {
          void host.remote("db", { save: () => {} }).save();
          await host.sleep(10);
        });
        w.always("is early", () => w.now < 10);
      },
      { replay: "1; net a>db #1=40; timer a #1=5" },
    );
    expect(trace.steps.map(({ time, deviations }) => [time, ...deviations])).toEqual([
      [0, "a's 1st message to db takes 40 ms: db.save()"],
      [15, "a's 1st timer fires 5 ms late"],
    ]);
    expect(trace).toMatchObject({ pending: [{ from: "a", to: "db" }], pendingSince: [1] });
  });

  it.for([
    ["message a>b #1=drop", { pending: [], lost: [{ message: { tag: "x" } }] }],
    ["aim a #1=partition 99 a", { pending: [], lost: [{ message: { tag: "x" } }] }],
    ["aim a #1=partition 99 a; blocked messages #1=held", { pending: [{ tag: "x" }] }],
  ] as const)("tells a lost message from one in flight, after %s", async ([deviations, fate]) => {
    const { trace } = await traced(
      (w) => {
        w.host("b", () => {});
        w.host("a", async (host) => {
          await host.sleep(10);
          const { machine, run } = currentIncarnation()!;
          sendMessage(
            machine,
            run.machines.get("b")!,
            { label: () => "x", deliver() {} },
            "ordered",
          );
          await host.sleep(10);
        });
        w.always("is early", () => w.now < 20);
      },
      { faults: { drop: 1, partition: 1 }, replay: `v4; 1; ${deviations}` },
    );
    expect(trace).toMatchObject(fate);
  });

  it("folds immediates into their cause, unless that would reorder notes", async () => {
    const turn = (): Promise<void> => new Promise((resolve) => void setImmediate(resolve));
    const { trace } = await traced((w) => {
      for (const name of ["a", "b"])
        w.host(name, async (host) => {
          host.note(`${name} begins`);
          await turn();
          await turn();
          if (name === "a") host.note("a ends");
          await host.sleep(1);
        });
      w.always("is early", () => w.now < 1);
    });
    expect(trace.steps.map(({ text, notes }) => [text, ...notes])).toEqual([
      ["a starts", "a begins"],
      ["b starts", "b begins"],
      ["a continues", "a ends"],
      ["a: timer of 1 ms"],
    ]);
  });

  it("marks a message for a host that is down", async () => {
    const { trace } = await traced(
      (w) => {
        w.host("a", (host) => host.remote("db", { get: () => 1 }).get());
        w.eventually("never", () => false);
      },
      { faults: { crash: 1, restart: 0 }, replay: "1; after a #1=crash 5" },
    );
    expect(trace.steps.at(-1)).toMatchObject({
      action: "discard",
      text: "db → a: db.get returns 1 (a is down)",
    });
  });

  it("leaves the steps of an unrelated host out of the causal past", async () => {
    const { trace } = await traced((w) => {
      let isBroken = false;
      w.host("other", (host) => host.sleep(1));
      w.host("a", (host) => host.sleep(2).then(() => (isBroken = true)));
      w.always("is whole", () => !isBroken);
    });
    expect(trace.why?.past.map((step) => trace.steps[step - 1]?.node)).toEqual(["a", "a"]);
  });

  it("keeps a step without which the run would not fail, although no message leads from it", async () => {
    const { trace } = await traced((w) => {
      const state = { owner: "b" };
      const read = () => state.owner;
      let relies = false;
      w.host("a", async (host) => {
        await host.sleep(1).then(() => (state.owner = "a"));
        await host.sleep(1);
      });
      w.host("b", (host) => host.sleep(5).then(() => (relies = true)));
      w.always("b keeps its key", () => !relies || read() === "b");
    });
    const unrelated = trace.steps.filter((_, at) => !trace.why!.past.includes(at + 1));
    expect(unrelated).toMatchObject([{ node: "a", time: 2 }]);
  });

  it("keeps the steps that there was no time to test", async () => {
    const { trace } = await traced((w) => {
      let isBroken = false;
      w.host("other", () => void setInterval(() => {}, 1));
      w.host("a", (host) => host.sleep(500).then(() => (isBroken = true)));
      w.always("is whole", () => !isBroken);
    });
    const { untested = [] } = trace;
    const { past } = trace.why!;
    expect(untested.length).toBeGreaterThan(0);
    expect(past).toEqual(expect.arrayContaining([...untested]));
    expect(past.length).toBeLessThan(trace.steps.length);
  });
});

describe("the trace of a world with a disk", () => {
  it("has one step for each call with its result and its effect on the observed files", async () => {
    const { trace, schedule } = await traced(
      (w) => {
        const disk = w.disk({ "/old": "1" });
        w.host("a", { disk }, async (host) => {
          const fs = await host.import("node:fs/promises");
          await fs.stat("/new").catch(() => fs.rename("/old", "/new"));
        });
        w.always("stays", () => disk.exists("/old"));
      },
      { replay: "1; disk a #2=5" },
    );
    expect(trace.steps.slice(1)).toMatchObject([
      { time: 1, text: "a: stat /new: ENOENT", notes: [] },
      {
        time: 6,
        text: "a: rename /old to /new",
        deviations: schedule?.deviations,
        observed: { disk: { "/old": null } },
      },
    ]);
    expect(schedule?.deviations).toEqual(["a's 2nd disk call takes 5 ms"]);
    expect(lineAt(trace.steps[2]?.source)).toContain("fs.rename(");
  });
});

describe("the variables of a violated property", () => {
  it("are recorded where they change, also through helpers and getters", async () => {
    class Peer {
      role = "follower";
      internal = 0;
      get isLeader(): boolean {
        return this.role === "leader";
      }
    }
    const { trace } = await traced((w) => {
      let limit = 1;
      const peers = new Map([["p", new Peer()]]);
      const leaders = (): number => [...peers.values()].filter((peer) => peer.isLeader).length;
      w.host("a", async (host) => {
        await host.sleep(1);
        peers.get("p")!.role = "leader";
        await host.sleep(1);
        peers.get("p")!.internal++;
        await host.sleep(1);
        limit = 0;
      });
      w.always("few leaders", () => leaders() <= limit);
    });
    expect([trace.observed?.initial, ...trace.steps.map(({ observed }) => observed)]).toEqual([
      { limit: 1, peers: { p: { role: "follower" } } },
      undefined,
      { limit: 1, peers: { p: { role: "leader" } } },
      undefined,
      { limit: 0, peers: { p: { role: "leader" } } },
    ]);
  });

  it("are read without running the user's code, and within bounds", async () => {
    const calls = new Set<number>();
    const { trace } = await traced((w) => {
      let count = 0;
      const spy = (): undefined => void count++;
      const state: Record<string, unknown> = {
        log: Array.from({ length: 10_000 }, (_, index) => index),
        proxy: new Proxy({}, { ownKeys: () => spy() ?? [], getPrototypeOf: () => spy() ?? null }),
        toJSON: spy,
        get lazy() {
          return spy();
        },
      };
      state["self"] = state;
      w.host("a", async (host) => {
        await host.sleep(1);
        calls.add(count);
        state["done"] = 1n;
      });
      w.always("is open", () => spy() ?? !("done" in state));
    });
    expect([...calls]).toEqual([2]);
    const { value } = trace.why!.seen.find(({ node }) => node === "state")!;
    expect(value).toMatchObject({ done: "1", log: { length: 10_000 } });
    expect(JSON.stringify(value).length).toBeLessThan(4_000);
  });
});

describe("the reason of a violation", () => {
  it("is an uncaught error with its cause and its place", async () => {
    const { reason } = await traced((w) =>
      w.host("a", () => {
        throw new RangeError("outer", { cause: "inner" });
      }),
    );
    const [, place] = /^a throws RangeError: outer, caused by 'inner' \((.*)\)$/.exec(reason!)!;
    expect(lineAt(place)).toMatch(/^throw new RangeError/);
  });

  it("says how long an eventually was waited for, and who still waits", async () => {
    const { reason } = await traced((w) => {
      w.host("a", (host) => host.sleep(7).then(() => new Promise(() => {})));
      w.eventually("is done", () => false);
    });
    expect(reason).toBe("it is still false at 7 ms, when nothing more can happen; not finished: a");
  });

  it("lists the conflicting calls of a history, with which the trace ends", async () => {
    const { reason, trace } = await traced((w) => {
      w.linearizable("is a register", { object: "register" });
      w.host("a", async (host) => {
        await w.record("a", { do: "write", value: 1 }, () => host.sleep(1));
        await w.record("a", { do: "read" }, () => host.sleep(1).then(() => null));
        await host.sleep(50);
      });
    });
    expect(reason).toBe(
      `2 calls cannot be ordered: a's {"do":"write","value":1} returns null; a's {"do":"read"} returns null`,
    );
    expect(trace.steps.at(-1)?.time).toBe(2);
  });
});

describe("the place of a stack trace", () => {
  const placeIn = (...files: readonly string[]): string | null => {
    const frames = files.map((file) => `\n    at f (${file}:84:1)`).join("");
    return placeOf(Object.assign(new Error("e"), { stack: `Error: e${frames}` }));
  };
  const ours = `${process.cwd()}/checks/sim/kernel/run.ts`;
  const packages = ["/p/node_modules/graceful-fs/polyfills.js", "/p/node_modules/@a/b/lib/c.js"];

  it("is the user's line, else a package's, and never ours", () => {
    expect(placeIn(ours, ...packages, "/p/shop.ts")).toBe("/p/shop.ts:84");
    expect(placeIn(ours, ...packages)).toBe("@a/b/lib/c.js:84");
    expect(placeIn(ours, "node:internal/timers")).toBeNull();
  });
});
