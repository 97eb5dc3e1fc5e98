import { describe, expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import { modelDigest } from "../../../checks/analyses/check/identity.ts";
import { boundsOf } from "../../../checks/reports/check/bounds-text.ts";
import { plainTraceText } from "../../../checks/reports/trace/counterexample-text.ts";
import { stateMarksOf } from "../../../checks/reports/trace/stage/marks.ts";
import {
  always,
  alwaysPossible,
  atQuiescence,
  become,
  countdown,
  eventually,
  int,
  type Model,
  type Property,
  type Scenario,
  Schema as S,
  type Send,
  timeout,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { blocksOf, pageAt } from "../../docs/page.ts";

const client = { state: S.Struct({ got: S.Array(S.String) }), durable: [] };
const declared = {
  parameters: S.Struct({}),
  store: { key: S.Literal("k"), value: int(0, 9), updates: { Add: { n: int(1, 2) } } },
  roles: { client },
};
const { model, observe, rules, store } = vocabulary(declared);
const seen = observe({ client: ({ got }) => got.join(), store: ({ values }) => values.get("k")! });

const never = (got: string, value?: number) =>
  always(seen, ({ client, store }) => client[0] !== got || store[0] !== (value ?? store[0]));

/** A client that sends each operation after the reply to the last; after a restart, it reads. */
const running = (sends: readonly Send[], property: Property, scenario: Partial<Scenario> = {}) => {
  const next = ({ got }: typeof client.state.Type, reply: string) =>
    become({ got: [...got, reply] }, ...sends.slice(got.length + 1, got.length + 2));
  const written: Model = model({
    name: "one",
    source: "a test",
    population: () => ({ client: 1 }),
    initial: { client: () => [become({ got: [] }, ...sends.slice(0, 1))], store: () => [["k", 0]] },
    rules: {
      client: rules.client({
        Found: (node, { value }) => next(node, `${value}`),
        Written: (node) => next(node, "ok"),
        Failed: (node) => next(node, "failed"),
        Restart: () => become({ got: ["restart"] }, read),
      }),
      store: rules.store({ Add: (value, { n }) => value + n }),
    },
    properties: { it: property },
    scenarios: {},
  });
  return { ...written, scenarios: { only: { parameters: {}, ...scenario } } };
};
const verdictOf = async (...given: Parameters<typeof running>) =>
  (await check(running(...given))).verdict;

const [read, add] = [store.read("k"), store.update("k", "Add", { n: 1 })];
const lost = { faults: { lostReply: 1 } };

describe("a write to a store", () => {
  it("can land after its client has failed, and has read the old value", async () => {
    expect(await verdictOf([add, read], never("failed,0", 1), lost)).toBe("violated");
  });

  it("can land after its client has waited longer than any delay", async () => {
    const state = S.Struct({ phase: S.Literal("busy", "waiting", "sure"), left: countdown(3) });
    const { model, observe } = vocabulary({
      ...declared,
      roles: { client: { state, timers: { Waited: {} } } },
    });
    const both = observe({ client: ({ phase }) => phase, store: ({ values }) => values.get("k")! });
    const waits = model({
      name: "waits",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: { client: () => [become({ phase: "busy", left: 0 }, add)], store: () => [["k", 0]] },
      rules: {
        client: {
          Written: (node) => become(node),
          Failed: () => become({ phase: "waiting", left: 3 }),
          Waited: timeout(
            ({ left }) => left,
            ({ phase }) => (phase === "waiting" ? become({ phase: "busy", left: 0 }, read) : null),
          ),
          Found: (node, { value }) => become(value === 0 ? { ...node, phase: "sure" } : node),
        },
        store: { Add: () => 0 },
      },
      properties: { undone: always(both, (all) => all.client[0] !== "sure" || all.store[0] === 0) },
      scenarios: { only: { parameters: {}, delay: 1, discrete: true, ...lost } },
      bugs: {
        adds: { breaks: "undone", in: "only", length: 0, rules: { store: { Add: () => 1 } } },
      },
    });
    const { counterexample } = await check(waits, { bug: "adds" });
    expect(counterexample?.steps.map(({ message }) => message?.tag)).toContain("LateAdd");
  });

  it("can conflict with its own duplicate", async () => {
    const swap = store.compareAndSwap("k", 1, 5);
    const swaps = model({
      name: "swaps",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: { client: () => [become({ got: [] }, swap)], store: () => [["k", 0]] },
      rules: {
        client: { Written: () => null, Conflict: () => become({ got: ["conflict"] }) },
        store: { Add: () => null },
      },
      properties: { it: never("conflict", 5) },
      scenarios: { only: { parameters: {}, faults: { duplicate: 1 } } },
    });
    expect((await check(swaps)).verdict).toBe("violated");
  });

  it("can be overtaken in an ordered network too", async () => {
    const scenario = { network: "fifo", faults: { crash: 1, restart: 1 } } as const;
    expect(await verdictOf([add], never("restart,0", 1), scenario)).toBe("violated");
  });

  it("is not answered to a client that has restarted since", async () => {
    const scenario = { faults: { crash: 2, restart: 2 } };
    expect(await verdictOf([add], never("restart,ok"), scenario)).toBe("holds-within-bounds");
  });

  it("is not recorded as answered for such a client", async () => {
    const { model, observe } = vocabulary({ ...declared, history: S.Struct({ oks: int(0, 1) }) });
    const both = observe({ client: ({ got }) => got.length, history: ({ oks }) => oks });
    const recorded = model({
      name: "recorded",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: { client: () => [become({ got: [] }, store.write("k", 1))] },
      rules: { client: { Written: () => become({ got: ["ok"] }) }, store: { Add: () => null } },
      history: {
        initial: { oks: 0 },
        record: {
          client: { Written: () => ({ oks: 1 }), Restart: () => ({ oks: 0 }) },
        },
      },
      properties: { agree: always(both, ({ client, history }) => client[0] === history) },
      scenarios: { only: { parameters: {}, faults: { crash: 1, restart: 1 } } },
    });
    expect((await check(recorded)).verdict).toBe("holds-within-bounds");
  });

  it.for([eventually, atQuiescence])("may never land after a lost reply", async (kind) => {
    const lands = kind(seen, ({ store }) => store[0] === 1);
    expect(await verdictOf([add], lands)).toBe("holds-within-bounds");
    expect(await verdictOf([add], lands, lost)).toBe("violated");
  });
});

describe("the faults of a store", () => {
  it("make a read as stale as the bounds say, and no more", async () => {
    const stale = (behind: number) => ({ faults: { staleRead: { times: 1, behind } } });
    const given = [[add, add, read], never("ok,ok,0")] as const;
    expect(await verdictOf(...given, stale(1))).toBe("holds-within-bounds");
    expect(await verdictOf(...given, stale(2))).toBe("violated");
  });

  it("are named in the bounds", () => {
    const one = running([], never(""), { faults: { lostReply: Infinity, staleRead: 1 } });
    expect(boundsOf(one, { scenario: "only" })).toEqual([
      "messages in any order",
      "any number of lost replies of a store",
      "at most 1 stale read, up to 2 writes behind",
      "versions never recur",
    ]);
  });

  it("are faults in a trace, which omits the earlier states of keys", async () => {
    const faults = { lostReply: 1, staleRead: 1 };
    const sends = [add, add, read];
    const { counterexample } = await check(running(sends, never("ok,failed,0"), { faults }));
    const story = plainTraceText(counterexample!, { title: "trace", end: "" }, false);
    expect(story).toContain("including 2 faults");
    expect(story).toMatch(
      /faults:\n.*: store receives Add .*a lost reply.*\n.*: store receives Read .*a stale read/,
    );
    expect(story).not.toMatch(/older|struck/);
    const { state } = counterexample!.steps.findLast(({ node }) => node === "store")!;
    const labels = stateMarksOf(state, { arrays: {} }).map(({ label }) => label);
    expect(labels).toEqual(["values", "versions"]);
  });

  it("do not count in a trace where they strike nothing", async () => {
    const stays = atQuiescence(seen, ({ client }) => client[0] !== "ok");
    expect((await check(running([add], stays, lost))).counterexample?.faults).toBe(0);
  });

  it("make a verdict vacuous unless they strike an operation", async () => {
    const faults = { lostReply: 1, staleRead: 1 };
    const vacuityOf = async (sends: readonly Send[], scenario: Partial<Scenario>) =>
      (await check(running(sends, never("?"), scenario))).vacuity;
    expect(await vacuityOf([], lost)).toEqual(["the budget of lostReply is never used"]);
    expect(await vacuityOf([add], { faults })).toEqual(["the budget of staleRead is never used"]);
    expect(await vacuityOf([add], { faults, unused: ["staleRead"] })).toEqual([]);
    expect(await vacuityOf([add, read], { faults })).toEqual([]);
  });

  it("are no way to the goal of alwaysPossible", async () => {
    const fails = alwaysPossible(seen, ({ client }) => client[0] === "failed");
    const once = running([read], fails, { faults: { lostReply: Infinity } });
    const polls = { Found: (node: object) => become(node, read) };
    const rules = { ...once.rules, client: { ...once.rules["client"], ...polls } };
    expect((await check({ ...once, rules })).verdict).toBe("violated");
  });

  it("do not include its crash", async () => {
    const answered = eventually(seen, ({ store }) => store[0] === 1);
    expect(await verdictOf([add], answered, { faults: { crash: 1 } })).toBe("holds-within-bounds");
  });
});

describe("misuse of a store has one message", () => {
  const loose = (value: unknown) => value as never;
  const declaring = (more: object) => () => vocabulary(loose({ ...declared, ...more }));
  it.for<[() => unknown, string]>([
    [declaring({ store: { value: S.Int } }), "expected a schema: write store: { key: "],
    [declaring({ store: { ...declared.store, keys: [] } }), 'unknown part "keys"'],
    [declaring({ store: { ...declared.store, compare: "etag" } }), 'write "version" or "value"'],
    [declaring({ store: { ...declared.store, value: S.NullOr(S.Int) } }), "null cannot be a value"],
    [declaring({ roles: { a: { ...client, timers: { LateAdd: {} } } } }), "name LateAdd is taken"],
    [declaring({ roles: { store: client } }), "the name store is taken"],
    [declaring({ roles: { a: { ...client, timers: { Failed: {} } } } }), "name Failed is taken"],
    [declaring({ synchronous: true }), "cannot be used in synchronous rounds"],
    [() => store.write("k", loose(undefined)), "the argument value: write store.write(key, value)"],
    [() => store.delete("k", loose(undefined)), "write store.delete(key, expected)"],
    [() => store.update("k", loose("Ad"), loose({})), "expected the name of an update"],
  ])("in a call: %$", ([call, message]) => {
    expect(call).toThrow(message);
  });

  it.for<[object, string]>([
    [{ faults: { lostReplies: 1 } }, "lostReply"],
    [{ faults: { lostReply: -1 } }, "faults.lostReply: expected a whole number"],
    [{ faults: { staleRead: { times: 1, behind: 9 } } }, "from 1 to 8, actual 9"],
    [{ faults: { staleRead: { behind: 1 } } }, "faults.staleRead: expected a whole number"],
    [{ stronglyFair: ["LateAdd"] }, "LateAdd is a fault"],
    [{ down: ["store"] }, "the store never stops"],
    [{ network: { Read: "fifo" } }, "always in a bag"],
  ])("in a scenario: %j", async ([scenario, message]) => {
    await expect(verdictOf([read], never("?"), scenario)).rejects.toThrow(message);
  });

  it("for a reply without a rule", async () => {
    const { problem } = await check(running([store.putIfAbsent("k", 1)], never("?")));
    expect(problem?.message).toContain(
      "the store replies Conflict to this PutIfAbsent, but client has no rule Conflict",
    );
  });
});

describe("a bug with a rule for a reply that the model has none for", () => {
  const withBug = (first: Send): Model =>
    model({
      name: "one",
      source: "a test",
      population: () => ({ client: 1 }),
      initial: { client: () => [become({ got: [] }, first)], store: () => [["k", 0]] },
      rules: {
        client: rules.client({ Found: (node) => become(node) }),
        store: rules.store({ Add: (value, { n }) => value + n }),
      },
      properties: { it: never("conflict") },
      scenarios: { only: { parameters: {} } },
      bugs: {
        adds: {
          breaks: "it",
          in: "only",
          length: 4,
          rules: {
            client: {
              Found: (node) => become(node, store.putIfAbsent("k", 1)),
              Conflict: () => become({ got: ["conflict"] }),
            },
          },
        },
      },
    });

  it("gets that reply", async () => {
    const report = await check(withBug(read), { bug: "adds" });
    expect(report).toMatchObject({ verdict: "violated", counterexample: { length: 4 } });
  });

  it("does not hide that the model lacks the rule", async () => {
    const { problem } = await check(withBug(store.putIfAbsent("k", 1)));
    expect(problem?.message).toContain(
      "the store replies Conflict, but client has no rule Conflict",
    );
  });
});

it("gives a model with a store another digest if a rule changes", () => {
  const digestWith = (Found: () => null) =>
    modelDigest(
      model({
        name: "one",
        source: "a test",
        population: () => ({ client: 1 }),
        initial: { client: () => [become({ got: [] })] },
        rules: { client: { Found }, store: { Add: () => null } },
        properties: {},
        scenarios: {},
      }),
    );
  expect(digestWith(() => null)).not.toBe(digestWith(() => [null][0]!));
});

it("takes at most 40 lines for a manifest commit with fencing", async () => {
  const page = pageAt("docs/design/recipe-store.md");
  const { text } = blocksOf(page).find(({ name }) => name === "manifest.ts")!;
  const { format } = await import("oxfmt");
  const { code } = await format("manifest.ts", text, { printWidth: 100 });
  expect(code).toBe(text);
  expect(code.trimEnd().split("\n").length).toBeLessThanOrEqual(40);
});
