/** Tests conformance of implementations that await. */
import { existsSync } from "node:fs";
import type * as syncFiles from "node:fs";
import type * as files from "node:fs/promises";
import { describe, expect, it } from "vitest";
import { conform, UsageError } from "../../checks/index.ts";
import { conformEnding } from "../../checks/reports/conform/conform-ending.ts";
import { differenceText } from "../../checks/reports/conform/difference-text.ts";
import {
  asyncAdapter,
  type AsyncNode,
  type NodeHost,
  type StartAsyncNode,
} from "../../checks/sim.ts";
import type { RunningNode, StartNode } from "../../impl/adapter.ts";
import {
  become,
  int,
  type Model,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import { leases, leaseServer } from "./leases.ts";
import { askers, differenceIn, questions, withBug } from "./toys.ts";

describe("the options of an adapter", () => {
  it("make a longer sleep part of the event", async () => {
    const adapter = leaseServer("late send", { shortSleep: 50 });
    expect((await conform(leases(), adapter)).verdict).toBe("conforms-within-bounds");
  });

  it("skip overlaps, which the verdict says", async () => {
    const result = await conform(leases(), leaseServer("no lock", { overlap: false }));
    expect(result).toMatchObject({ verdict: "conforms-within-bounds", async: { overlaps: null } });
    expect(conformEnding("m", [result]).notCovered).toContain("concurrent events");
  });

  it("are validated", async () => {
    await expect(conform(leases(), leaseServer(null, { shortSleep: -1 }))).rejects.toThrow(
      "the implementation: shortSleep: expected a whole number, actual -1",
    );
  });
});

/** A writer sends 1 and then 2 to a register, which keeps the last value that it has received. */
const register = (network: "bag" | "fifo"): Model => {
  const { model, rules, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      writer: { state: S.Struct({}), receives: {} },
      register: { state: S.Struct({ value: int(0, 2) }), receives: { Put: { value: int(1, 2) } } },
    },
  });
  return model({
    name: "register",
    source: "a toy",
    population: () => ({ writer: 1, register: 1 }),
    initial: {
      writer: ({ nodes }) => [
        become({}, ...[1, 2].map((value) => to(nodes.register, "Put", { value }))),
      ],
      register: () => [become({ value: 0 })],
    },
    rules: {
      writer: rules.writer({}),
      register: rules.register({ Put: (_, { value }) => become({ value }) }),
    },
    properties: {},
    scenarios: { only: { parameters: {}, network } },
    bugs: {},
  });
};

interface Cell {
  value: number;
}
type Put = (value: number, cell: Cell, host: NodeHost) => unknown;

const registerWith = (put: Put) =>
  asyncAdapter({
    roles: {
      writer: "model",
      register: (_, __, host) => {
        const cell = { value: 0 };
        return {
          take: async ({ fields }) => void (await put(Number(fields["value"]), cell, host)),
          state: () => cell,
        };
      },
    },
  });

