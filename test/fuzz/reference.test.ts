/** Tests the reference explorer against hand-computed and published state counts. */
import { describe, expect, it } from "vitest";
import {
  always,
  atQuiescence,
  become,
  int,
  Schema as S,
  sometimes,
  vocabulary,
  within,
  type Model,
  type Scenario,
} from "../../models/language/protocol.ts";
import paxos from "../reference/paxos.ts";
import twoPhase from "../reference/two-phase.ts";
import { referenceResultIn, referenceResult } from "./reference-results.ts";
import { runs } from "../support/tiers.ts";

/** Nodes that count up to `most`, by one per request. */
const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 3), most: int(0, 5) }),
  roles: {
    counter: { state: S.Struct({ count: int(0, 5) }), requests: { Count: {} } },
  },
});
const counter = rules.counter({
  Count: ({ count }, _, { parameters }) =>
    count < parameters.most ? become({ count: count + 1 }) : null,
});
const counts = observe({ counter: ({ count }) => count });
const counting = (nodes: number, most: number, properties: Model["properties"] = {}): Model =>
  model({
    name: "counting",
    source: "none",
    population: (parameters) => ({ counter: parameters.nodes }),
    initial: { counter: () => [become({ count: 0 })] },
    rules: { counter },
    properties,
    scenarios: { only: { parameters: { nodes, most } } },
    bugs: {},
  });

describe("the reference counts", () => {
  it("a diamond: two orders of two steps", () => {
    expect(referenceResult(counting(2, 1))).toMatchObject({
      states: 4,
      initial: 1,
      generated: 5,
      depth: 3,
    });
  });

  it("a crash of either of two nodes, before or after its step", () => {
    // States: 4 without a crash, and 8 with one of the two nodes crashed. Generated: 1 initial
    // state, 2 crashes and on average 1 step from each crash-free state, and 1 step from half of
    // the others.
    expect(referenceResult(counting(2, 1), { faults: { crash: 1 } })).toMatchObject({
      states: 12,
      generated: 17,
      depth: 4,
    });
    expect(referenceResult(counting(2, 1), { faults: { crash: { counter: 0 } } })).toMatchObject({
      states: 4,
    });
  });

  it("steps against a limit shared by all nodes", () => {
    expect(referenceResult(counting(2, 5), { limits: { Count: 1 } })).toMatchObject({
      states: 3,
      generated: 3,
      depth: 2,
    });
  });

  it("states outside the bounds separately, and does not expand them", () => {
    const bound = within(counts, ({ counter }) => counter[0]! < 2);
    expect(referenceResult(counting(1, 5), { within: bound })).toMatchObject({
      states: 2,
      generated: 3,
      cut: 1,
      depth: 2,
    });
  });
});

/** A model in which the messages `first` and `then` are initially in flight to one node. */
const mail = (network: Scenario["network"], first: "Put" | "Take", then: "Put" | "Take"): Model => {
  const language = vocabulary({
    parameters: S.Struct({}),
    roles: {
      reader: { state: S.Struct({ count: int(0, 2) }), receives: { Put: {}, Take: {} } },
      writer: { state: S.Struct({}) },
    },
  });
  return language.model({
    name: "mail",
    source: "none",
    population: () => ({ reader: 1, writer: 1 }),
    initial: {
      reader: () => [become({ count: 0 })],
      writer: ({ nodes }) => [
        become({}, language.to(nodes.reader, first), language.to(nodes.reader, then)),
      ],
    },
    rules: {
      reader: language.rules.reader({
        Put: ({ count }) => become({ count: Math.min(count + 1, 2) }),
        Take: ({ count }) => (count > 0 ? become({ count: count - 1 }) : null),
      }),
      writer: language.rules.writer({}),
    },
    properties: {},
    scenarios: { only: { parameters: {}, ...(network && { network }) } },
    bugs: {},
  });
};

