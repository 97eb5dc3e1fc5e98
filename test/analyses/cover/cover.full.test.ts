import { describe, expect, it } from "vitest";
import { cover } from "../../../checks/cover.ts";
import {
  always,
  become,
  int,
  type Model,
  oneOf,
  Schema as S,
  sometimes,
  vocabulary,
} from "../../../models/language/protocol.ts";
import failover from "../../../models/elections/failover.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import { questions } from "../../conform/toys.ts";
import { coveredKinds, reachableKinds } from "./oracle.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ senders: int(1, 2), traitors: int(0, 1) }),
  roles: {
    sender: { state: S.Struct({ sent: S.Boolean }), requests: { Send: {} } },
    inbox: {
      state: S.Struct({ seen: int(0, 1), busy: S.Boolean }),
      durable: ["seen"],
      receives: { Hook: {}, Never: {} },
      timers: { Poll: {} },
    },
  },
});

const seen = observe({ inbox: (node) => node.seen });
const both = observe({ sender: ({ sent }) => sent, inbox: (node) => node.seen });
const parameters = { senders: 1, traitors: 0 };

/** A webhook whose receiver may refuse a delivery, and ignores all after the one that it takes. */
const webhook = model({
  name: "webhook",
  source: "a test",
  traitors: "traitors",
  population: ({ senders }) => ({ sender: senders, inbox: 1 }),
  initial: {
    sender: () => [become({ sent: false })],
    inbox: () => [become({ seen: 0, busy: false })],
  },
  rules: {
    sender: rules.sender({
      Send: ({ sent }, _, { nodes }) =>
        sent ? null : become({ sent: true }, to(nodes.inbox, "Hook")),
    }),
    inbox: rules.inbox({
      Hook: (node) =>
        node.seen === 1
          ? become(node)
          : oneOf({ taken: become({ seen: 1, busy: true }), refused: become(node) }),
      Never: (node) => become(node),
      Poll: (node) => (node.busy ? oneOf({ idle: become(node), same: become(node) }) : null),
    }),
  },
  properties: {
    small: always(seen, ({ inbox }) => inbox.every((count) => count < 2)),
    takes: sometimes(seen, ({ inbox }) => inbox.includes(1)),
  },
  scenarios: {
    once: { parameters },
    redelivers: { parameters, network: "set" },
    faults: { parameters, faults: { drop: 1, duplicate: 1, crash: { inbox: 1 }, restart: 1 } },
    "mid-step": { parameters, faults: { crashMidStep: 1, partition: 1 } },
    reduced: { parameters: { senders: 2, traitors: 0 }, symmetric: true, reduce: true },
    lossy: { parameters, lossy: true },
    timed: { parameters, delay: 2, faults: { pause: 1 } },
    forged: { parameters: { senders: 2, traitors: 1 } },
    capped: { parameters, caps: { inFlight: 0 }, outOfReach: ["takes"] },
    unused: { parameters, faults: { drop: { Never: 1 } } },
  },
  bugs: {
    mislabelled: {
      breaks: "takes",
      in: "once",
      length: 0,
      rules: { inbox: { Poll: () => become({ seen: 1, busy: false }) } },
    },
    overflows: {
      breaks: "small",
      in: "faults",
      length: 4,
      rules: { inbox: { Hook: (node) => become({ ...node, seen: node.seen + 1 }) } },
    },
  },
});

const stored = vocabulary({
  parameters: S.Struct({}),
  store: { key: S.Literal("flag"), value: S.Boolean },
  roles: { writer: { state: S.Struct({ done: S.Boolean }), durable: [] } },
});
const write = stored.store.write("flag", true);

/** A client of a store, which writes again after a lost reply or a restart. */
const writer = stored.model({
  name: "writer",
  source: "a test",
  population: () => ({ writer: 1 }),
  initial: { store: () => [], writer: () => [become({ done: false }, write)] },
  rules: {
    writer: stored.rules.writer({
      Written: () => become({ done: true }),
      Failed: (node) => become(node, write),
      Restart: (node) => become(node, write),
    }),
  },
  properties: {
    writes: sometimes(stored.observe({ writer: ({ done }) => done }), (all) => all.writer[0]!),
  },
  scenarios: { faults: { parameters: {}, faults: { lostReply: 1, crash: 1, restart: 1 } } },
});

const namesIn = async (subject: Model, scenario: string) =>
  (await cover(subject, { scenario })).covered.map(({ name }) => name);

