/** A prolonged run fires each pending timer with `unref` once, however far off it is. */
import timers from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { simulate, type World, world, type WorldOptions } from "../../../checks/sim.ts";

const DAY = 86_400_000;

const outcomeOf = async (subject: World, options: WorldOptions = { runs: 5 }) => {
  const { property, problem, vacuity, refused = [] } = await simulate(subject, options);
  expect([problem, vacuity]).toEqual([null, []]);
  return property ?? refused.map(({ kind }) => kind);
};

describe.for([
  ["an idle system", null],
  ["a system with a heartbeat", 100],
] as const)("in %s, a daily clean-up", ([, heartbeat]) => {
  /** The clean-up removes what is older than `age`. The heartbeat keeps the session fresh. */
  const sessions = (age: number) =>
    world((w) => {
      const seen = new Map<string, number>();
      let isLost = false;
      w.host("a", async (host) => {
        await host.sleep(5);
        seen.set("admin", Date.now());
        if (heartbeat !== null) setInterval(() => seen.set("user", Date.now()), heartbeat);
        const sweep = () => {
          for (const [name, time] of seen)
            isLost ||= Date.now() - time > (name === "user" ? 1000 : age);
        };
        setInterval(() => void host.sleep(10).then(sweep), DAY).unref();
      });
      w.always("keeps its sessions", () => !isLost);
    });

  it("leaves nothing open if it is harmless", async () =>
    expect(await outcomeOf(sessions(7 * DAY))).toEqual([]));

  it("runs at its own time, with a token that replays it", async () => {
    const { property, schedule } = await simulate(sessions(DAY / 2), { runs: 5 });
    expect(property).toBe("keeps its sessions");
    expect(await outcomeOf(sessions(DAY / 2), { replay: schedule!.token })).toBe(property);
  });

  it("does not run for a token of version 5, or beyond a `duration`", async () => {
    expect(await outcomeOf(sessions(DAY / 2), { replay: "v5; 1; until 1000" })).toEqual([]);
    expect(await outcomeOf(sessions(DAY / 2), { runs: 5, duration: 1000 })).toEqual([]);
  });
});

it("fires every such timer, also one that is set through a promise or at the very start", async () => {
  const subject = world((w) => {
    const fired = new Set<string>();
    w.host("a", (host) => {
      setTimeout(() => fired.add("weekly"), 7 * DAY).unref();
      void timers.setTimeout(DAY, "daily", { ref: false }).then((name) => fired.add(name));
      return host.sleep(1).then(() => setInterval(() => {}, 100));
    });
    w.always("one is left", () => fired.size < 2);
  });
  expect(await outcomeOf(subject)).toBe("one is left");
});

describe("if skipping a day breaks a correct failure detector", () => {
  const detector = (cleanUp: (suspect: () => void) => void) =>
    world((w) => {
      let isSuspected = false;
      w.host("a", () => {
        let last = Date.now();
        const beat = () => {
          isSuspected ||= Date.now() - last > 3_600_000;
          last = Date.now();
        };
        setInterval(beat, 100);
        setInterval(() => cleanUp(() => (isSuspected = true)), DAY).unref();
      });
      w.always("suspects nobody", () => !isSuspected);
    });
  const FEW = { runs: 5, delays: [] };

  it("the timer fires early instead", async () =>
    expect(
      await outcomeOf(
        detector(() => {}),
        FEW,
      ),
    ).toEqual([]));

  it("the timer is open if it then reads the clock", async () =>
    expect(
      await outcomeOf(
        detector(() => void Date.now()),
        FEW,
      ),
    ).toEqual(["unreached-timer"]));

  it("the timer is open if it then does harm", async () =>
    expect(
      await outcomeOf(
        detector((suspect) => suspect()),
        FEW,
      ),
    ).toEqual(["unreached-timer"]));
});