describe("the reference delivers", () => {
  it("identical messages in a bag as one action, each copy once", () => {
    expect(referenceResult(mail("bag", "Put", "Put"))).toMatchObject({
      states: 3,
      generated: 3,
      depth: 3,
    });
  });

  it("a message in a set repeatedly, even if that changes nothing", () => {
    expect(referenceResult(mail("set", "Put", "Put"))).toMatchObject({
      states: 3,
      generated: 4,
      depth: 3,
    });
  });

  it("only the head of a FIFO queue, and discards it if its rule returns null", () => {
    expect(referenceResult(mail("fifo", "Take", "Put"))).toMatchObject({ states: 3, generated: 3 });
    expect(referenceResult(mail(undefined, "Take", "Put"))).toMatchObject({
      states: 3,
      generated: 3,
    });
    expect(referenceResult(mail("fifo", "Put", "Take"))).toMatchObject({ states: 3, generated: 3 });
  });

  it("nothing to a crashed node, but keeps its inbox", () => {
    const result = referenceResult(mail("bag", "Put", "Put"), { faults: { crash: { reader: 1 } } });
    // 0, 1 or 2 messages read, and the same again after a crash at each of these points.
    expect(result).toMatchObject({ states: 6, generated: 6, depth: 4 });
  });
});

describe("the reference checks", () => {
  const atMost = (most: number): Model["properties"][string] =>
    always(counts, ({ counter }) => counter.every((count) => count <= most));

  it("an invariant on discovery, and does not expand the violating BFS level", () => {
    expect(referenceResult(counting(2, 2, { low: atMost(1), lower: atMost(0) }))).toMatchObject({
      verdict: "violated",
      property: "lower",
      length: 1,
      states: 3,
      generated: 3,
      depth: 2,
      properties: { low: "unknown", lower: "violated 2" },
    });
  });

  it("quiescence on expansion, and finishes that BFS level", () => {
    const rests = atQuiescence(counts, ({ counter }) => counter[0]! < 2);
    expect(referenceResult(counting(1, 2, { rests }), { faults: { crash: 1 } })).toMatchObject({
      verdict: "violated",
      property: "rests",
      length: 2,
      states: 6,
      generated: 6,
      depth: 4,
    });
  });

  it("unmet witnesses, and witnesses declared unreachable", () => {
    const reached = sometimes(counts, ({ counter }) => counter[0] === 3);
    expect(referenceResult(counting(1, 2, { reached }))).toMatchObject({ verdict: "vacuous" });
    expect(referenceResult(counting(1, 2, { reached }), { outOfReach: ["reached"] })).toMatchObject(
      {
        verdict: "holds-within-bounds",
        properties: { reached: "out-of-reach" },
      },
    );
    expect(referenceResult(counting(1, 3, { reached }), { outOfReach: ["reached"] })).toMatchObject(
      {
        verdict: "violated",
        property: "reached",
        length: 3,
      },
    );
  });

  it("only invariants in states outside the bounds", () => {
    const reached = sometimes(counts, ({ counter }) => counter[0] === 2);
    const bound = within(counts, ({ counter }) => counter[0]! < 2);
    expect(referenceResult(counting(1, 2, { reached }), { within: bound })).toMatchObject({
      verdict: "vacuous",
    });
    expect(referenceResult(counting(1, 2, { low: atMost(1) }), { within: bound })).toMatchObject({
      verdict: "violated",
      length: 2,
      states: 2,
      depth: 2,
    });
  });
});

describe("the reference agrees with other checkers", () => {
  it.each([
    ["TLC", "rms-3", twoPhase],
    ["Stateright", "clients-1", paxos],
    ...runs({ usual: [], nightly: [["Stateright", "clients-2", paxos] as const] }),
  ] as const)("%s on %s", (_, name, published) => {
    const scenario = published.scenarios[name]!;
    expect(referenceResultIn(published, scenario)).toMatchObject({ ...scenario.expect });
  });
});
