/** Tests `validate` on a model with time. A unit is 100 ms: a lease lasts 500, and 400 for its client. */
// oxlint-disable prefer-add-event-listener, require-post-message-target-origin
import { describe, expect, it } from "vitest";
import { validate } from "../../checks/validate/validate.ts";
import type { ValidateOptions } from "../../checks/results/validate-report.ts";
import { explainedBy, type ExplainedByOptions, simulate, world } from "../../checks/sim.ts";
import { lease } from "./lease.ts";
import { validateNodes } from "./logs.ts";

const UNIT = { unit: 100 };
const line = (on: string, at?: number, more = {}) => ({ on, at, ...more });
const granted = (token: number, at?: number) => line("Acquire", at, { state: { token } });
const holds = (at?: number) => line("Grant", at, { state: { phase: "holding" } });

/** The first client gets a lease at its time 0, and then does more. */
const afterGrant = (more: readonly object[], options: ValidateOptions = UNIT) =>
  validateNodes(
    lease,
    { server: [granted(1, 70_001)], client1: [line("Lock", 0), holds(3), ...more] },
    options,
  );

const outcomeOf = async (validated: ReturnType<typeof validate>) => {
  const { verdict, rejection } = await validated;
  return rejection?.reasons.map(({ text }) => text).join() ?? verdict;
};

describe("a line with a time", () => {
  it.each([376, 399, 400, 431.5, 9000])("may fire a timeout at %d", async (at) => {
    expect(await outcomeOf(afterGrant([line("Expire", at)]))).toBe("explained");
  });

  it("may not fire a timeout earlier than jitter allows", async () => {
    expect(await outcomeOf(afterGrant([line("Expire", 280)]))).toBe(
      "Expire is not enabled: its guard last read left = 1.2; " +
        "by the clock of client1 the line is 120 ms too early, and jitter allows 25 ms",
    );
    expect(await outcomeOf(afterGrant([line("Expire", 399)], { ...UNIT, jitter: 0 }))).toContain(
      "1 ms too early",
    );
    expect(await outcomeOf(afterGrant([line("Expire", 280)], { ...UNIT, jitter: 120 }))).toBe(
      "explained",
    );
  });

  it("may not use a lease after its end, however often it does, unless it may pause", async () => {
    const uses = (until: number) =>
      Array.from({ length: until - 390 }, (_, at) => line("Use", 390 + at));
    expect(await outcomeOf(afterGrant(uses(425)))).toBe("explained");
    expect(await outcomeOf(afterGrant(uses(430)))).toBe(
      "Expire was due 26 ms earlier by the clock of client1, and would have changed what Use does; " +
        "jitter allows 25 ms; --scenario pauses lets a client pause",
    );
    const { verdict, assumptions } = await afterGrant(uses(430), { ...UNIT, scenario: "pauses" });
    expect(verdict).toBe("explained");
    expect(assumptions).toContain("a client that misses one was paused");
  });

  it("may not take a grant that comes too late, or give one too early", async () => {
    const late = { server: [granted(1, 0)], client1: [line("Lock", 0), holds(450)] };
    expect(await outcomeOf(validateNodes(lease, late, UNIT))).toContain("50 ms too late");
    const clients = { client1: [line("Lock", 0)], client2: [line("Lock", 0)] };
    const twice = (...lines: object[]) =>
      validateNodes(lease, { server: [granted(1, 0), ...lines], ...clients }, UNIT);
    expect(await outcomeOf(twice(granted(2, 490)))).toBe("explained");
    expect(await outcomeOf(twice(granted(2, 400)))).toContain("100 ms too early");
    expect(await outcomeOf(twice(line("Restart", 200), granted(2, 400)))).toContain("too early");
    // A clock that begins again says nothing of the time that the node was down.
    expect(await outcomeOf(twice(line("Restart", -900), granted(2, -899)))).toBe("explained");
  });

  it("points to the request that the model ignores, if the server logs no state", async () => {
    const server = [0, 300, 900].map((at, count) =>
      line("Acquire", at, { from: `client${1 + (count % 2)}` }),
    );
    const client = (token: number) => [
      line("Lock", 0),
      line("Grant", 5, { from: "server", fields: { token } }),
    ];
    const logs = {
      server,
      client1: [...client(1), line("Expire", 400), line("Lock", 900)],
      client2: client(2),
    };
    expect(await outcomeOf(validateNodes(lease, logs, UNIT))).toContain(
      "it ignores the message at server:2",
    );
  });

  it("may round a countdown either way, but no further", async () => {
    const outcomes = [1, 2, 2.5, 3, 4].map((left) =>
      outcomeOf(afterGrant([line("Use", 150, { state: { left } })])),
    );
    expect((await Promise.all(outcomes)).map((outcome) => outcome === "explained")).toEqual([
      false,
      true,
      true,
      true,
      false,
    ]);
  });

  it("bounds the time of unlogged steps", async () => {
    const options = { ...UNIT, unlogged: ["Expire"] };
    expect(await outcomeOf(afterGrant([line("Lock", 410)], options))).toBe("explained");
    expect(await outcomeOf(afterGrant([line("Lock", 300)], options))).not.toBe("explained");
    expect(await outcomeOf(afterGrant([line("Use", 500)], options))).toContain("Expire was due");
  });

  it("finds when an unlogged step began a countdown, between whole units", async () => {
    const client1 = [{ at: 0, state: {} }, holds(1000), line("Use", 1350), line("Expire", 1355)];
    const options = { ...UNIT, unlogged: ["Lock"] };
    expect(
      await outcomeOf(validateNodes(lease, { server: [granted(1, 0)], client1 }, options)),
    ).toBe("explained");
  });

  it("may come from a mapping", async () => {
    const mapping = { ...UNIT, at: ({ time }: { time: string }) => Date.parse(time) };
    const lines = (end: string) => [
      { node: "client1", on: "Lock", time: "2030-01-31T12:00:00.100Z" },
      { node: "client1", on: "Expire", time: `2030-01-31T12:00:00.${end}Z` },
    ];
    expect(await outcomeOf(validate(lease, lines("500"), { mapping }))).toBe("explained");
    expect(await outcomeOf(validate(lease, lines("400"), { mapping }))).toContain("too early");
    expect(await outcomeOf(validate(lease, lines("400"), UNIT))).toBe("explained");
  });

  it.each([
    [line("Use", 5), {}, "server:1: at: say how many milliseconds"],
    [line("Use", -100), UNIT, "client1:3: at: the clock of client1 goes back by 103 ms"],
    [{ on: "Use", at: "noon" }, UNIT, "client1:3: at: expected milliseconds"],
  ])("is refused as %j with %j", async (last, options, message) => {
    await expect(afterGrant([last], options)).rejects.toThrow(message);
  });
});

