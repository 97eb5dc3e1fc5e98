/** Neither the fields nor the names of a store reach what a model's author writes or reads. */
import { describe, expect, it } from "vitest";
import { check, conform, follow, simulate, validate } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { plainTraceText } from "../../../checks/reports/trace/counterexample-text.ts";
import { asyncAdapter } from "../../../checks/sim.ts";
import {
  always,
  alwaysPossible,
  alwaysStep,
  become,
  countdown,
  deadline,
  equal,
  eventually,
  int,
  leadsTo,
  type LogLine,
  type Model,
  noDeadlock,
  type Scenario,
  Schema as S,
  vocabulary,
  within,
} from "../../../models/language/protocol.ts";
import { saverAdapter, saverOf } from "./released-store/adapter.ts";
import saver from "./released-store/saver.ts";

const parameters = S.Struct({});
const restarts = { parameters: {}, faults: { crash: 1, restart: 1 } };

describe("a client that has restarted", () => {
  const { model, observe, rules, store } = vocabulary({
    parameters,
    store: { key: S.Literal("job"), value: int(0, 1) },
    roles: { worker: { state: S.Struct({ owns: S.Boolean }), durable: [] } },
  });
  const worker = rules.worker({
    Written: () => become({ owns: true }),
    Conflict: (node) => become(node),
  });
  const whole = observe({ worker: (node) => node });
  const mutex = model({
    name: "mutex",
    source: "a test",
    population: () => ({ worker: 2 }),
    initial: { worker: () => [become({ owns: false }, store.putIfAbsent("job", 1))] },
    rules: { worker },
    properties: {
      alone: always(whole, (seen) => !seen.worker.every((node) => equal(node, { owns: true }))),
    },
    scenarios: { restarts },
  });

  it("equals its declared state, also in a derived model", async () => {
    const grabs = { ...mutex.rules["worker"], Restart: () => become({ owns: true }) };
    const report = await check({ ...mutex, rules: { ...mutex.rules, worker: grabs } });

    expect((await check(mutex)).verdict).toBe("holds-within-bounds");
    expect(report.verdict).toBe("violated");
    expect(JSON.stringify(report)).not.toMatch(/incarnation|~/);
  });

  it("has a rule Restart that a bug can replace, and no further durable field", async () => {
    const bug = { breaks: "alone", in: "restarts", length: 4 };
    const grabs = { ...bug, rules: { worker: { Restart: () => become({ owns: true }) } } };
    const misspelt = { ...bug, durable: { worker: ["phase"] } };
    const buggy = { ...mutex, bugs: { grabs, misspelt } };

    expect((await check(buggy, { bug: "grabs" })).counterexample?.length).toBe(4);
    await expect(check(buggy, { bug: "misspelt" })).rejects.toThrow("(known: owns)");
  });

  it("is simulated without a word about the operations that it never sends", async () => {
    const { coverage } = await simulate(mutex, { guided: false, seed: 1, runs: 50 });
    const rules = ["worker.Written", "worker.Conflict", "worker.Restart", "store.PutIfAbsent"];

    expect(coverage?.rules.map(({ rule }) => rule)).toEqual(rules);
  });

  it("ignores an earlier reply, also under the rules of a derived model", async () => {
    const owners = observe({ worker: ({ owns }) => owns });
    const derived: Model = {
      ...mutex,
      rules: {
        ...mutex.rules,
        worker: { ...worker, Restart: () => become({ owns: false }) } as never,
      },
      history: {
        initial: { restarted: false },
        record: { worker: { Restart: () => ({ restarted: true }) } },
      },
      vocabulary: { ...mutex.vocabulary, history: S.Struct({ restarted: S.Boolean }) },
      population: () => ({ worker: 1, store: 1 }),
      properties: {
        ignores: always(
          { ...owners, history: ({ restarted }: { restarted: boolean }) => restarted },
          (seen) => !(seen.history && seen.worker[0]),
        ),
      },
    };
    expect((await check(derived)).verdict).toBe("holds-within-bounds");
  });

  it("may declare replies obsolete that a restart would make it ignore", async () => {
    const Conflict = (node: { owns: boolean }) => (node.owns ? become(node) : null);
    const rules = { ...mutex.rules, worker: { ...worker, Conflict } as never };
    const obsolete = { worker: { Conflict: () => true } };
    const deaf = {
      ...mutex,
      rules: { ...rules, worker: { ...worker, Conflict: () => null } as never },
      obsolete,
    };

    expect((await check(deaf)).verdict).toBe("holds-within-bounds");
    expect((await check({ ...deaf, rules })).problem?.message).toContain("its rule accepts it");
  });

  it("is told apart from its former self in a trace", () => {
    // The store serves the first write, the client restarts, and the reply arrives.
    const { trace } = follow(saver, "0.1.1.0.0", { scenario: "restarts" });

    expect(trace.steps.at(-1)).toMatchObject({ outdated: true, state: { phase: "writing" } });
    expect(plainTraceText(trace, { title: "trace", end: "" }, false)).toMatch(
      /request\s[\s│]*before/,
    );
  });
});