describe("overlapping events", () => {
  /** The first value takes longer to store than the second. */
  const overtaken = registerWith(async (value, cell, host) => {
    await host.sleep(value === 1 ? 10 : 1);
    cell.value = value;
  });

  it("may take effect in either order, if the network reorders them", async () => {
    expect(await differenceIn(register("bag"), overtaken)).toBeNull();
  });

  it("must keep the order of a FIFO channel", async () => {
    expect(await differenceIn(register("fifo"), overtaken)).toMatchObject({
      expected: { state: { value: 2 } },
      actual: { state: { value: 1 } },
      overlap: { reversed: null },
    });
  });

  /** Loses a value that arrives while `isBusy`, which is between `before` and `during`. */
  const deafBetween = (before: Put, during: Put) =>
    registerWith(async (value, cell: Cell & { isBusy?: boolean }, host) => {
      if (cell.isBusy) return;
      await before(value, cell, host);
      Object.defineProperty(cell, "isBusy", { value: true, configurable: true });
      await during(value, cell, host);
      delete cell.isBusy;
      cell.value = value;
    });

  it("arrive between two microtasks", async () => {
    const adapter = deafBetween(
      () => Promise.resolve().then(() => {}),
      () => {},
    );
    const difference = await differenceIn(register("fifo"), adapter);
    expect(difference?.overlap?.suspension).toMatchObject({ steps: 0, turns: 2 });
  });

  it.each<readonly [string, (callback: () => void) => void]>([
    ["process.nextTick", (callback) => process.nextTick(callback)],
    ["queueMicrotask", (callback) => queueMicrotask(callback)],
  ])("arrive while an event waits for %s", async (_, defer) => {
    const deferred = () => new Promise<void>(defer);
    const twice = () => deferred().then(deferred);
    expect(await differenceIn(register("fifo"), deafBetween(twice, deferred))).not.toBeNull();
  });

  it("arrive between two callbacks that are due at the same time", async () => {
    const adapter = registerWith((value, cell: Cell & { isBusy?: boolean }) => {
      if (cell.isBusy) return;
      setTimeout(() => (cell.isBusy = true), 5);
      setTimeout(() => (delete cell.isBusy, (cell.value = value)), 5);
    });
    expect(await differenceIn(register("fifo"), adapter)).not.toBeNull();
  });

  it("arrive between two sleeps, and the report names the second", async () => {
    const adapter = deafBetween(
      (_, __, host) => host.sleep(3),
      (_, __, host) => host.sleep(7),
    );
    const { difference } = await conform(register("fifo"), adapter);
    const text = differenceText(difference!, false).join(" ").replaceAll(/\s+/g, " ");
    expect(text).toMatch(
      /meanwhile receives Put \{value: 2\} from writer, 2 callbacks later, before its timer of 7 ms \S*async.test.ts:\d+/,
    );
  });

  it("overtake a slow disk call", async () => {
    const adapter = registerWith(async (value, cell, host) => {
      const fs = await host.import<typeof files>("node:fs/promises");
      await fs.mkdir(`/${value}`);
      cell.value = value;
    });
    const difference = await differenceIn(register("fifo"), adapter);
    expect(difference?.overlap?.suspension.isSlow).toBe(true);
  });
});

describe("a crash at the first send", () => {
  const model = leases({ faults: { crash: { server: 1 }, restart: { server: 1 } } });
  type Grant = (write: () => unknown, send: () => void) => unknown;
  interface Store {
    readonly get: () => unknown;
    readonly set: (holder: string) => unknown;
  }
  type Open = (host: NodeHost, data: Map<string, string>) => Promise<Store>;
  const disk: Open = async (host) => {
    const fs = await host.import<typeof syncFiles>("node:fs");
    return {
      get: () => fs.existsSync("/holder") && fs.readFileSync("/holder", "utf8"),
      set: (holder) => fs.writeFileSync("/holder", holder),
    };
  };
  const remote: Open = async (host, data) => {
    const store = host.remote("store", data);
    return { get: () => store.get("holder"), set: (holder) => store.set("holder", holder) };
  };
  const granting = (open: Open, grant: Grant) => {
    const server: StartAsyncNode = (_, __, host) => {
      const data = new Map<string, string>();
      const run = async (): Promise<AsyncNode> => {
        const { get, set } = await open(host, data);
        return {
          take: async ({ from }) => {
            if (from === null) await set("");
            else if (!(await get()))
              await grant(
                () => set(from),
                () => host.send(from, "Grant"),
              );
          },
          state: async () => ({ holder: (await get()) || null }),
          restarted: run,
        };
      };
      return run();
    };
    return asyncAdapter({ roles: { client: "model", server }, overlap: false });
  };

  it.each<readonly [string, Open, Grant]>([
    ["later in the same tick", disk, (write, send) => [send(), write()]],
    ["remote, and not awaited", remote, (write, send) => [write(), send()]],
  ])("loses a write that is %s", async (_, open, grant) => {
    expect(await differenceIn(model, granting(open, grant))).toMatchObject({ crashed: true });
  });

  it("keeps a write that was awaited", async () => {
    const grant: Grant = (write, send) => Promise.resolve(write()).then(send);
    for (const open of [disk, remote])
      expect(await differenceIn(model, granting(open, grant))).toBeNull();
  });
});