describe("a verdict", () => {
  const client = (token: number) => [
    line("Lock"),
    holds(),
    line("Use", undefined, { state: { token } }),
    line("Expire"),
  ];
  const write = (token: number) => ({ on: "Write", fields: { token } });
  const logs = {
    server: [granted(1), granted(2)],
    client1: client(1),
    client2: client(2),
    store: [write(2), write(1)],
  };

  it("searches for the time, judges the invariants of one node, and names the rest", async () => {
    const { verdict, properties, assumptions, refused } = await validateNodes(lease, logs);
    expect([verdict, refused]).toMatchObject(["explained", [{ kind: "no-common-clock" }]]);
    expect(properties.map(({ status }) => status)).toEqual(["not-judged", "not-judged", "holds"]);
    expect(assumptions).toEqual(
      expect.arrayContaining([
        "any whole units of time pass around a line that has no time (at and unit)",
        "timers fire by their deadlines",
        "messages arrive within the delay",
        "clocks drift no more than the scenario allows",
        "exclusive and unexpired hold, which the logs cannot decide without a common clock",
      ]),
    );
    const { violation } = await validateNodes(lease, logs, { bug: "unfenced" });
    expect(violation).toEqual({
      property: "fenced",
      at: { node: "store", file: "store", line: 2 },
    });
  });

  it("reports no violation that depends on a guess, such as which write came first", async () => {
    const writes = (...store: object[]) =>
      validateNodes(
        lease,
        { ...logs, client1: client(2), client2: client(1), store },
        { bug: "unfenced" },
      );
    expect((await writes({ on: "Write" }, { on: "Write" })).verdict).toBe("explained");
    expect((await writes({ on: "Write" }, write(1))).verdict).toBe("violated");
  });

  it("judges several nodes in an ordered log, unless it would need their clocks", async () => {
    const both = [1, 2].flatMap((token) => [
      { node: `client${token}`, ...line("Lock") },
      { node: "server", ...granted(token) },
      { node: `client${token}`, ...holds() },
    ]);
    const only = (name: string) =>
      validate(lease, both, { mapping: { ordered: true }, properties: [name] });
    expect((await only("exclusive")).verdict).toBe("violated");
    expect((await only("unexpired")).properties).toMatchObject([{ status: "not-judged" }]);
  });
});

/** Its lines are an adapter's events, without times. */
const lockWorld = (
  { server = 500, client = 400, expires = true },
  options: ExplainedByOptions = UNIT,
) =>
  world((w) => {
    const log = (tag: string, more = {}) =>
      console.log(JSON.stringify({ kind: "any", round: 0, tag, ...more }));
    w.host("server", () => {
      const channel = new BroadcastChannel("lock");
      let [until, token] = [0, 0];
      channel.onmessage = ({ data: { from } }) => {
        if (from === undefined) return;
        if (performance.now() < until) return log("Acquire", { from, state: { token } });
        until = performance.now() + server;
        log("Acquire", { from, state: { token: ++token }, sends: [{ to: [from], tag: "Grant" }] });
        channel.postMessage({ to: from, token });
      };
    });
    for (const [name, start] of [
      ["client1", 50],
      ["client2", server + 100],
    ] as const)
      w.host(name, { start }, () => {
        const channel = new BroadcastChannel("lock");
        channel.onmessage = ({ data: { to, token } }) => {
          if (to === name) log("Grant", { fields: { token } });
        };
        log("Lock");
        channel.postMessage({ from: name });
        if (expires) setTimeout(() => log("Expire"), client);
      });
    w.logs("follows the model", explainedBy(lease, options));
  });

describe("in a world", () => {
  const ONCE = { deviations: 0 };

  it("the simulator gives the times, and the report names what is not checked", async () => {
    const report = await simulate(lockWorld({}), { deviations: 1 });
    expect(report.verdict).toBe("holds-within-bounds");
    expect(report.assumptions).toContain("timers fire by their deadlines");
    expect(report.assumptions.join()).not.toMatch(/common clock|no time/);
    expect(JSON.stringify(await simulate(lockWorld({ client: 300 }), ONCE))).toContain(
      "100 ms too early",
    );
  });

  it("invariants are judged in the true order, with the clocks of all hosts", async () => {
    const verdictOf = async (program: object, options: ExplainedByOptions) =>
      (await simulate(lockWorld({ ...program, expires: false }, { ...UNIT, ...options }), ONCE))
        .verdict;
    expect(await verdictOf({}, { properties: ["exclusive"] })).toBe("violated");
    expect(await verdictOf({}, { properties: ["unexpired"] })).toBe("nothing-found");
    expect(
      await verdictOf({ server: 0 }, { properties: ["unexpired"], bug: "grants-always" }),
    ).toBe("violated");
  });
});