describe("every function of a model", () => {
  const received = new Map<string, Set<string>>();
  /** Notes the fields of values, and returns true. */
  const note = (name: string, ...values: readonly object[]): true => {
    const fields = received.get(name) ?? new Set();
    for (const value of values) for (const key of Reflect.ownKeys(value)) fields.add(String(key));
    received.set(name, fields);
    return true;
  };

  const state = S.Struct({ incarnation: S.Literal("new", "old"), left: countdown(1) });
  const { model, observe, rules, store } = vocabulary({
    parameters,
    store: {
      key: S.Literal("k"),
      value: state,
      compare: "value",
      updates: { Set: { incarnation: S.Literal("old") } },
    },
    roles: { client: { state, durable: [], timers: { Tick: {} } } },
    history: S.Struct({}),
  });
  const fresh = { incarnation: "new", left: 0 } as const;
  const update = store.update("k", "Set", { incarnation: "old" });
  const seen = observe({
    client: (node) => note("observation", node) && node.incarnation,
    store: (contents) => note("observation of the store", contents),
  });
  const spy = model({
    name: "spy",
    source: "a test",
    population: () => ({ client: 2 }),
    initial: { client: () => [become(fresh)], store: () => [["k", fresh]] },
    rules: {
      client: rules.client({
        Restart: (node) => note("Restart", node) && become({ ...node, left: 1 }, update),
        Written: (node, reply) => note("rule", node) && note("reply", reply) && become(reply.value),
        Failed: (node) => become(node, store.write("k", node)),
        Tick: deadline(
          (node) => (note("deadline", node) && node.left) || null,
          (node) => (node.left === 0 ? null : become({ ...node, left: 0 })),
        ),
      }),
      store: {
        Set: (value, fields) =>
          note("update", fields) && { ...value, incarnation: fields.incarnation },
      },
    },
    joint: {
      Meet: {
        role: "client",
        with: "client",
        when: (node) => note("when", node),
        rule: (node, [other]) =>
          note("joint", node, other!) && { node: become(node), partners: [become(other!)] },
      },
    },
    obsolete: {
      client: {
        Written: (node: object, reply: object) => !(note("obsolete", node) && note("reply", reply)),
      },
    },
    history: {
      initial: {},
      record: {
        client: {
          Written: (history, reply, { before, after }) =>
            note("recorder", before, after) && note("reply", reply) && history,
        },
      },
    },
    properties: {
      state: always(observe({ ...seen, history: () => 0 }), () => true),
      step: alwaysStep(observe({ client: (node) => node }), (before, after) =>
        note("step", ...before.client, ...after.client),
      ),
    },
    scenarios: {
      all: {
        parameters: {},
        faults: { crash: 1, restart: 1, lostReply: 1, staleRead: 1 },
        unused: ["staleRead"],
        within: within(observe({ client: (node) => note("within", node) }), () => true),
      },
    },
    bugs: {
      loud: {
        breaks: "state",
        in: "all",
        length: 0,
        rules: { client: { Written: (node) => note("bug", node) && become(node) } },
      },
    },
  });

  it("receives the declared fields only, of which one may be incarnation", async () => {
    // A probe of the properties would show them made-up states.
    const probeProperties = false;
    expect((await check(spy, { probeProperties })).verdict).toBe("holds-within-bounds");
    await check(spy, { bug: "loud", probeProperties });
    await simulate(spy, { guided: false, seed: 1, runs: 20, probeProperties });

    const ofState = [
      "Restart",
      "rule",
      "deadline",
      "when",
      "joint",
      "obsolete",
      "recorder",
      "observation",
      "step",
      "within",
      "bug",
    ];
    expect(Object.fromEntries(received)).toEqual({
      ...Object.fromEntries(ofState.map((name) => [name, new Set(["incarnation", "left"])])),
      reply: new Set(["key", "value", "from"]),
      update: new Set(["key", "incarnation", "from"]),
      "observation of the store": new Set(["values"]),
    });
  });
});

