/** Tests that both methods find the bugs of asynchronous code, and only those. */
import type * as files from "node:fs";
import { describe, expect, it } from "vitest";
import { conform, type ConformOptions } from "../../checks/index.ts";
import { asyncAdapter, type AsyncNode, type StartAsyncNode } from "../../checks/sim.ts";
import type { Adapter, RunningNode, StartNode } from "../../impl/adapter.ts";
import twoPhaseAdapter from "../../impl/adapters/commit/two-phase-commit.ts";
import oralAdapter from "../../impl/adapters/traitors/oral-messages.ts";
import twoPhase from "../../models/commit/two-phase-commit.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import { callInChild } from "../support/child-call.ts";
import { conformEndlessNode } from "./endless-node.ts";
import { keepers } from "./keepers.ts";
import { type LeaseBug, leases, leaseServer } from "./leases.ts";
import { askers, differenceIn, questions, withBug } from "./toys.ts";

const RESTARTS = { faults: { crash: { server: 1 }, restart: { server: 1 } } };
const METHODS: readonly (readonly [string, ConformOptions])[] = [
  ["exhaustive", {}],
  ["random", { random: { runs: 60, steps: 40 } }],
];
const WANTS = ["client1 request Want", "client2 request Want"];

describe.each(METHODS)("the %s method", (method, options) => {
  const found = (bug: LeaseBug, scenario = {}, overlap = true) =>
    differenceIn(leases(scenario), leaseServer(bug, { overlap }), options);

  it("accepts a server that locks, with overlaps and crashes", async () => {
    const result = await conform(leases(RESTARTS), leaseServer(null), options);
    expect(result.difference).toBeNull();
    expect(result.async).toEqual(
      method === "random"
        ? { shortSleep: 20, overlaps: 26, interleavings: 109, crashes: 14 }
        : { shortSleep: 20, overlaps: 6, interleavings: 32, crashes: 2 },
    );
  });

  it("finds an await between a check and its act", async () => {
    const difference = await found("no lock");
    expect(difference?.path.toSorted()).toEqual(WANTS);
    expect(difference).toMatchObject({
      event: { tag: "Acquire" },
      overlap: { event: { tag: "Acquire" }, suspension: { steps: 0, turns: 0 } },
      expected: { sends: [{ tag: "Grant" }] },
      actual: { sends: [{ tag: "Grant" }, { tag: "Grant" }] },
    });
  });

  it("finds a send that waits for a long timer, and names the timer", async () => {
    const difference = await found("late send");
    expect(difference?.path).toHaveLength(1);
    expect(difference).toMatchObject({ rule: "server.Acquire", fields: ["sends"] });
    expect(difference?.timers).toEqual([1000, 50]);
  });

  it("finds a send that does not wait for its write", async () => {
    const difference = await found("write not awaited", RESTARTS, false);
    expect(difference?.path).toHaveLength(1);
    expect(difference).toMatchObject({ crashed: true, durable: { actual: { holder: null } } });
  });

  it("finds a missing write at the event that should make it", async () => {
    const difference = await found("no write");
    expect(difference?.path).toHaveLength(1);
    expect(difference).toMatchObject({ rule: "server.Acquire", fields: ["durable.holder"] });
  });

  it("finds a timer that is never started", async () => {
    const difference = await found("no timer");
    expect(difference?.path).toHaveLength(2);
    expect(difference?.rule).toBe("server.Expire");
  });
});

/** The same implementation, which sleeps before each call and then handles it atomically. */
const sleepy = ({ roles }: Adapter) => {
  const startOf =
    (start: StartNode): StartAsyncNode =>
    (context, initial, host) => {
      const slowed = (node: RunningNode): AsyncNode => ({
        sent: node.sent ?? [],
        take: (event) => host.sleep(1).then(() => node.take(event)),
        state: () => host.sleep(1).then(() => node.state()),
        restarted: (loss) => host.sleep(1).then(() => slowed(node.restarted!(loss))),
      });
      return slowed(start(context, initial));
    };
  const entries = Object.entries(roles).map(
    ([role, start]) => [role, start === "model" ? start : startOf(start)] as const,
  );
  return asyncAdapter({ roles: Object.fromEntries(entries) });
};

const forgetful = withBug(askers, "asker", (good, event, count) =>
  count === 2 ? [] : good.take(event),
);

describe("an implementation that only adds sleeps", () => {
  it.each([
    ["restarts", questions(2, 1, 1), askers, {}],
    ["a bug", questions(2, 1, 1), forgetful, {}],
    ["two-phase commit", twoPhase, twoPhaseAdapter, { parameters: { participants: 2 } }],
    ["rounds", oralMessages, oralAdapter, {}],
    ["random rounds", oralMessages, oralAdapter, { random: { runs: 10 } }],
  ])("has the result of the synchronous one: %s", async (_, model, adapter, options) => {
    const { seconds: _1, ...expected } = await conform(model, adapter, options);
    const { seconds: _2, async, ...actual } = await conform(model, sleepy(adapter), options);
    expect(actual).toEqual(expected);
    expect(async?.overlaps === null).toBe(model === oralMessages);
  });
});

describe("a loss of power", () => {
  const model = keepers({ faults: { powerLoss: { keeper: 1 }, restart: { keeper: 1 } } });
  /** Keeps each number in a file. `Sync` copies the count, and then fsyncs these paths. */
  const keeperThatSyncs = (paths: readonly string[]) => {
    const keeper: StartAsyncNode = async ({ nodes }, _, host) => {
      const fs = await host.import<typeof files>("node:fs");
      const read = (path: string) => (fs.existsSync(path) ? +fs.readFileSync(path, "utf8") : 0);
      let seen = false;
      if (host.life > 0) host.send(nodes["watcher"]!, "Back", { count: read("/count") });
      return {
        take: ({ tag }) => {
          seen ||= tag === "Seen";
          if (tag === "Add" && read("/count") === 0) {
            fs.writeFileSync("/count", "1");
            host.send(nodes["watcher"]!, "Count", { count: 1 });
          } else if (tag === "Sync" && read("/count") === 1) {
            fs.writeFileSync("/disk", "1");
            for (const path of paths) fs.fsyncSync(fs.openSync(path, "r"));
          }
        },
        state: () => ({ count: read("/count"), disk: read("/disk"), seen }),
      };
    };
    return asyncAdapter({ roles: { keeper, watcher: "model" } });
  };

  it("keeps on the simulated disk only what was fsynced", async () => {
    expect(await differenceIn(model, keeperThatSyncs(["/count", "/disk", "/"]))).toBeNull();
  });

  it("loses a file whose directory was not fsynced", async () => {
    expect(await differenceIn(model, keeperThatSyncs(["/count", "/disk"]))).toMatchObject({
      path: ["keeper request Add", "keeper timer Sync", "keeper power-loss"],
      actual: { state: { count: 0 } },
    });
  });
});

it("reports an infinite loop", async () => {
  expect(
    await callInChild(new URL("endless-node.ts", import.meta.url), conformEndlessNode),
  ).toMatch(/server, given Expire: a step has not ended after 1 s/);
});

it("reports a node that never becomes quiescent", async () => {
  const server: StartAsyncNode = () => {
    setInterval(() => {}, 10);
    return { take: () => {}, state: () => ({ holder: null }) };
  };
  await expect(
    conform(leases(), asyncAdapter({ roles: { client: "model", server } })),
  ).rejects.toThrow(/server, at its start: .* not quiescent .* interval of 10 ms is next/);
});
