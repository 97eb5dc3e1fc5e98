/** The commands other than `check`, on a model that lists and watches. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { followLink } from "../../../checks/analyses/play/follow-link.ts";
import { follow } from "../../../checks/analyses/simulate/follow.ts";
import { simulate } from "../../../checks/analyses/simulate/simulate.ts";
import { conform } from "../../../checks/conform/conform.ts";
import { diagnose } from "../../../checks/index.ts";
import { sentenceOf } from "../../../checks/reports/trace/steps-text.ts";
import { replayTrace } from "../../../checks/semantics/traces/replay.ts";
import { validate } from "../../../checks/validate/validate.ts";
import type { AdapterOf, NodeOf, SendOf } from "../../../impl/adapter.ts";
import {
  always,
  become,
  int,
  type LogLine,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import controller from "./store-controller.ts";

type Controller = typeof controller;
const BUG = "merges-the-listing";

describe("a run with a broken watch", () => {
  it("is told, and replays from its steps and from its path", async () => {
    const report = await check(controller, { bug: BUG });
    const trace = report.counterexample!;
    const replayed = replayTrace(controller, { ...report, counterexample: trace });

    expect(trace.steps.map(sentenceOf).join()).toContain("(a compaction");
    expect(JSON.stringify([trace.pending, trace.steps.map(({ sends }) => sends)])).not.toContain(
      "BreakWatch",
    );
    expect(JSON.stringify(trace)).not.toContain("~");
    expect(replayed.outcome).toBe("violates");
    expect(follow(controller, trace.path!, { bug: BUG }).trace.steps).toEqual(trace.steps);
  });

  it("can be played, with a listing in pages after it", () => {
    const faults = { brokenWatch: 1, pagedList: 1 };
    const model = {
      ...controller,
      scenarios: { only: { parameters: { controllers: 1 }, faults } },
      bugs: {},
    };
    const moves = [
      "deliver List from controller to pods",
      "deliver PodsListed {values: [[a, running]], versions: [[a, 1]], revision: 1, operation: list} from pods to controller",
      "deliver Watch {after: 1} from controller to pods",
      "break the watch of controller at pods",
      "deliver PodsWatchBroken {operation: watch} from pods to controller",
      "deliver List from controller to pods, page ends after key 1",
    ];
    const { trace } = followLink(model, { model: "controller", moves });
    expect(trace.steps.map(sentenceOf)).toContain("pods breaks the watch of controller");
    expect(trace.steps.flatMap(({ storeFault }) => storeFault ?? [])).toEqual([
      { brokenWatch: true },
      { pagedList: 2 },
    ]);
  });

  it("is found by random runs", async () => {
    expect(
      (await simulate(controller, { guided: false, bug: BUG, seed: 1, runs: 300 })).verdict,
    ).toBe("violated");
  });
});

describe("the diagnosis of a search that does not finish", () => {
  it("does not blame the events of a watch, which have a cap", async () => {
    const { model, observe, stores } = vocabulary({
      parameters: S.Struct({}),
      stores: { flags: { key: S.Literal("k"), value: int(0, 1), compare: "value" } },
      roles: { client: { state: S.Struct({ ticks: S.Int }), timers: { Tick: {} } } },
    });
    const { flags } = stores;
    const counting = model({
      name: "counting",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: { client: () => [become({ ticks: 0 }, flags.watch(), flags.write("k", 0))] },
      rules: {
        client: {
          Tick: ({ ticks }) => become({ ticks: ticks + 1 }),
          FlagsWritten: (node) => become(node, flags.write("k", 0)),
          FlagsChanged: (node) => become(node),
        },
      },
      properties: { fine: always(observe({ client: () => 0 }), () => true) },
      scenarios: { only: { parameters: {} } },
    });
    const options = { maxStates: 200 };
    const { diagnosis } = await diagnose(counting, options, await check(counting, options));
    const blamed = diagnosis!.growth.flatMap(({ parts }) => parts.map(({ name }) => name));
    expect(blamed).toEqual(["client.ticks"]);
  });
});

describe("a controller's code", () => {
  const list: SendOf<Controller> = { to: "pods", tag: "List", fields: {} };
  const start = (clears: boolean): NodeOf<Controller, "controller"> => {
    const cache = new Set<"a" | "b">();
    return {
      sent: [list],
      state: () => ({ cache: new Set(cache) }),
      restarted: () => start(clears),
      take: (event) => {
        if (event.tag === "PodsListed") {
          if (clears) cache.clear();
          for (const key of event.fields.values.keys()) cache.add(key);
          return [{ to: "pods", tag: "Watch", fields: { after: event.fields.revision } }];
        }
        if (event.tag !== "PodsChanged") return [list];
        for (const { key, value } of event.fields.changes)
          if (value === undefined) cache.delete(key);
          else cache.add(key);
        return [];
      },
    };
  };
  const adapter = (clears: boolean): AdapterOf<Controller> => ({
    roles: { pods: "model", user: "model", controller: () => start(clears) },
  });

  it.each(["broken", "restarts"])("conforms in the scenario %s", async (scenario) => {
    const { verdict } = await conform(controller, adapter(true), { scenario });
    expect(verdict).toBe("conforms-within-bounds");
  });

  it("differs if it keeps a pod that a new listing lacks", async () => {
    const { verdict } = await conform(controller, adapter(false), { scenario: "broken" });
    expect(verdict).toBe("differs");
  });
});

describe("a log of the clients", () => {
  const lines: readonly LogLine[] = [
    { node: "controller", on: "PodsListed", state: { cache: ["a"] } },
    { node: "user", on: "Remove" },
    { node: "controller", on: "PodsWatchBroken" },
    { node: "controller", on: "PodsListed", state: { cache: [] } },
  ];
  const unlogged = ["pods.List", "pods.Watch", "pods.Delete", "pods.BreakWatch"];
  const verdictIn = async (scenario: string) =>
    (await validate(controller, [lines], { scenario, unlogged, maxUnlogged: 5 })).verdict;

  it("is explained by a broken watch only if the scenario has that fault", async () => {
    expect([await verdictIn("broken"), await verdictIn("calm")]).toEqual([
      "explained",
      "not-explained",
    ]);
  });
});
