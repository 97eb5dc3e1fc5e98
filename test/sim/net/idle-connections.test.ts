/** The fault `disconnect` on a connection that carries no data. */
import type * as Net from "node:net";
import { describe, expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";

/** A lock that lasts as long as its connection. Its holder works for 300 ms without traffic. */
const lockWorld = (stopsAtClose: boolean) =>
  world((w) => {
    const working = new Set<string>();
    w.host("locks", async (host) => {
      const { createServer } = await host.import<typeof Net>("node:net");
      let isHeld = false;
      createServer((socket) => {
        socket.on("error", () => {});
        if (isHeld) return void socket.end("no");
        isHeld = true;
        socket
          .on("close", () => (isHeld = false))
          .resume()
          .write("yes");
      }).listen(7);
    });

    for (const [name, start] of Object.entries({ a: 50, b: 200 }))
      w.host(name, { start }, async (host) => {
        const socket = (await host.import<typeof Net>("node:net")).connect(7, "locks");
        socket.on("error", () => stopsAtClose && working.delete(name));
        socket.on("data", (answer) => String(answer).startsWith("y") && working.add(name));
        await host.sleep(300);
        working.delete(name);
        socket.end();
      });
    w.always("one worker", () => working.size <= 1);
  });

const ONE_FAULT = { deviations: 1, delays: [5] };

describe("an idle connection", () => {
  it.for([1, { locks: 1 }, { a: 1 }])("breaks within the budget %o", async (disconnect) => {
    const faults = { disconnect };
    const { property, schedule } = await simulate(lockWorld(false), { ...ONE_FAULT, faults });
    expect([property, schedule?.deviations]).toEqual([
      "one worker",
      ["an idle connection of a to locks breaks"],
    ]);

    const replayed = await simulate(lockWorld(false), { faults, replay: schedule!.token });
    expect(replayed.property).toBe("one worker");
  });

  it("does not break on the budget of a third host, or in the run of an old token", async () => {
    const faults = { disconnect: { b: 1 } };
    expect((await simulate(lockWorld(false), { ...ONE_FAULT, faults })).property).toBeNull();

    const replay = "v5; 1; idle locks #1=disconnect a 1";
    const old = await simulate(lockWorld(false), { faults: { disconnect: 1 }, replay });
    expect(old.property).toBeNull();
  });

  it("breaks at both ends, so a holder that notices it passes", async () => {
    const report = await simulate(lockWorld(true), { ...ONE_FAULT, faults: { disconnect: 1 } });
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("breaks even if nothing else would ever happen", async () => {
    const subject = world((w) => {
      w.host("server", async (host) => {
        const { createServer } = await host.import<typeof Net>("node:net");
        createServer((socket) => socket.on("error", () => {})).listen(7);
      });
      w.host("client", { start: 50 }, async (host) => {
        (await host.import<typeof Net>("node:net")).connect(7, "server");
      });
    });
    const { reason } = await simulate(subject, { ...ONE_FAULT, faults: { disconnect: 1 } });
    expect(reason).toContain("ECONNRESET");
  });
});
