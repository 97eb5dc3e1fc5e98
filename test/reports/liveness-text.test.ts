/** The parts of a report on a liveness property, or on `alwaysPossible`, agree with each other. */
import { describe, expect, it } from "vitest";
import { check, follow } from "../../checks/index.ts";
import {
  alwaysPossible,
  always,
  become,
  eventually,
  leadsTo,
  Schema as S,
  vocabulary,
  type Model,
} from "../../models/language/protocol.ts";
import { isIn, seen, walkOn } from "../fuzz/liveness/graphs.ts";
import { viewOf } from "../pages/views.ts";
import { textOf } from "./check-text.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    client: { state: S.Struct({ asked: S.Boolean }), requests: { Ask: {} } },
    server: {
      state: S.Struct({ phase: S.Literal("idle", "served", "stuck") }),
      durable: [],
      receives: { Job: {} },
      timers: { Jam: {} },
    },
  },
});
const both = observe({ client: ({ asked }) => asked, server: ({ phase }) => phase });

/** Toy model: a server may block before it serves a request. A restart makes it idle again. */
const jamming: Model = model({
  name: "jamming",
  source: "none",
  population: () => ({ client: 1, server: 1 }),
  initial: { client: () => [become({ asked: false })], server: () => [become({ phase: "idle" })] },
  rules: {
    client: rules.client({
      Ask: ({ asked }, _, { nodes }) =>
        asked ? null : become({ asked: true }, to(nodes.server, "Job")),
    }),
    server: rules.server({
      Job: ({ phase }) => (phase === "idle" ? become({ phase: "served" }) : null),
      Jam: ({ phase }) => (phase === "idle" ? become({ phase: "stuck" }) : null),
    }),
  },
  properties: {
    served: leadsTo(
      both,
      ({ client }) => client.includes(true),
      ({ client, server }) => server.includes("served") || !client.includes(true),
    ),
    possible: alwaysPossible(both, ({ server }) => server.includes("served")),
  },
  scenarios: {
    plain: { parameters: {} },
    restarts: { parameters: {}, faults: { crash: { server: 1 }, restart: 1 } },
    "client-crashes": { parameters: {}, faults: { crash: { client: 1 } } },
  },
  bugs: { same: { breaks: "served", in: "plain", length: 2 } },
});

describe("a goal of `alwaysPossible` that becomes unreachable", () => {
  const possible = (scenario: string) => textOf(jamming, { scenario, properties: ["possible"] });

  it("is reported as reachable up to the step that makes it unreachable", async () => {
    const text = await possible("plain");
    expect(text).toContain("at the start the goal was still reachable");
    expect(text).toContain("possible holds initially, and step 1 violates it");
    const view = await viewOf(jamming, { scenario: "plain", bug: "same" });
    expect(view.timelines).toEqual({ served: "holds initially, is pending from step 1 on" });
  });

  it("stays unreachable from that step on, also in a longer run", () => {
    const { trace } = follow(jamming, "0.1.0", { properties: ["possible"] });
    expect(trace.why?.truths[0]?.holds).toEqual([true, false, false]);
  });

  it("is reported as reachable through a fault only if a fault would help", async () => {
    expect(await possible("restarts")).toContain("the goal is now reachable only through a fault");
    expect(await possible("plain")).toContain("the goal is now unreachable");
    expect(await possible("client-crashes")).toContain("the goal is now unreachable");
  });

  it("is attributed to the nodes that the property observes", async () => {
    expect(await possible("plain")).toMatch(/involving server .*FAIL .* server: phase = stuck/);
  });
});

describe("a liveness property", () => {
  it("is attributed to both the waiting node and the node that it waits for", async () => {
    const { counterexample } = await check(jamming, { properties: ["served"] });
    expect(counterexample?.why?.nodes).toEqual(["client", "server"]);
  });

  it("is shown as pending between trigger and goal in another property's trace", async () => {
    const properties = {
      safe: always(seen, isIn(0, 1, 2, 3)),
      answered: leadsTo(seen, isIn(1), isIn(3)),
      reached: eventually(seen, isIn(2)),
    };
    const walk = walkOn({ edges: { Walk: { 0: 1, 1: 2, 2: 3, 3: 4 } }, properties });
    const text = await textOf(walk);
    expect(text).toContain(
      "answered holds initially, is pending from step 1, holds from step 3 on",
    );
    expect(text).toContain("reached holds from step 2 on");
  });

  it.each([
    [{ 0: 1, 1: 2, 2: 0 }, 0, "3 steps, all in a loop"],
    [{ 0: 1, 1: 2, 2: 1 }, 1, "3 steps, the last 2 in a loop"],
    [{ 0: 1, 1: 2, 2: 4 }, 3, "3 steps"],
  ])(
    "has the same lasso length in the verdict, the table and the trace: %j",
    async (Walk, loop, words) => {
      const walk = walkOn({ edges: { Walk }, properties: { kept: eventually(seen, isIn(3)) } });
      const text = await textOf(walk);
      expect(text).toContain(
        `by a run that ${loop === 3 ? "stops for good" : "loops forever"} (3 steps)`,
      );
      expect(text).toContain(`kept eventually violated after ${words} counterexample: 3 steps`);
      expect((await check(walk)).properties[0]?.lasso).toEqual({ length: 3, loop });
    },
  );

  it("has the full lasso length if its prefix is not a shortest path to the cycle", async () => {
    const properties = { answered: leadsTo(seen, isIn(2), isIn(0)) };
    const report = await check(walkOn({ edges: { Walk: { 0: 1, 1: 2, 2: 1 } }, properties }));
    expect(report.counterexample).toMatchObject({ length: 4, loop: 2 });
    expect(report.properties[0]?.lasso).toEqual({ length: 4, loop: 2 });
  });
});

it("the report points to a second property that a bug violates besides its target", async () => {
  const text = await textOf(jamming, { bug: "same" });
  expect(text).toContain("Also violated: possible; --property possible");
});
