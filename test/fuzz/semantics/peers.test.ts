/** Tests failure detectors, partitions and atomic multi-node steps against hand-computed counts. */
import { describe, expect, it } from "vitest";
import {
  become,
  int,
  NodeId,
  Schema as S,
  vocabulary,
  type Context,
  type Model,
} from "../../../models/language/protocol.ts";
import { referenceResult } from "../reference-results.ts";

describe("a perfect failure detector", () => {
  const { model, rules, to } = vocabulary({
    parameters: S.Struct({}),
    roles: {
      watcher: {
        state: S.Struct({ isTold: S.Boolean }),
        receives: { Beat: {} },
        timers: { Gone: { again: S.Boolean, peer: NodeId } },
      },
      target: { state: S.Struct({}) },
    },
  });
  const watch = model({
    name: "watch",
    source: "none",
    population: () => ({ watcher: 1, target: 1 }),
    initial: {
      watcher: () => [become({ isTold: false })],
      target: ({ nodes }) => [become({}, to(nodes.watcher, "Beat"))],
    },
    rules: {
      watcher: rules.watcher({
        Beat: (state) => become(state),
        Gone: ({ isTold }, { again, peer }, { self }) =>
          isTold || again || peer === self ? null : become({ isTold: true }),
      }),
      target: rules.target({}),
    },
    properties: {},
    scenarios: { only: { parameters: {}, perfect: ["Gone"] } },
    bugs: {},
  });

  it("never fires while its peer is up", () => {
    expect(referenceResult(watch)).toMatchObject({
      states: 2,
      generated: 2,
      fired: ["watcher.Beat"],
    });
    expect(referenceResult(watch, { perfect: [] })).toMatchObject({ states: 4, generated: 5 });
  });

  it("fires when the peer is down and has no message in flight", () => {
    // 2 x 2 states (heartbeat in flight or delivered; peer up or down), plus one after the timer
    // fires.
    expect(referenceResult(watch, { faults: { crash: { target: 1 } } })).toMatchObject({
      states: 5,
      generated: 6,
      depth: 4,
    });
  });

  it("fires on a false suspicion, which also counts against the timer's limit", () => {
    const faults = { suspect: 1 };
    expect(referenceResult(watch, { faults })).toMatchObject({ states: 4, generated: 5 });
    expect(referenceResult(watch, { faults: { suspect: { Gone: 1 } } })).toMatchObject({
      states: 4,
    });
    expect(referenceResult(watch, { faults, limits: { Gone: 1 } })).toMatchObject({
      states: 4,
      vacuity: [],
    });
    expect(referenceResult(watch, { faults, limits: { Gone: 0 } })).toMatchObject({
      states: 2,
      vacuity: ["the budget of suspect is never used"],
    });
  });

  it("spends no suspicion on a crashed peer, and combines with mid-step crashes", () => {
    const target = { target: 1 };
    // Until the peer crashes, the states are the same as when false suspicion is the only fault.
    // Afterwards, suspecting the peer is correct and does not count as a fault.
    const result = referenceResult(watch, { faults: { crash: target, suspect: 1 } });
    expect(result).toMatchObject({ states: 9, generated: 13 });
    const faults = { crash: target, crashMidStep: { watcher: 1 }, suspect: 1 };
    expect(referenceResult(watch, { faults, limits: { Gone: 0 } })).toMatchObject({
      // 3 x 2 states: the heartbeat is in flight, delivered, or delivered in a step during which
      // the receiver crashes; the peer is up or down.
      states: 6,
      vacuity: ["the budget of suspect is never used"],
    });
  });
});

const { model, rules, to } = vocabulary({
  parameters: S.Struct({ nodes: int(1, 4) }),
  roles: {
    walker: { state: S.Struct({ at: int(0, 1) }), receives: { Note: {} } },
  },
});
type Joints = NonNullable<Model["joint"]>;
const gone = { state: { at: 1 }, sends: [] };
/** A model whose nodes move from 0 to 1 together, in one atomic step. */
const walkers = (nodes: number, partners?: number | null): Model => {
  const meet: Joints[string] = {
    role: "walker",
    with: "walker",
    ...(typeof partners === "number" && { partners }),
    rule: (node, others) =>
      [node, ...others].every((state) => (state as { readonly at: number }).at === 0)
        ? { node: gone, partners: others.map(() => gone) }
        : null,
  };
  return {
    ...model({
      name: "walkers",
      source: "none",
      population: (parameters) => ({ walker: parameters.nodes }),
      initial: { walker: () => [become({ at: 0 })] },
      rules: { walker: rules.walker({ Note: (state) => become(state) }) },
      properties: {},
      scenarios: { only: { parameters: { nodes } } },
      bugs: {},
    }),
    ...(partners !== null && { joint: { Meet: meet } }),
  };
};

