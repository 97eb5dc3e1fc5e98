/** Partial-order reduction, on models that are each built to break one of its conditions. */
import { describe, expect, it } from "vitest";
import { check, replay } from "../../../checks/index.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import raft from "../../../models/consensus/raft.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import type { MessageSpec } from "../../laws/message-models.ts";
import { comparedWithReduce } from "../../laws/of-reductions.ts";
import readIndex from "../../reference/read-index.ts";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  within,
} from "../../../models/language/protocol.ts";
import { withScenario } from "../checkpoint/resumed.ts";
import { modelWith, type Rules } from "./two-nodes.ts";

const shows = { update: ["seen", "set", 1] } as const;
const sendsM = { update: ["z", "set", 1], send: ["self", "M"] } as const;
const raisesYAndSendsM = {
  guard: ["y", "=", 0],
  update: ["y", "set", 1],
  send: ["self", "M"],
} as const;
const thenSendsN = { guard: ["z", "=", 1], send: ["self", "N"] } as const;

describe("a reduced search has the results of the full one", () => {
  it.each<[string, Rules, object?, Partial<MessageSpec>?]>([
    [
      "if a message has an effect only in a state that is found later",
      {
        A: sendsM,
        B: thenSendsN,
        N: { update: ["y", "set", 1], send: ["self", "O"] },
        O: { update: ["y", "set", 2] },
        M: { guard: ["y", "=", 2], ...shows },
      },
    ],
    [
      "if a power loss gives a message an effect again",
      {
        A: raisesYAndSendsM,
        M: { guard: ["y", "=", 0], ignores: true, ...shows },
      },
      { faults: { powerLoss: 1, restart: 1 } },
    ],
    [
      "if only a recorder notices a message",
      { A: sendsM, M: {} },
      {},
      { recorded: ["M", "after", "z"] },
    ],
    [
      "if a message without effect is behind another in a lossy queue",
      { A: sendsM, B: { ...thenSendsN, update: ["seen", "set", 2] }, M: shows, N: {} },
      { network: "fifo", lossy: true },
    ],
    [
      "if a message without effect can block its queue later",
      {
        A: sendsM,
        B: { ...thenSendsN, update: ["y", "set", 1] },
        M: { guard: ["y", "=", 0] },
        N: shows,
      },
      { network: "queue" },
      { terminal: "atQuiescence" },
    ],
    [
      "if a delivery does not commute with a message that is sent later",
      {
        A: sendsM,
        B: thenSendsN,
        M: { update: ["y", "set", 1] },
        N: { guard: ["y", "=", 0], ignores: true, ...shows },
      },
    ],
    [
      "if a delivery disables a timer",
      {
        A: raisesYAndSendsM,
        M: { update: ["y", "set", 2] },
        B: { guard: ["y", "=", 1], ...shows },
      },
    ],
    [
      "if a delivery changes only what a later step sends",
      {
        A: raisesYAndSendsM,
        B: { send: ["self", "N"] },
        M: { update: ["y", "set", 2] },
        N: { guard: ["y", "=", 1], ignores: true, send: ["self", "O"] },
        O: shows,
      },
    ],
    [
      "if a delivery changes only what a later step records",
      {
        A: raisesYAndSendsM,
        B: {},
        M: { update: ["y", "set", 2] },
      },
      {},
      { recorded: ["B", "before", "y"] },
    ],
    [
      "if a delivery commutes with the next event, but not with the one after",
      {
        A: { guard: ["z", "=", 0], send: ["self", "M"] },
        B: { update: ["z", "increment", 0] },
        M: { guard: ["z", "=", 2], ignores: true, ...shows },
      },
      { limits: { A: 1, B: 2 } },
    ],
    [
      "if a timer that only sends is limited",
      { A: { send: ["peers", "M"] }, M: shows },
      { network: "set" },
    ],
    [
      "if a property observes a delivery",
      { A: { update: ["seen", "set", 2], send: ["peers", "M"] }, M: shows },
    ],
    [
      "if the state constraint observes a delivery",
      {
        A: { ...shows, send: ["peers", "M"] },
        B: { update: ["seen", "increment", 0] },
        M: { update: ["y", "set", 2] },
      },
      {},
      { isConstrained: true },
    ],
    [
      "if a reply is sent only across a partition",
      { A: { send: ["peers", "M"] }, M: { send: ["self", "N"] }, N: shows },
      { network: "set", apart: ["node1"] },
    ],
    [
      "if a step that only sends is recorded",
      {
        A: { update: ["seen", "set", 1] },
        B: { guard: ["seen", "=", 1], send: ["peers", "M"] },
        M: shows,
      },
      { network: "set", limits: { A: 1 } },
      { recorded: ["B", "after", "seen"] },
    ],
    [
      "if a node resends a message without effect forever",
      { A: shows, B: { guard: ["seen", "=", 1], send: ["peers", "M"] }, M: {} },
      { network: "set", limits: { A: 1 } },
      { terminal: "atQuiescence" },
    ],
    [
      "if commuting deliveries go round in a cycle",
      { A: { send: ["peers", "M"] }, M: { send: ["from", "M"] }, B: shows },
    ],
    [
      "if only a message without effect can be lost",
      { A: { ...shows, send: ["peers", "M"] }, M: {} },
      {
        faults: { drop: 1 },
        outOfReach: ["reaches-02-0", "reaches-11-0", "reaches-12-0", "reaches-22-0"],
      },
    ],
    ["if an observation reads inboxEmpty", { A: sendsM, M: {} }, {}, { readsInbox: true }],
  ])("%s", async (_, rules, scenario, more) => {
    expect(await comparedWithReduce(modelWith(rules, scenario, more))).not.toBeNull();
  });
});