describe("the runs of cover", () => {
  it.each(["once", "redelivers", "faults", "mid-step", "reduced", "lossy", "timed", "forged"])(
    "take every kind of step that the interpreter finds in the scenario %s",
    async (scenario) => {
      expect(await coveredKinds(webhook, scenario)).toEqual(reachableKinds(webhook, scenario));
    },
  );

  it.each([
    ["a store", writer, "faults"],
    ["joint steps", failover, "second-link"],
  ])("take every kind of step of a model with %s", async (_, subject, scenario) => {
    expect(await coveredKinds(subject, scenario)).toEqual(reachableKinds(subject, scenario));
  });

  it("mark a reply of the store that a restarted client must not get", async () => {
    expect(Object.values((await cover(writer)).files).join()).toContain('"outdated": true');
  });

  it("cover each outcome and branch, also those that change nothing", async () => {
    expect(await namesIn(webhook, "redelivers")).toEqual([
      "inbox.Hook (refused): changes nothing",
      "inbox.Hook (taken): changes busy=true, seen",
      "inbox.Hook: changes nothing",
      "inbox.Poll (idle): changes nothing",
      "inbox.Poll (same): changes nothing",
      "sender.Send: changes sent=true; sends Hook",
    ]);
  });

  it("cover each fault, and a restart that keeps something", async () => {
    expect(await namesIn(webhook, "faults")).toEqual(
      expect.arrayContaining([
        "crash of inbox",
        "drop of inbox.Hook",
        "duplicate of inbox.Hook",
        "inbox.Restart: changes busy=false; keeps seen",
        "restart of inbox",
      ]),
    );
  });

  it("have the action of each target at the step that the report names", async () => {
    const { covered, files } = await cover(webhook, { scenario: "faults" });
    const { file, step } = covered.find(({ outcome }) => outcome === "taken")!;
    const run = JSON.parse(files[file]!);
    const message = { tag: "Hook", value: {} };
    expect(run["#meta"].strategos).toEqual({
      version: 1,
      model: "webhook",
      scenario: "faults",
      roles: { sender: "sender", inbox: "inbox" },
    });
    expect(run.vars).toContain("mbt::actionTaken");
    expect(run.states[step]).toMatchObject({
      action: {
        tag: "deliver",
        value: { node: "inbox", from: "sender", message, outcome: "taken", sends: [] },
      },
      "mbt::actionTaken": "deliver",
      "mbt::nondetPicks": {
        message: { tag: "Some", value: message },
        outcome: { tag: "Some", value: "taken" },
      },
    });
    expect(run.states[0]["mbt::nondetPicks"].node).toEqual({ tag: "None", value: { "#tup": [] } });
  });

  it("are the same each time, and each is needed", async () => {
    const result = await cover(webhook, { scenario: "faults" });
    expect(await cover(webhook, { scenario: "faults" })).toEqual(result);
    expect(new Set(result.covered.map(({ file }) => file)).size).toBe(result.runs.length);
    expect(result.runs.length).toBeLessThanOrEqual(4);
  });

  it("do not go on from a state outside the bounds", async () => {
    expect(await namesIn(webhook, "capped")).toEqual([
      "sender.Send: changes sent=true; sends Hook",
    ]);
  });
});

describe("the report of cover", () => {
  it("names a rule that never fires", async () => {
    expect(await cover(webhook)).toMatchObject({
      verdict: "covered",
      uncovered: [{ kind: "rule", name: "inbox.Never", reason: "never" }],
    });
  });

  it("passes on the warnings of the check", async () => {
    const scenarios = { only: { parameters: {}, faults: { crash: 1, restart: 1 } } };
    const report = await cover({ ...questions(1), scenarios });
    expect(report.check.warnings?.join()).toContain("answerer never restarts");
  });

  it("names a fault that never happens, and is vacuous like the check", async () => {
    const { verdict, uncovered } = await cover(webhook, { scenario: "unused" });
    expect(verdict).toBe("vacuous");
    expect(uncovered).toContainEqual({
      kind: "fault",
      name: "the budget of drop for Never",
      reason: "never",
    });
  });

  it("claims nothing about what lies beyond a limit", async () => {
    const { verdict, stopped, uncovered, runs } = await cover(webhook, { maxDepth: 2 });
    expect({ verdict, stopped }).toEqual({ verdict: "budget-exceeded", stopped: "depth" });
    expect(runs).not.toEqual([]);
    expect(uncovered).toContainEqual({ kind: "rule", name: "inbox.Poll", reason: "limit" });
    expect(uncovered.filter(({ reason }) => reason === "never")).toEqual([]);
  });

  it("is incomplete if only the reduced search fits the limit", async () => {
    const { states } = await cover(webhook, { scenario: "reduced" });
    expect(await cover(webhook, { scenario: "reduced", maxStates: states - 1 })).toMatchObject({
      verdict: "budget-exceeded",
      check: { verdict: "holds-within-bounds" },
    });
  });

  it("has no runs after an interrupt", async () => {
    const result = await cover(webhook, { signal: AbortSignal.abort() });
    expect(result).toMatchObject({ verdict: "budget-exceeded", stopped: "interrupt", runs: [] });
  });

  it("has the error of an invalid model, and no runs", async () => {
    const { verdict, problem, files } = await cover(webhook, { bug: "overflows" });
    expect([verdict, problem?.rule, files]).toEqual(["invalid-model", "inbox.Hook", {}]);
  });

  it("is violated if a bug breaks another property than the one that it names", async () => {
    const sentFirst = always(both, ({ sender, inbox }) => sender[0]! || inbox[0] === 0);
    const properties = { ...webhook.properties, "sent-first": sentFirst };
    const { verdict, check, runs } = await cover(
      { ...webhook, properties },
      { bug: "mislabelled" },
    );
    expect([verdict, check.property, runs]).toEqual(["violated", "sent-first", []]);
  });

  it("is refused for synchronous rounds", async () => {
    await expect(cover(oralMessages)).rejects.toThrow("synchronous rounds");
  });
});
