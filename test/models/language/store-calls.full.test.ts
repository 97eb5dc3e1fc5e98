/** Whatever the network does, a call of a store returns exactly once. */
import { describe, expect, it } from "vitest";
import { check, conform, follow, replay, simulate } from "../../../checks/index.ts";
import {
  always,
  atQuiescence,
  become,
  countdown,
  eventually,
  int,
  type Model,
  type Scenario,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { checkOnThreads } from "../../support/threads.ts";
import { db, endsOf } from "./store-scripts.ts";
import { saverAdapter } from "./released-store/adapter.ts";
import saver from "./released-store/saver.ts";

const HOLDS = "holds-within-bounds";
const initial = [["a", 1]] as const;

describe.for([
  ["read1", db.withId(1).read("a"), "read1 found"],
  ["write", db.write("a", 2), "write written"],
  ["delete", db.delete("a"), "delete deleted"],
  ["list", db.list("a"), "[a=1]"],
  ["transact", db.transact({ read: ["a"] }), "committed[a=1]"],
] as const)("%s", ([operation, call, reply]) => {
  const scripts = { initial, reader: [call] };

  it("returns once if it is duplicated", async () => {
    expect(await endsOf(scripts, { faults: { duplicate: 2 } })).toEqual([reply]);
  });

  it.for([
    { drop: 2, duplicate: 1, pagedList: 1 },
    { lostReply: 1, duplicate: 1, partition: 1 },
  ])("returns or fails once under %o", async (faults) => {
    expect(await endsOf(scripts, { faults })).toEqual([reply, `${operation} failed`].toSorted());
  });
});

it("a duplicate of a watch repeats no event", async () => {
  const scripts = { reader: [db.watch({ after: 1 })], writer: [db.putIfAbsent("a", 1)] };
  expect(await endsOf(scripts, { faults: { duplicate: 1 } })).toEqual(["a=1"]);
});

it("a duplicate may take effect after its call has returned", async () => {
  const reader = [db.write("a", 1), db.write("a", 2), db.list()];
  expect(await endsOf({ reader }, { faults: { duplicate: 1 } })).toContain(
    "write written; write written; [a=1]",
  );
});

it("a restarted client gets no failure of an earlier call", async () => {
  const faults = { drop: 1, crash: { reader: 1 }, restart: 1 };
  const ends = await endsOf({ reader: [db.read("a")], restart: [db.list()] }, { faults });
  expect(ends.filter((end) => end.startsWith("restart"))).toEqual([
    "restart; []",
    "restart; list failed",
  ]);
});

interface Variant {
  readonly ordered?: boolean;
  readonly clients?: number;
  readonly timed?: boolean;
  /** Rules that replace the client's. */
  readonly rules?: object;
}

/** Each client claims one key, and notes what the call returns. */
const claims = (scenario: Partial<Scenario>, variant: Variant = {}): Model => {
  const { ordered = false, clients = 1, timed = false, rules } = variant;
  const state = S.Struct({ got: S.Array(S.String), left: timed ? countdown(5) : int(0, 5) });
  const { model, observe, stores } = vocabulary({
    parameters: S.Struct({}),
    stores: { store: { key: S.Literal("k"), value: int(1, 1), ordered } },
    roles: { client: { state } },
  });
  const note = (text: string) => (node: typeof state.Type) =>
    become({ ...node, got: [...node.got, text] });
  const all = {
    Written: note("written"),
    Conflict: note("conflict"),
    Failed: note("failed"),
    ...rules,
  };
  const got = observe({ client: (node) => node.got });
  const isLate = observe({ client: (node) => node.left <= 0 && node.got.length === 0 });
  const written: Model = model({
    name: "claims",
    source: "a test",
    population: () => ({ client: clients }),
    initial: { client: () => [become({ got: [], left: 5 }, stores.store.putIfAbsent("k", 1))] },
    rules: { client: Object.fromEntries(Object.entries(all).filter(([, rule]) => rule)) },
    properties: {
      once: atQuiescence(got, ({ client }) => client.every(({ length }) => length === 1)),
      returns: eventually(got, ({ client }) => client.every(({ length }) => length > 0)),
      wins: always(got, ({ client }) => client.flat().every((text) => text === "written")),
      "in-time": always(isLate, ({ client }) => !client.includes(true)),
    },
    scenarios: {},
  });
  return { ...written, scenarios: { only: { parameters: {}, ...scenario } } };
};

const verdictOf = async (model: Model, ...properties: string[]) =>
  (await check(model, { properties })).verdict;

/** A call fails when its connection closes, so both ends must notice that, and read nothing later. */
const CLOSES = { halfOpen: [], readsAfterClose: [] };

describe.for<[Partial<Scenario>, Variant]>([
  [{ faults: { duplicate: 1 } }, {}],
  [{ faults: { duplicate: 1 } }, { ordered: true }],
  [{ faults: { duplicate: 1, drop: 1 }, delay: 1 }, {}],
  [{ faults: { drop: { Written: 1 } } }, {}],
  [{ faults: { drop: { PutIfAbsent: 1 } } }, { ordered: true }],
  [{ faults: { disconnect: 2 }, connections: CLOSES }, { ordered: true }],
  [{ faults: { disconnect: { client: 2 } }, connections: CLOSES }, {}],
  [{ faults: { disconnect: { client: 1 }, duplicate: 1 }, connections: CLOSES }, {}],
  [{ lossy: true }, {}],
])("a claim under %j with %j", ([scenario, variant]) => {
  const model = claims(scenario, variant);

  it("returns once, and in the end", async () => {
    expect(await verdictOf(model, "once", "returns")).toBe(HOLDS);
    expect(
      (await simulate(model, { guided: false, properties: ["once"], runs: 20 })).counterexample,
    ).toBeNull();
  });

  it("may conflict with itself or fail, in a run that replays", async () => {
    const options = { properties: ["wins"] };
    const report = await check(model, options);
    const counterexample = report.counterexample!;

    expect(replay(model, { ...report, counterexample }).outcome).toBe("violates");
    expect(follow(model, counterexample.path!, options).trace.steps).toEqual(counterexample.steps);
  });
});

it("threads and symmetry agree with the plain search", async () => {
  const scenario = { faults: { drop: 1, duplicate: 1 } };
  const options = { properties: ["once"] };
  const model = claims(scenario, { clients: 2 });
  const { states, generated } = await check(model, options);
  const { report } = await checkOnThreads(model, options, { chunkBits: 4, splitAt: 0 });
  const symmetric = await check(claims({ ...scenario, symmetric: true }, { clients: 2 }), options);

  expect(report).toMatchObject({ verdict: HOLDS, states, generated });
  expect(symmetric.verdict).toBe(HOLDS);
  expect(symmetric.states).toBeLessThan(states);
});

it("no reduction hides the loss of a reply that its client ignores", async () => {
  const rules = { Written: (node: object) => become(node) };
  const model = claims({ faults: { drop: { Written: 1 } }, unused: ["drop"] }, { rules });
  const obsolete = { client: { Written: () => true } };

  expect((await check(model, { properties: ["wins"], reduce: true })).verdict).toBe("violated");
  expect(await verdictOf({ ...model, obsolete }, "wins")).toBe("violated");
});

it("the failure of a lost call may take longer than the delay", async () => {
  const timed = (faults = {}) => claims({ delay: 1, faults }, { timed: true });
  expect(await verdictOf(timed(), "in-time")).toBe(HOLDS);
  expect(await verdictOf(timed({ drop: 1 }), "in-time")).toBe("violated");
});

it("a client that handles losses in its own way gets no failure", async () => {
  const ownTimeouts = claims({ faults: { drop: 1 } }, { rules: { Failed: undefined } });
  const rules = { Disconnected: (node: object) => become(node) };

  expect(await verdictOf(ownTimeouts, "wins")).toBe(HOLDS);
  expect(await verdictOf(claims({ faults: { disconnect: 1 } }, { rules }), "wins")).toBe(HOLDS);
});

it.for([{}, { random: { runs: 30, seed: 1 } }])(
  "an implementation gets one reply too, with %o",
  async (options) => {
    const scenarios = { only: { parameters: {}, faults: { duplicate: 1, drop: 1 } } };
    const { verdict } = await conform(
      { ...saver, scenarios, properties: { saves: saver.properties["saves"]! } },
      saverAdapter(),
      options,
    );

    expect(verdict).toMatch(/^(conforms|no-)/);
  },
);
