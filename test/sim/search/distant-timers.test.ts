/** A prolonged run fires each pending timer with `unref`, however far off it is. */
import timers from "node:timers/promises";
import { describe, expect, it } from "vitest";
import {
  consensus,
  type Host,
  simulate,
  type World,
  world,
  type WorldOptions,
} from "../../../checks/sim.ts";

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
    expect(await outcomeOf(sessions(365 * DAY))).toEqual([]));

  it("runs at its own time, with a token that replays it", async () => {
    const { property, schedule } = await simulate(sessions(DAY / 2), { runs: 5 });
    expect(property).toBe("keeps its sessions");
    expect(await outcomeOf(sessions(DAY / 2), { replay: schedule!.token })).toBe(property);
  });

  /** A world whose only host runs `job` daily. */
  const daily = (job: (charge: () => void, host: Host) => void) =>
    world((w) => {
      let charges = 0;
      w.host("a", async (host) => {
        setInterval(() => job(() => void charges++, host), DAY).unref();
        await host.sleep(5);
        if (heartbeat !== null) setInterval(() => {}, heartbeat);
      });
      w.always("charges nothing", () => charges === 0);
    });

  it("does not pass if it sets a long timer that does harm", async () => {
    const chained = daily((charge, host) => {
      void host.sleep(10).then(() => host.sleep(DAY / 12).then(charge));
    });
    expect(await outcomeOf(chained)).toEqual(
      heartbeat === null ? "charges nothing" : ["unreached-timer"],
    );
  });

  it.for([
    [["a"], []],
    [["a", "b"], ["unreached-timer"]],
  ])("that leads to I/O is open only if hosts could race: %j", async ([names, open]) => {
    const calling = world((w) => {
      const db = { sweep: () => {} };
      for (const name of names!)
        w.host(name, async (host) => {
          setInterval(() => void host.remote("db", db).sweep(), DAY).unref();
          await host.sleep(5);
          if (heartbeat !== null) setInterval(() => {}, heartbeat);
        });
    });
    expect([...new Set(await outcomeOf(calling))]).toEqual(open);
  });

  it("may set its own timer again, and is named by the pass", async () => {
    const nightly = world((w) => {
      w.host("a", async (host) => {
        const sweep = () => void setTimeout(sweep, DAY).unref();
        setTimeout(sweep, DAY / 5).unref();
        await host.sleep(5);
        if (heartbeat !== null) setInterval(() => {}, heartbeat);
      });
    });
    const { refused, assumptions } = await simulate(nightly, { runs: 5 });
    expect(refused).toBeUndefined();
    expect(assumptions).toContainEqual(expect.stringContaining("a's timer of 17,280,000 ms"));
  });

  it("is open if it undoes a goal, with a token that shows it", async () => {
    const forgetful = world((w) => {
      const orders = new Set<string>();
      w.host("a", async (host) => {
        setInterval(() => orders.clear(), DAY).unref();
        await host.sleep(5).then(() => orders.add("paid"));
        if (heartbeat !== null) setInterval(() => {}, heartbeat);
      });
      w.eventually("keeps the order", () => orders.has("paid"));
    });
    const { refused = [] } = await simulate(forgetful, { runs: 5 });
    expect(refused.map(({ kind }) => kind)).toEqual(["undone-goal"]);
    const [, replay] = /"(v6; .*?)"/.exec(refused[0]!.text)!;
    expect(await outcomeOf(forgetful, { replay: replay! })).toBe("keeps the order");
  });

  it("does not run for a token of version 5, or beyond a `duration`", async () => {
    expect(await outcomeOf(sessions(DAY / 2), { replay: "v5; 1; until 1000" })).toEqual([]);
    expect(await outcomeOf(sessions(DAY / 2), { runs: 5, duration: 1000 })).toEqual([]);
  });
});

it("an idle system fires a daily timer again", async () => {
  const subject = world((w) => {
    let days = 0;
    w.host("a", (host) => host.sleep(5).then(() => setInterval(() => days++, DAY).unref()));
    w.always("lasts a week", () => days < 8);
  });
  expect(await outcomeOf(subject)).toBe("lasts a week");
});

it("a goal may be false for a moment after a timer", async () => {
  const subject = world((w) => {
    let isWarm = false;
    w.host("a", () => {
      setInterval(() => (isWarm = true), 100);
      setInterval(() => (isWarm = false), 150);
      setInterval(() => (isWarm = false), DAY).unref();
    });
    w.eventually("is warm", () => isWarm);
  });
  expect(await outcomeOf(subject)).toEqual([]);
});

it("a consensus test names the timers that no run has fired", async () => {
  const compacting = (period: number) =>
    consensus({
      electionTimeout: 100,
      storage: "none",
      progress: "none",
      faults: { duplicate: 0 },
      start(node) {
        let height = 0;
        const append = () => {
          const block = { height: height++, command: node.nextCommand() };
          node.apply(block.command);
          for (const peer of node.peers) node.send(peer, block);
        };
        setInterval(() => {}, period);
        if (node.id === "n2") setInterval(append, 200);
        return {
          receive(_, block: { height: number; command: string }) {
            if (block.height !== height) return;
            node.apply(block.command);
            height++;
          },
        };
      },
    });
  const timersIn = async (period: number) =>
    (await simulate(compacting(period), { runs: 20 })).assumptions.filter((text) =>
      text.includes("timers of"),
    );

  expect(await timersIn(3_600_000)).toEqual([expect.stringContaining("3,600,000 ms")]);
  expect(await timersIn(500)).toEqual([]);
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