it("a timer overlaps an event even if only the second call of fireTimer finds it", async () => {
  const server: StartAsyncNode = (_, __, host) => {
    let holder: string | null = null;
    const node: AsyncNode = {
      take: async ({ from }) => {
        if (from === null) return void (host.fireTimer((ms) => ms < 50) || host.fireTimer());
        if (holder !== null) return;
        holder = from;
        setTimeout(() => (holder = null), 100);
        await host.sleep(1);
        if (holder === from) host.send(from, "Grant");
      },
      state: () => ({ holder }),
      restarted: () => node,
    };
    return node;
  };
  const adapter = asyncAdapter({ roles: { client: "model", server } });
  expect(await differenceIn(leases(), adapter)).toMatchObject({
    overlap: { event: { tag: "Expire" } },
  });
});

describe("a third parameter of a synchronous adapter", () => {
  it("may be optional", async () => {
    const start = askers.roles["asker"] as StartNode;
    const asker: StartNode = (context, initial, _disk?: object) => start(context, initial);
    expect(await differenceIn(questions(1), { roles: { ...askers.roles, asker } })).toBeNull();
  });

  it("is a request to declare the adapter, if it is used as a host", async () => {
    const server: StartNode = (_, __, host?: NodeHost) => {
      const node: RunningNode = {
        take: () => (host!.fireTimer(), []),
        state: () => ({ holder: null }),
        restarted: () => ({ ...node }),
      };
      return node;
    };
    await expect(conform(leases(), { roles: { client: "model", server } })).rejects.toThrow(
      "role server takes a host: to run it in the simulator",
    );
  });
});

describe("the clock of a node", () => {
  it("is virtual, and advances to a long timer only when the adapter fires it", async () => {
    const adapter = registerWith(async (value, cell, host) => {
      const start = Date.now();
      const hour = 3_600_000;
      setTimeout(() => (cell.value = (Date.now() - start) / hour), value * hour);
      setTimeout(() => (cell.value = 0), 30);
      host.fireTimer((ms) => ms > 30);
    });
    expect(await differenceIn(register("fifo"), adapter)).toBeNull();
  });
});

describe("an error of the implementation", () => {
  const fail = (): never => {
    throw new Error("no room");
  };
  it.each<readonly [string, Put]>([
    ["a rejection", async () => fail()],
    ["an exception in a timer", () => void setTimeout(fail, 5)],
    ["an unhandled rejection", () => void Promise.resolve().then(fail)],
  ])("is a difference: %s", async (_, put) => {
    const difference = await differenceIn(register("bag"), registerWith(put));
    expect(difference?.event?.tag).toBe("Put");
    expect(difference?.actual).toEqual({
      error: expect.stringMatching(/^it throws: no room \(.*async.test.ts:\d+\)$/),
    });
  });
});

describe("what the simulator cannot compare", () => {
  let total = 0;
  it.each<readonly [string, Put, RegExp]>([
    [
      "a promise that never settles",
      () => new Promise(() => {}),
      /^register, given Put: take\(Put\) never settles, .* do not return its promise$/,
    ],
    [
      "a long sleep",
      (_, __, host) => host.sleep(100),
      /async.test.ts:\d+: register, given Put: .* timer of 100 ms, raise shortSleep/,
    ],
    [
      "state outside of the node",
      (value, cell) => (cell.value = total++ < 2 ? value : 0),
      /two runs of the same events differ .* state that outlives a node/,
    ],
    [
      "the real disk",
      () => existsSync(import.meta.filename),
      /async.test.ts:\d+: register, given Put: the real file .* would escape/,
    ],
    [
      "a built-in that is not simulated",
      async (_, __, host) => (await host.import("node:worker_threads")).getEnvironmentData("key"),
      /register, given Put: .*not simulated/,
    ],
  ])("is a usage error: %s", async (_, put, message) => {
    const result = conform(register("bag"), registerWith(put));
    await expect(result).rejects.toThrow(UsageError);
    await expect(result).rejects.toThrow(message);
  });
});

describe("a promise from a synchronous adapter", () => {
  const later = async (): Promise<never[]> => [];
  it.each([
    ["take", withBug(askers, "asker", later)],
    ["state", withBug(askers, "asker", later, () => ({ state: later }))],
    ["restarted", withBug(askers, "asker", later, () => ({ restarted: later }))],
  ])("is no difference, but a request to declare it: %s", async (_, adapter) => {
    for (const options of [{}, { random: { runs: 20 } }])
      await expect(conform(questions(1), adapter, options)).rejects.toThrow(
        'define the adapter as asyncAdapter({ roles }), with asyncAdapter from "strategos/sim"',
      );
  });
});
