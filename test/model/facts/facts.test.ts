/** What properties over facts report, in searches and on logs, and which mistakes they explain. */
import { describe, expect, it } from "vitest";
import { check, validate } from "../../../checks/index.ts";
import paxos from "../../../models/consensus/paxos.ts";
import {
  always,
  become,
  consistent,
  facts,
  int,
  type Model,
  NodeId,
  type Property,
  Schema as S,
  sometimesHeld,
} from "../../../models/language/protocol.ts";
import { restatementOf } from "../../../models/language/restated-properties.ts";
import { modelOf, observe, walkOf } from "./walkers.ts";

const Place = int(0, 3);
const place = observe({ walker: ({ at }) => [at] });
const places = facts(Place, place);
const line = modelOf({
  ...walkOf(0),
  onGo: [1, 2, 3, null],
  onPush: [null, null, null, null],
  restarts: 1,
  traitors: 0,
});
const having = (fits: Property): Model => ({ ...line, properties: { fits } });
const messageOf = async (fits: Property) =>
  (await check(having(fits))).counterexample?.why?.message;
const logOf = (...lines: readonly object[]) => ({
  log: lines.map((entry) => JSON.stringify(entry)).join("\n"),
});

describe("a violation names the facts and their nodes", () => {
  it("for each rule", async () => {
    expect(
      await messageOf(consistent(places, { conflict: (one, other) => one * other === 2 })),
    ).toBe("walker1 held 1, and walker1 held 2: these facts conflict");
    expect(await messageOf(consistent(places, { unique: (at) => at > 0 }))).toBe(
      "walker1 and walker2 held 1: only one node may hold this fact",
    );
    expect(await messageOf(consistent(places, { never: (at) => at === 2 }))).toBe(
      "walker1 held 2: this fact is forbidden",
    );
  });

  it("for quorums whose members have moved on", async () => {
    const agreement = restatementOf(paxos, paxos.properties["agreement"]!)!.overFacts;
    const model = { ...paxos, properties: { ...paxos.properties, agreement } };
    const { counterexample } = await check(model, { bug: "skips-phase-1" });
    expect(counterexample!.why).toMatchObject({
      source: expect.stringContaining("consensus/paxos.ts"),
      nodes: ["acceptor1", "acceptor2"],
      message:
        "acceptor1 and acceptor2 held {ballot: 1, value: 1}, and " +
        "acceptor1 and acceptor2 held {ballot: 2, value: 2}: these facts conflict",
    });
  });

  it("in a log, where a restarted node is still one holder", async () => {
    const model = having(consistent(places, { unique: (at) => at > 0 }));
    const first = [
      { node: "walker1", on: "Go" },
      { node: "walker1", on: "Restart" },
    ];
    expect((await validate(model, logOf(...first, first[0]!))).verdict).toBe("explained");
    const report = await validate(model, logOf(...first, { node: "walker2", on: "Go" }));
    expect(JSON.stringify(report)).toContain("walker1 and walker2 held 1: only one");
  });

  it("in a log that starts in the middle of a run", async () => {
    const away = facts(Place, observe({ walker: ({ at }) => (at > 0 ? [at] : []) }));
    const model = having(consistent(away, { conflict: (one, other) => one === other + 2 }));
    const go = { node: "walker1", on: "Go" };
    const report = await validate(model, logOf({ node: "walker1", initial: { at: 1 } }, go, go));
    expect(JSON.stringify(report)).toContain("walker1 held 1, and walker1 held 3");
  });
});

it("meets a witness only if enough nodes hold the fact", async () => {
  const statusWith = async (holders: number) => {
    const witness = sometimesHeld(facts(Place, place, { holders }), (at) => at === 1);
    return (await check(having(witness))).properties[0]!.status;
  };
  expect([await statusWith(2), await statusWith(3)]).toEqual(["met", "not-met"]);
});

it("renames the nodes within facts under symmetry", async () => {
  const selves = facts(NodeId, observe({ walker: ({ at }, { self }) => (at === 1 ? [self] : []) }));
  const report = await check(having(consistent(selves, { unique: true })), {
    scenario: "symmetric",
  });
  expect(report.properties[0]!.status).toBe("holds");
});

it("remembers the facts of the partners in a joint step", async () => {
  const rule = (node: object, [other]: readonly { at: number }[]) =>
    other!.at < 3 ? { node: become(node), partners: [become({ at: other!.at + 1 })] } : null;
  const fits = consistent(facts(Place, place, { holders: 2 }), {
    conflict: (one, other) => one * other === 3,
  });
  const joint = { Pull: { role: "walker", with: "walker", partners: 1, rule } };
  const model = { ...having(fits), joint } as Model;
  expect((await check(model, { parameters: { nodes: 2 } })).verdict).toBe("violated");
});

it("keeps the model's own history beside the facts", async () => {
  const Go = (past: object) => ({ steps: (past as { steps: number }).steps + 1 });
  const model: Model = {
    ...line,
    vocabulary: { ...line.vocabulary, history: S.Struct({ steps: S.Int }) },
    history: { initial: { steps: 0 }, record: { walker: { Go } } },
    properties: {
      fits: consistent(places, { conflict: (one, other) => one * other === 2 }),
      short: always(
        { history: (past: { steps: number }) => past.steps },
        ({ history }) => history < 2,
      ),
    },
  };
  const { properties } = await check(model, { goOn: true });
  expect(properties.map(({ depth }) => depth)).toEqual([3, 3]);
});

describe("mistakes", () => {
  it("in the arguments", () => {
    // @ts-expect-error The rule is misspelt.
    expect(() => consistent(places, { conflicts: () => true })).toThrow('not "conflicts"');
    // @ts-expect-error An observation is not yet facts.
    expect(() => consistent(place, { unique: true })).toThrow("expected facts");
    expect(() => consistent(places, {})).toThrow("expected conflict, unique or never");
    expect(() => facts(Place, place, { holders: 0 })).toThrow("positive whole number");
  });

  it("in the threshold, or with forEach", async () => {
    const misspelt = consistent(facts(Place, place, { holders: "neded" }), { unique: true });
    await expect(check(having(misspelt))).rejects.toThrow(/holders: .*neded.*needed/);
    await expect(check(having({ ...misspelt, forEach: ["walker"] }))).rejects.toThrow("no forEach");
  });

  const bare = observe({ walker: ({ at }) => at });
  it.each([
    // @ts-expect-error Facts come in a list.
    ["expected a list of facts", facts(Place, bare)],
    [
      "cannot depend on up",
      facts(Place, observe({ walker: ({ at }, { up }) => (up ? [at] : []) })),
    ],
    ["facts of fits", facts(int(0, 1), place)],
  ])("in the observation: %s", async (text, held) => {
    const report = await check(having(consistent(held, { never: (at) => at === 3 })));
    expect(report.verdict).toBe("invalid-model");
    expect(JSON.stringify(report)).toContain(text);
  });
});
