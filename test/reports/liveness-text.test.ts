/** The parts of a report on a liveness property, or on `alwaysPossible`, agree with each other. */
import { Schema as S } from "@effect/schema";
import { describe, expect, it } from "vitest";
import { check, follow } from "../../checks/index.ts";
import {
  alwaysPossible,
  always,
  become,
  eventually,
  leadsTo,
  vocabulary,
  type Model,
} from "../../models/language/protocol.ts";
import { isIn, seen, walkOn } from "../fuzz/promises/graphs.ts";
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

/** A server that may jam before it serves. A restart would make it idle again. */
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

describe("a goal that gets out of reach", () => {
  const possible = (scenario: string) => textOf(jamming, { scenario, properties: ["possible"] });

  it("is possible up to the step into the trap", async () => {
    const text = await possible("plain");
    expect(text).toContain("at the start there was still a way");
    expect(text).toContain("possible holds at first, and step 1 breaks it");
    const view = await viewOf(jamming, { scenario: "plain", bug: "same" });
    expect(view.courses).toEqual({ served: "holds at first, is pending from step 1 on" });
  });

  it("is out of reach from that step on, also in a longer run", () => {
    const { trace } = follow(jamming, "0.1.0", { properties: ["possible"] });
    expect(trace.why?.truths[0]?.holds).toEqual([true, false, false]);
  });

  it("is said to be in reach of a fault only if one would help", async () => {
    expect(await possible("restarts")).toContain("only a fault could lead there now");
    expect(await possible("plain")).toContain("nothing leads there now");
    expect(await possible("client-crashes")).toContain("nothing leads there now");
  });

  it("is missed by the nodes that it speaks of", async () => {
    expect(await possible("plain")).toContain("broken by server: server stuck");
  });
});

describe("a liveness property", () => {
  it("is broken also by the node that it waits for", async () => {
    const { counterexample } = await check(jamming, { properties: ["served"] });
    expect(counterexample?.why?.nodes).toEqual(["client", "server"]);
  });

  it("is pending from its trigger to its goal, and does not fail in another's trace", async () => {
    const properties = {
      safe: always(seen, isIn(0, 1, 2, 3)),
      answered: leadsTo(seen, isIn(1), isIn(3)),
      reached: eventually(seen, isIn(2)),
    };
    const walk = walkOn({ edges: { Walk: { 0: 1, 1: 2, 2: 3, 3: 4 } }, properties });
    const text = await textOf(walk);
    expect(text).toContain("answered holds at first, is pending from step 1, holds from step 3 on");
    expect(text).toContain("reached holds from step 2 on");
  });

  it.each([
    [{ 0: 1, 1: 2, 2: 0 }, 0, "3 actions, a loop from the start"],
    [{ 0: 1, 1: 2, 2: 1 }, 1, "3 actions, the last 2 in a loop"],
    [{ 0: 1, 1: 2, 2: 4 }, 3, "3 actions"],
  ])("has one length in the verdict, the table and the trace: %j", async (Walk, loop, words) => {
    const walk = walkOn({ edges: { Walk }, properties: { kept: eventually(seen, isIn(3)) } });
    const text = await textOf(walk);
    expect(text).toContain(`a fair infinite run, which takes ${words}`);
    expect(text).toContain(`kept eventually violated after ${words} counterexample: 3 actions`);
    expect((await check(walk)).properties[0]?.lasso).toEqual({ length: 3, loop });
  });

  it("has that length also where its prefix is no shortest path to the loop", async () => {
    const properties = { answered: leadsTo(seen, isIn(2), isIn(0)) };
    const report = await check(walkOn({ edges: { Walk: { 0: 1, 1: 2, 2: 1 } }, properties }));
    expect(report.counterexample).toMatchObject({ length: 4, loop: 2 });
    expect(report.properties[0]?.lasso).toEqual({ length: 4, loop: 2 });
  });
});

it("a property that a bug violates beside its own has one status", async () => {
  const text = await textOf(jamming, { bug: "same" });
  expect(text).toContain(
    "violated after 1 action one counterexample is shown; --property possible",
  );
});