/** One node whose timer counts up to 2, and another timer that sends a message without effect. */
const counter = vocabulary({
  parameters: S.Struct({}),
  history: S.Struct({ beats: int(0, 2) }),
  roles: {
    node: {
      state: S.Struct({ epoch: int(0, 2) }),
      receives: { Ping: { epoch: int(0, 2) } },
      timers: { Next: {}, Beat: {} },
    },
  },
});
const epochs = counter.observe({ node: ({ epoch }) => epoch });
const counterWith = (scenario: object, parts: object) =>
  counter.model({
    name: "counter",
    source: "a toy",
    population: () => ({ node: 1 }),
    initial: { node: () => [become({ epoch: 0 })] },
    rules: {
      node: counter.rules.node({
        Next: ({ epoch }) => become({ epoch: (epoch + 1) % 3 }),
        Beat: (node, _, { self }) => become(node, counter.to(self, "Ping", node)),
        Ping: (node, { epoch }) => (epoch < node.epoch ? null : become(node)),
      }),
    },
    history: { initial: { beats: 0 }, record: {} },
    properties: { any: always(epochs, () => true) },
    scenarios: { one: { parameters: {}, network: "set", ...scenario } },
    ...parts,
  });

describe("urgent steps", () => {
  it("report no error of a recorder in a state that violates a property", async () => {
    const beats = counter.observe({ history: ({ beats }) => beats });
    const record = { node: { Beat: ({ beats }: { beats: number }) => ({ beats: beats + 1 }) } };
    const properties = { once: always(beats, ({ history }) => history < 2) };
    const model = counterWith({}, { history: { initial: { beats: 0 }, record }, properties });
    expect((await check(model, { reduce: true })).verdict).toBe("violated");
  });

  it("run no rule outside the bounds, where a message would stop being obsolete", async () => {
    const isOld = (node: { epoch: number }, ping: { epoch: number }) => ping.epoch < node.epoch;
    const bounds = { within: within(epochs, ({ node }) => node[0]! < 2) };
    const report = await check(counterWith(bounds, { obsolete: { node: isOld } }), {
      reduce: true,
    });
    expect(report).toMatchObject({ verdict: "holds-within-bounds", reduced: ["eagerSends"] });
  });

  it("are given up for deliveries that cause each other forever", async () => {
    const model = modelWith(
      { A: { send: ["peers", "M"] }, M: { send: ["from", "M"] } },
      { reduce: true },
    );
    expect(await check(model)).toMatchObject({
      reduced: ["deadMessages"],
      fallbacks: [{ reduction: "commutingDeliveries", reason: "messages keep causing each other" }],
    });
  });
});

