/** Tests `oneOf` together with the other parts of the language, and with each analysis. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { check, conform, prove, replay, scheduleArbitrary } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { itfText } from "../../../checks/reports/trace/itf.ts";
import { mermaidText } from "../../../checks/reports/trace/mermaid.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import { asyncAdapter } from "../../../checks/sim.ts";
import {
  add,
  always,
  become,
  empty,
  fileSystem,
  int,
  type Model,
  NodeId,
  oneOf,
  refines,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { finalityWith, onVote } from "../../proofs/prove/quorum-vote.ts";
import { checkout } from "../../support/checkout.ts";
import { expectSameOnThreads } from "../../support/threads.ts";

const toy = { name: "toy", source: "a test" };

/** Returns the steps of a model's counterexample, after replaying it from its JSON. */
const violatingSteps = async (model: Model) => {
  const report = await check(model);
  const trace = JSON.parse(JSON.stringify(recordedOf(report, Object.keys(model.properties))));
  expect(replay(model, trace).outcome).toBe("violates");
  return report.counterexample!.steps;
};

describe("a choice", () => {
  it("can be interrupted between the file calls of each outcome", async () => {
    const fs = fileSystem(["etc/config", "etc/log"], S.Literal("old", "new"));
    const { model, observe, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: { host: fs.role({ state: S.Struct({ isDone: S.Boolean }), timers: { Save: {} } }) },
    });
    const host = rules.host({
      Save: (node) => {
        if (node.isDone) return null;
        const done = { ...node, isDone: true };
        return oneOf({
          logs: become(fs.write(fs.create(done, "etc/log"), "etc/log", "new")),
          replaces: become(fs.write(fs.create(done, "etc/config"), "etc/config", "new")),
        });
      },
      WriteBack: fs.writeBack,
    });
    const sizes = observe({ host: (node) => fs.read(node, "etc/config")?.length ?? 0 });
    const files = model({
      ...toy,
      population: () => ({ host: 1 }),
      initial: {
        host: () => [become({ isDone: false, ...fs.initial({ "etc/config": ["old"] }) })],
      },
      rules: { host },
      properties: { whole: always(sizes, (all) => all.host[0] === 1) },
      scenarios: { only: { parameters: {}, faults: { crash: 1 } } },
    });
    expect(await violatingSteps(files)).toMatchObject([
      { outcome: "replaces", interrupted: { fault: "crash" } },
    ]);
  });

  it("may be made by a client of a store as it restarts", async () => {
    const { model, observe, rules, store } = vocabulary({
      parameters: S.Struct({}),
      store: { key: S.Literal("job"), value: int(0, 1) },
      roles: { worker: { state: S.Struct({ hasWritten: S.Boolean }), durable: [] } },
    });
    const worker = rules.worker({
      Restart: (node) =>
        oneOf({ rests: become(node), writes: become(node, store.write("job", 1)) }),
      Written: () => become({ hasWritten: true }),
    });
    const written = observe({ worker: ({ hasWritten }) => hasWritten });
    const restarting = model({
      ...toy,
      population: () => ({ worker: 1 }),
      initial: { worker: () => [become({ hasWritten: false })] },
      rules: { worker },
      properties: { silent: always(written, (all) => !all.worker[0]) },
      scenarios: { only: { parameters: {}, faults: { crash: 1, restart: 1 } } },
    });
    const steps = await violatingSteps(restarting);
    expect(steps.map(({ outcome }) => outcome)).toEqual([
      undefined,
      "writes",
      undefined,
      undefined,
    ]);
  });

  it("in a specification allows each of its outcomes, and no other step", async () => {
    const { model, observe } = vocabulary({
      parameters: S.Struct({}),
      roles: { die: { state: S.Struct({ eyes: int(0, 3) }), requests: { Roll: {} } } },
    });
    const eyesOf = observe({ die: ({ eyes }) => eyes });
    const dieWith = (...faces: readonly number[]) => {
      const outcomes = Object.fromEntries(faces.map((eyes) => [`face ${eyes}`, become({ eyes })]));
      return model({
        ...toy,
        population: () => ({ die: 1 }),
        initial: { die: () => [become({ eyes: 0 })] },
        rules: { die: { Roll: () => oneOf(outcomes) } },
        properties: { any: always(eyesOf, () => true) },
        scenarios: { only: { parameters: {} } },
      });
    };
    const rolls = refines(dieWith(1, 2), eyesOf, ({ die }) => ({ die: [{ eyes: die[0]! }] }));
    const verdictOf = async (model: Model) =>
      (await check({ ...model, properties: { rolls } })).verdict;
    expect(await verdictOf(dieWith(2, 1))).toBe("holds-within-bounds");
    expect(await verdictOf(dieWith(1, 3))).toBe("violated");
  });

  it("that forgets a vote in each outcome keeps the quorum that countsVotes delivers", async () => {
    const { model, observe, rules, to } = vocabulary({
      parameters: S.Struct({}),
      roles: {
        voter: { state: S.Struct({}) },
        learner: {
          state: S.Struct({ isDone: S.Boolean, votes: S.ReadonlySet(S.Struct({ by: NodeId })) }),
          receives: { Vote: {} },
        },
      },
    });
    const learner = rules.learner({
      Vote: (node, { from }) =>
        add(node.votes, { by: from }).size < 2
          ? oneOf({ waits: become(node) })
          : become({ ...node, isDone: true }),
    });
    const done = observe({ learner: ({ isDone }) => isDone });
    const report = await check(
      model({
        ...toy,
        population: () => ({ voter: 2, learner: 1 }),
        votes: { learner: { Vote: "votes" } },
        initial: {
          voter: ({ nodes }) => [become({}, to(nodes.learner, "Vote"))],
          learner: () => [become({ isDone: false, votes: empty })],
        },
        rules: { voter: {}, learner },
        properties: { waits: always(done, (all) => !all.learner[0]) },
        scenarios: { only: { parameters: {}, countsVotes: true } },
      }),
    );
    expect(report.verdict).toBe("violated");
  });

  it("gives the same report on threads", async () => {
    const { report } = await expectSameOnThreads(checkout, { scenario: "unlucky" }, { splitAt: 1 });
    expect(report.property).toBe("ships");
  });

  it("is drawn by scheduleArbitrary", async () => {
    const schedules = await fc.sample(scheduleArbitrary(checkout), { numRuns: 30, seed: 1 });
    const outcomes = schedules.flatMap(({ trace }) =>
      trace.steps.flatMap(({ outcome }) => outcome ?? []),
    );
    expect(new Set(outcomes)).toEqual(new Set(["charged", "declined"]));
  });

  it("shows in Mermaid, ITF and the state graph", async () => {
    const actions: string[] = [];
    const { counterexample } = await check(checkout, {
      scenario: "unlucky",
      onGraph: ({ transitions }) => actions.push(...transitions.map(({ action }) => action)),
    });
    const instance = instanceOf(checkout, { scenario: "unlucky" });
    expect(mermaidText(counterexample!, null, "")).toContain("(outcome: declined)");
    expect(itfText(instance, counterexample!, "")).toMatch(/"outcome": ?"declined"/);
    expect(actions).toContain("deliver, declined");
  });

  it.each([
    ["obeys", "conforms-within-bounds", undefined],
    ["always charges", "no-difference-found", ["bank.Charge:declined"]],
  ])("is passed to asynchronous code that %s", async (habit, verdict, untaken) => {
    const adapter = asyncAdapter({
      roles: {
        shop: "model",
        bank: (_, __, host) => {
          const state = { charges: 0 };
          return {
            take: async ({ from, outcome }) => {
              await Promise.resolve();
              const isCharged = habit !== "obeys" || outcome === "charged";
              if (isCharged) state.charges = 1;
              host.send([from!], isCharged ? "Paid" : "Refused", {});
            },
            state: () => state,
          };
        },
      },
    });
    const result = await conform(checkout, adapter);
    expect([result.verdict, result.untaken]).toEqual([verdict, untaken]);
  });

  it("lets prove decide invariants only", async () => {
    const choosing = finalityWith((...given) => oneOf({ counts: onVote(...given) }));
    expect((await prove(choosing, { properties: ["agreement"] })).verdict).toBe("proved");

    const atEnd = { ...choosing.properties["agreement"]!, kind: "atQuiescence" };
    await expect(prove({ ...choosing, properties: { atEnd } } as typeof choosing)).rejects.toThrow(
      "returns oneOf",
    );
  });
});