describe("a network partition", () => {
  const still = walkers(3, null);

  it("splits the nodes into any two sides, until it heals", () => {
    // States: connected, each of three nodes isolated, and healed.
    expect(referenceResult(still, { faults: { partition: 1 } })).toMatchObject({
      states: 5,
      generated: 7,
      depth: 3,
    });
  });

  it("can be one-way, from any side", () => {
    expect(referenceResult(still, { faults: { oneWay: 1 } })).toMatchObject({
      states: 8,
      generated: 13,
    });
  });

  it("uses the given sides, at most the given number of times", () => {
    const sides = [["walker1"]];
    const once = referenceResult(still, { faults: { partition: { times: 1, sides } } });
    expect(once).toMatchObject({ states: 3, generated: 3 });
    // The second partition needs a heal first, since it must block at least one more link.
    const twice = referenceResult(still, { faults: { partition: { times: 2, sides } } });
    expect(twice).toMatchObject({ states: 5, generated: 5 });
    const [alone] = [referenceResult(walkers(1, null), { faults: { partition: 2, oneWay: 1 } })];
    expect(alone).toMatchObject({
      states: 1,
      vacuity: ["the budget of oneWay is never used", "the budget of partition is never used"],
    });
  });

  it("delays messages in flight", () => {
    const letter = (of: Context) => (of.self === "walker1" ? [to(of.peers[0]!, "Note")] : []);
    const sent: Model = {
      ...still,
      initial: { walker: (context) => [{ state: { at: 0 }, sends: letter(context) }] },
    };
    const towards = { oneWay: { times: 1, sides: [["walker1"]] } };
    // 2 x 3 states: the message is in flight or delivered; the network is connected, partitioned or
    // healed. Nothing is delivered during the partition.
    expect(referenceResult(sent, { faults: towards })).toMatchObject({ states: 6, generated: 7 });
    const back = { oneWay: { times: 1, sides: [["walker2"]] } };
    expect(referenceResult(sent, { faults: back })).toMatchObject({ states: 6, generated: 8 });
    expect(referenceResult(sent, { faults: { ...towards, drop: 1 } })).toMatchObject({
      // Three more states in which the message was dropped, which a partition does not prevent.
      states: 9,
      generated: 12,
    });
  });
});

describe("a joint step", () => {
  it("is tried for every node and every set of partners", () => {
    // Each of three nodes steps together with one or both others: three pairs and one triple.
    expect(referenceResult(walkers(3))).toMatchObject({
      states: 5,
      generated: 10,
      depth: 2,
      fired: ["joint.Meet"],
    });
    expect(referenceResult(walkers(3, 1))).toMatchObject({ states: 4, generated: 7 });
    expect(referenceResult(walkers(3, 2))).toMatchObject({ states: 2, generated: 4 });
    expect(referenceResult(walkers(3, 3))).toMatchObject({ states: 1, generated: 1 });
  });

  it("can be limited like any other action", () => {
    expect(referenceResult(walkers(4, 1))).toMatchObject({
      states: 1 + 6 + 1,
      generated: 1 + 12 + 12,
    });
    expect(referenceResult(walkers(4, 1), { limits: { Meet: 1 } })).toMatchObject({
      states: 7,
      generated: 13,
    });
    expect(referenceResult(walkers(1), { limits: { Meet: 1 } })).toMatchObject({
      vacuity: ["the limit of Meet is never used"],
    });
  });

  it("needs participants that are up and connected", () => {
    expect(referenceResult(walkers(2), { faults: { crash: 1 } })).toMatchObject({
      states: 6,
      generated: 7,
    });
    expect(referenceResult(walkers(2), { faults: { partition: 1 } })).toMatchObject({
      states: 6,
      generated: 9,
    });
    // A one-way partition in either direction disables an atomic step of the two nodes.
    expect(referenceResult(walkers(2), { faults: { oneWay: 1 } })).toMatchObject({
      states: 8,
      generated: 13,
    });
  });
});