describe("reduce", () => {
  it("steps aside for inboxEmpty even if a limit stops the search", async () => {
    const model = modelWith({ A: sendsM, B: thenSendsN }, {}, { readsInbox: true });
    const report = await check(model, { reduce: true, maxStates: 1 });
    expect(report.fallbacks).toMatchObject([{ reason: "an observation reads inboxEmpty" }]);
  });

  it("does not call a budget unused that only dead messages spend", async () => {
    const model = modelWith({ A: sendsM, M: {} }, { faults: { drop: 1 } });
    const [full, reduced] = [await check(model), await check(model, { reduce: true })];
    expect(reduced.reduced).toContain("deadMessages");
    expect(reduced.vacuity).toEqual(full.vacuity);
  });

  it("visits a twelfth of Raft's states in two terms, and fires the same rules", async () => {
    const full = await check(raft, { scenario: "two-terms" });
    const reduced = await check(raft, { scenario: "two-terms", reduce: true });
    expect([full.states, reduced.states]).toEqual([5_670, 476]);
    expect(reduced).toMatchObject({
      verdict: "holds-within-bounds",
      reduced: ["eagerSends", "deferredSteps"],
    });
    expect(reduced.rules.map(({ fired }) => fired)).toEqual(full.rules.map(({ fired }) => fired));
  });

  it("is taken from the scenario, unless the option says otherwise", async () => {
    const two = { ...readIndex.scenarios["two"]!, reduce: true as const };
    const model = { ...readIndex, scenarios: { two }, bugs: {} };
    const [reduced, full] = [await check(model), await check(model, { reduce: false })];
    expect(reduced.reduced).toEqual(["deadMessages", "commutingDeliveries"]);
    expect(full.reduced).toBeUndefined();
    expect(reduced.states).toBeLessThan(full.states / 2);
  });

  it("gives a minimal counterexample if the full search finds it soon", async () => {
    const report = await check(raft, { bug: "votes-twice", reduce: true });
    expect(report.counterexample).toMatchObject({ length: 6, minimal: true });
  });

  it("otherwise shrinks its own, which replays in the full model", async () => {
    const report = await check(withScenario(raft, { reduce: true }), {
      bug: "always-truncates",
      maxStates: 700,
    });
    expect(report.counterexample).toMatchObject({ length: 12, minimal: false });
    expect(replay(raft, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
  });

  it("shows samples that include the urgent steps", async () => {
    const { samples } = await check(raft, { scenario: "two-terms", reduce: true, samples: 1 });
    expect(samples[0]!.steps.map(({ rule }) => rule)).toContain("server.Replicate");
    expect(samples[0]!.minimal).toBe(false);
  });

  it.each([
    [oralMessages, "the model runs in synchronous rounds"],
    [withScenario(twoPhaseCommit, { reduce: true }), /does not preserve the liveness property/],
    [modelWith({ A: sendsM }, { caps: { inFlight: 1 } }), "caps count the messages in flight"],
  ])("steps aside and says why: %#", async (model, reason) => {
    const report = await check(model, { reduce: true });
    expect(report.reduced).toBeUndefined();
    expect(report.fallbacks).toMatchObject([
      { reduction: "reduce", reason: expect.stringMatching(reason) },
    ]);
    expect(report.states).toBe((await check(model)).states);
  });

  it("names the obstacle to a reduction that is off while another is on", async () => {
    const report = await check(modelWith({ A: sendsM }, { faults: { crash: 1 }, reduce: true }));
    expect(report).toMatchObject({
      reduced: ["deadMessages"],
      fallbacks: [{ reduction: "commutingDeliveries", reason: "a node can crash" }],
    });
  });
});
