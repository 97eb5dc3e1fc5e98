/** The option `failures`: a search that goes on past its first violation. */
import { expect, it } from "vitest";
import { NO_UNCAUGHT_ERROR } from "../../../checks/results/constants.ts";
import { assertHolds, simulate, world, type WorldReport } from "../../../checks/sim.ts";
import { searchPrimary } from "../consensus/primary.ts";
import threeBugs, { latency } from "./three-bugs.ts";

const OPTIONS = { failures: 5, runs: 80 };
const namesOf = ({ failures }: WorldReport) => failures?.map(({ property }) => property);

it("lists each property and each line that throws once, with a token that replays it", async () => {
  const report = await simulate(threeBugs, OPTIONS);

  expect(namesOf(report)).toEqual(["prompt", NO_UNCAUGHT_ERROR, NO_UNCAUGHT_ERROR]);
  expect(new Set(report.failures!.map(({ source }) => source)).size).toBe(3);
  for (const { property, reason, token, runs, deviations, after } of report.failures!) {
    expect([runs > 1, deviations.length, after]).toEqual([true, 1, undefined]);
    expect(await simulate(threeBugs, { replay: token })).toMatchObject({ property, reason });
  }
});

it("has the counterexample of a search for one failure, and ends at its limit", async () => {
  const one = await simulate(threeBugs);
  const two = await simulate(threeBugs, { failures: 2 });

  expect(one).not.toHaveProperty("failures");
  expect(two.schedule).toEqual(one.schedule);
  expect(two.failures).toMatchObject([{ firstRun: one.search.runs }, {}]);
  expect(two.search.runs).toBeLessThan(100);
});

it("does not shrink an error to another error", async () => {
  const subject = world((w) =>
    w.host("a", async (host) => {
      if ((await latency(host)) > 2) throw new Error("late");
      throw new Error("on time");
    }),
  );

  const { failures } = await simulate(subject, OPTIONS);

  expect(failures).toMatchObject([
    { reason: expect.stringContaining("on time"), token: "v6; 1" },
    { reason: expect.stringContaining("late") },
  ]);
});

/** Every run has the shallow failure, before a late reply can violate "deep". */
const layered = (shallow: "property" | "error" | null, hasDeepBug = true) =>
  world((w) => {
    let hasStarted = false;
    let took = 0;
    w.host("a", () => {
      hasStarted = true;
      if (shallow === "error") throw new Error("at once");
    });
    w.host("b", { start: 100 }, async (host) => void (took = await latency(host)));
    w.always("shallow", () => shallow !== "property" || !hasStarted);
    w.always("deep", () => !hasDeepBug || took <= 2);
  });

it.for([
  ["property", "shallow"],
  ["error", NO_UNCAUGHT_ERROR],
] as const)("finds a failure behind a shallow %s", async ([kind, shallow]) => {
  const { failures, search } = await simulate(layered(kind), OPTIONS);

  expect(failures).toMatchObject([
    { property: shallow, token: "v6; 1", runs: search.runs },
    { property: "deep", after: [shallow] },
  ]);

  expect(failures![1]!.token).toMatch(/^v6; \d+; past 1/);

  // The token fails until both bugs are fixed.
  const violated = [];
  for (const subject of [layered(kind), layered(null), layered(kind, false), layered(null, false)])
    violated.push((await simulate(subject, { replay: failures![1]!.token })).property);
  expect(violated).toEqual(["deep", "deep", shallow, null]);
});

it("lets no consequence of a failure displace another failure, or end the search", async () => {
  const subject = world((w) => {
    let took = 0;
    let state: { isFine: boolean } | null = { isFine: true };
    w.host("a", async (host) => {
      took = await latency(host);
      await host.sleep(1);
      state = null;
    });
    w.always("cause", () => took !== 2);
    w.always("effect", () => took !== 2);
    w.always("other", () => took <= 2);
    w.always("throws later", () => state!.isFine);
  });

  const report = await simulate(subject, { failures: 2 });

  expect(namesOf(report)).toEqual(["cause", "other"]);
  expect(report.warnings).toEqual([]);
});

it("keeps what it has found at an interrupt", async () => {
  const stop = new AbortController();
  const onRuns = (runs: number): void => void (runs === 60 && stop.abort());

  const report = await simulate(threeBugs, { failures: 5, signal: stop.signal, onRuns });

  expect(report).toMatchObject({ verdict: "violated", stopped: "interrupt" });
  expect(report.failures).toHaveLength(3);
});

it.for([
  [0, 1000],
  [1, 1000],
  [1, 8],
] as const)(
  "keeps the failure of an interrupted run (%i crashes, %i runs)",
  async ([life, runs]) => {
    const stop = new AbortController();
    const subject = world((w) => {
      let isBroken = false;
      w.always("whole", () => !isBroken);
      w.host("a", async (host) => {
        isBroken = host.life === life;
        await host.sleep(10);
        if (isBroken) stop.abort();
        await host.sleep(10);
      });
    });

    const report = await simulate(subject, {
      failures: 3,
      runs,
      faults: { crash: 1 },
      signal: stop.signal,
    });

    expect(report).toMatchObject({ verdict: "violated", property: "whole", stopped: "interrupt" });
  },
);

it("keeps what it has found when its time budget is spent", async () => {
  const report = await simulate(layered("property"), { failures: 5, timeBudget: 1e-6 });

  expect(report).toMatchObject({ verdict: "violated", property: "shallow" });
  expect(report.assumptions.join()).toContain("timeBudget");
});

it.for([true, false])(
  "lists no failure that does not recur (beside a real one: %s)",
  async (hasBug) => {
    let lateRuns = 0;
    const subject = world((w) => {
      let isFluke = false;
      let took = 0;
      w.host("a", async (host) => {
        took = await latency(host);
        isFluke = took > 2 && lateRuns++ === 0;
      });
      w.always("real", () => !hasBug || took !== 2);
      w.always("fluke", () => !isFluke);
    });

    const report = await simulate(subject, { failures: 5, deviations: 1 });

    expect(report.verdict).toBe(hasBug ? "violated" : "invalid-model");
    expect(namesOf(report)).toEqual(hasBug ? ["real"] : undefined);
    expect(report.problem?.message ?? report.warnings[0]).toContain(
      "two runs of one schedule differ",
    );
  },
);

it("shows the failures in a failing test", async () => {
  await expect(assertHolds(threeBugs, OPTIONS)).rejects.toThrow(
    /3\. no uncaught error, at \S+three-bugs.ts:\d+: in \d+ of 80 runs.*assertHolds\(world, \{ replay: "[^"]+" \}\)/s,
  );
});

it("goes on past a stale read of a consensus test", async () => {
  const report = await searchPrimary(
    (node) => (node.id === "n3" ? { receive: () => {} } : { read: () => [] }),
    {},
    { failures: 3, runs: 1 },
  );

  expect(report.failures).toMatchObject([
    { property: "linearizable reads", reason: expect.stringContaining("an empty log") },
    { property: "progress", reason: expect.stringContaining("n3 has applied only 0") },
  ]);
});