describe("code that counts no restarts", () => {
  it("conforms, unless it has a defect", async () => {
    const verdictOf = async (adapter: Parameters<typeof conform>[1], scenario: string) =>
      (await conform(saver, adapter, { scenario })).verdict;

    expect(await verdictOf(saverAdapter(), "restarts")).toBe("conforms-within-bounds");
    expect(await verdictOf(saverAdapter(), "lost")).toBe("conforms-within-bounds");
    expect(await verdictOf(saverAdapter({ forgets: true }), "restarts")).toBe("differs");
  });

  it("conforms if it is asynchronous", async () => {
    const adapter = asyncAdapter({
      roles: {
        store: "model",
        client: (_context, _initial, host) => {
          const node = saverOf({});
          const send = (sends: ReturnType<typeof node.take>): void => {
            for (const { to, tag, payload } of sends) host.send(to, tag, payload);
          };
          send(node.sent!);
          return { state: node.state, take: (event) => send(node.take(event)) };
        },
      },
    });
    const scenarios = { restarts };
    expect((await conform({ ...saver, scenarios }, adapter)).verdict).toBe(
      "conforms-within-bounds",
    );
  });

  it("has its log explained, in which no earlier reply takes effect", async () => {
    const fields = new Set<string>();
    const view = (state: object) => {
      for (const name of Object.keys(state)) fields.add(name);
      return state;
    };
    const verdictOf = async (...lines: readonly LogLine[]) =>
      (
        await validate(saver, [lines], {
          scenario: "restarts",
          mapping: { view, unlogged: ["Read"] },
        })
      ).verdict;
    const served = { node: "store", on: "Write" };
    const restart = { node: "client", on: "Restart" };
    const missing = { node: "client", on: "Written", state: { phase: "reading" } };
    const next = { node: "client", on: "Missing", state: { phase: "reading" } };

    expect(await verdictOf(restart, served, missing)).toBe("explained");
    expect(
      await verdictOf(served, missing, restart, { ...next, sends: [{ to: "store", tag: "Read" }] }),
    ).not.toBe("explained");
    expect([...fields]).toEqual(["phase"]);
  });
});

