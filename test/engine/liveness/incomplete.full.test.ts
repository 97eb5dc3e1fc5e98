/** Liveness violations in models that are far too large to finish. */
import { describe, expect, it } from "vitest";
import { check, replay, type CheckOptions, type Trace } from "../../../checks/index.ts";
import * as language from "../../../models/language/protocol.ts";
import { become, int, type Model, Schema as S } from "../../../models/language/protocol.ts";
import { temporaryFolder } from "../../cli/strategos.ts";
import { eagerLiveness } from "../../support/looks.ts";
import { expectSameOnThreads } from "../../support/threads.ts";
import { QuietFolder, timeless } from "../checkpoint/resumed.ts";

const { model, observe, rules, to, forEach } = language.vocabulary({
  parameters: S.Struct({}),
  roles: {
    client: { state: S.Struct({ done: S.Boolean }), receives: { NotYet: {} } },
    server: { state: S.Struct({}), receives: { Ask: {} } },
    meter: { state: S.Struct({ count: int(0, 99) }), requests: { Count: {} } },
  },
});
const seen = observe({ client: ({ done }) => done, meter: ({ count }) => count });
const done = language.eventually(seen, ({ client }) => client[0]!);

/** A client asks forever in vain. Six meters, which need not count, make 10^12 states. */
const livelock = (scenario: object = {}, properties: object = { done }): Model =>
  model({
    name: "livelock",
    source: "a test",
    population: () => ({ client: 1, server: 1, meter: 6 }),
    initial: {
      client: ({ nodes }) => [become({ done: false }, to(nodes.server, "Ask"))],
      server: () => [become({})],
      meter: () => [become({ count: 0 })],
    },
    rules: {
      client: rules.client({ NotYet: (node, { from }) => become(node, to(from, "Ask")) }),
      server: rules.server({ Ask: (node, { from }) => become(node, to(from, "NotYet")) }),
      meter: rules.meter({
        Count: ({ count }) => (count < 99 ? become({ count: count + 1 }) : null),
      }),
    },
    properties: { ...properties },
    scenarios: { large: { parameters: {}, unfair: ["Count"], ...scenario } },
  });

/** Interrupts a search once it has expanded some states. */
const interrupted = (): CheckOptions => {
  const controller = new AbortController();
  return {
    signal: controller.signal,
    onProgress: ({ states, frontier }) => void (states - frontier > 50 && controller.abort()),
  };
};

describe("without any limit", () => {
  it("a short lasso ends the search, and leaves the other properties unknown", async () => {
    const sane = language.always(seen, ({ meter }) => meter.length === 6);
    const starts = language.eventually(seen, ({ meter }) => meter[0] === 0);
    const subject = livelock({}, { sane, starts, done });
    const report = await check(subject);
    expect(report).toMatchObject({ property: "done", stopped: null, notLeast: "size" });
    expect(report.counterexample).toMatchObject({ length: 2, loop: 0 });
    expect(report.properties.map(({ status }) => status)).toEqual([
      "unknown",
      "unknown",
      "violated",
    ]);
    expect(replay(subject, JSON.parse(JSON.stringify(report)) as Trace).outcome).toBe("violates");
  });

  it.each([
    ["symmetry", livelock({ symmetric: true }), "symmetric"],
    ["forEach", livelock({ symmetric: true }, { done: forEach("meter", done) }), "symmetric"],
    ["--reduce", livelock({ reduce: true }), "reduce"],
  ])("so it does with %s", async (_, subject, reduction) => {
    const report = await check(subject, eagerLiveness(2));
    expect(report).toMatchObject({ verdict: "violated", stopped: null });
    expect(report.fallbacks![0]).toMatchObject({ reduction });
  });

  it("threads and checkpoints end at the same state", async () => {
    const eager = eagerLiveness(8);
    const late = language.leadsTo(
      seen,
      ({ meter }) => meter[0] === 3,
      ({ client }) => client[0]!,
    );
    const subject = livelock({}, { late });
    const { report, expanded } = await expectSameOnThreads(subject, eager);
    expect([report.verdict, expanded > 0]).toEqual(["violated", true]);
    const checkpoints = new QuietFolder(temporaryFolder());
    await check(subject, { ...eager, checkpoints, maxStates: report.states >> 1 });
    // The second time, the search is already finished.
    for (let time = 0; time < 2; time++)
      expect(timeless(await check(subject, { ...eager, checkpoints }))).toEqual(timeless(report));
    expect(checkpoints.notes).toContainEqual(expect.stringMatching(/^resuming/));
  });

  it("a lasso does not hide the violation that the scenario expects", async () => {
    const low = language.always(seen, ({ meter }) => meter[0]! < 4);
    const subject = livelock({ expect: { verdict: "violated", property: "low" } }, { done, low });
    expect((await check(subject, eagerLiveness(1))).property).toBe("low");
  });
});

describe("after a limit", () => {
  it.each([{}, { symmetric: true }])("an interrupt reports the lasso, with %j", async (more) => {
    const report = await check(livelock(more), { goOn: true, ...interrupted() });
    expect(report).toMatchObject({ verdict: "violated", stopped: "interrupt" });
  });

  it("the memory limit reports it", async () => {
    const report = await check(livelock(), { goOn: true, maxMemory: 1 });
    expect(report).toMatchObject({ verdict: "violated", stopped: "memory" });
  });

  it("a cycle that starves an action into unexpanded states is no violation", async () => {
    const full = language.eventually(seen, ({ meter }) => meter.includes(99));
    const possible = language.alwaysPossible(seen, ({ meter }) => meter.includes(99));
    const subject = livelock({ unfair: [] }, { full, possible });
    const { verdict, properties } = await check(subject, { ...eagerLiveness(1), ...interrupted() });
    expect([verdict, ...properties.map(({ status }) => status)]).toEqual([
      "budget-exceeded",
      "unknown",
      "unknown",
    ]);
  });
});