/** A client that writes once, on a request of the given name. */
const writerWith = (request: string, scenario: Partial<Scenario>): Model => {
  const state = S.Struct({ phase: S.Literal("idle", "waiting", "saved", "failed") });
  const { model, observe, store } = vocabulary({
    parameters,
    store: { key: S.Literal("k"), value: int(0, 1) },
    roles: { client: { state, requests: { [request]: {} } as { Save: {} } } },
  });
  const phases = observe({ client: ({ phase }) => phase });
  const is = (phase: string) => (seen: { client: readonly string[] }) => seen.client[0] === phase;
  const save = ({ phase }: typeof state.Type) =>
    phase === "idle" ? become({ phase: "waiting" as const }, store.write("k", 1)) : null;
  const writer = model({
    name: "writer",
    source: "a test",
    population: () => ({ client: 1 }),
    initial: { client: () => [become({ phase: "idle" })] },
    rules: {
      client: {
        ...({ [request]: save } as { Save: typeof save }),
        Written: () => become({ phase: "saved" }),
        Failed: () => become({ phase: "failed" }),
      },
    },
    properties: {
      "can-save": alwaysPossible(phases, is("idle"), is("saved")),
      "never-ends": noDeadlock(phases, (seen) => !is("saved")(seen)),
      answered: leadsTo(phases, is("waiting"), is("saved")),
      starts: leadsTo(phases, is("idle"), is("waiting")),
    },
    scenarios: {},
  });
  return { ...writer, scenarios: { only: { parameters: {}, ...scenario } } };
};

describe("a fault of the store", () => {
  const lost = writerWith("Save", { faults: { lostReply: 1 } });

  it("does not doom an operation that has not been sent", async () => {
    expect((await check(lost, { properties: ["can-save"] })).verdict).toBe("holds-within-bounds");
  });

  it("need not happen before a run ends", async () => {
    const { counterexample } = await check(lost, { properties: ["never-ends"] });
    expect(counterexample).toMatchObject({ length: 3, faults: 0, minimal: true });
  });
});

it("assumes no order of a client's notices that commit 1fe86137 did not", () => {
  const broken = writerWith("Save", { faults: { disconnect: 1 } });
  const { ends } = instanceOf(broken, {});
  expect(ends.flat().map(({ closesFirst }) => closesFirst)).toEqual([false, false]);
});

it("notes a property that a model with a store does not list", async () => {
  const { model, observe, store } = vocabulary({
    parameters,
    store: { key: S.Literal("k"), value: int(0, 1) },
    roles: { client: { state: S.Struct({ saved: S.Boolean }) } },
  });
  const saved = observe({ client: (node) => node.saved });
  const [listed] = [eventually(saved, ({ client }) => client[0]!), always(saved, () => false)];
  const forgetful = model({
    name: "forgetful",
    source: "a test",
    population: () => ({ client: 1 }),
    initial: { client: () => [become({ saved: false }, store.write("k", 1))] },
    rules: { client: { Written: () => become({ saved: true }) } },
    properties: { listed },
    scenarios: { only: { parameters: {} } },
  });

  expect(JSON.stringify(await check(forgetful))).toContain('"kind":"unlisted"');
});

describe("a request with the name of something in the store", () => {
  const verdictOf = async (request: string, scenario: Partial<Scenario>, property: string) =>
    (await check(writerWith(request, scenario), { properties: [property] })).verdict;

  it.for(["Write", "LoseReply"])("is the only event that unfair frees: %s", async (name) => {
    expect(await verdictOf(name, { unfair: [name] }, "answered")).toBe("holds-within-bounds");
    expect(await verdictOf(name, { unfair: [name] }, "starts")).toBe("violated");
  });

  it("leaves the store's message a name of its own", async () => {
    const scenario = { unfair: ["store.Write"], stronglyFair: ["Write"] };
    expect(await verdictOf("Write", scenario, "answered")).toBe("violated");
    expect(await verdictOf("Write", scenario, "starts")).toBe("holds-within-bounds");
    expect(await verdictOf("Save", { unfair: ["Write"] }, "answered")).toBe("violated");
  });

  it("has a limit that is not the budget of a fault", async () => {
    const scenario = { limits: { lostReply: 1 }, faults: { lostReply: 0 } };
    expect(await verdictOf("lostReply", scenario, "answered")).toBe("holds-within-bounds");
  });
});
