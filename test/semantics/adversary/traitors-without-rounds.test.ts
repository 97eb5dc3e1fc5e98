/** Tests what traitors can do in asynchronous models, and which of their messages count as lies. */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import { recordedOf } from "../../../checks/semantics/traces/recorded.ts";
import { replayTrace } from "../../../checks/semantics/traces/replay.ts";
import {
  always,
  atQuiescence,
  become,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  type Property,
  type Scenario,
} from "../../../models/language/protocol.ts";

/**
 * Toy model: each sender sends its own number once, and a receiver keeps the first number from
 * each.
 */
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({ speakers: int(1, 3), traitors: int(0, 3) }),
  roles: {
    speaker: { state: S.Struct({ hasSpoken: S.Boolean }), requests: { Speak: {} } },
    listener: {
      state: S.Struct({
        heard: S.ReadonlyMap({ key: NodeId, value: int(1, 3) }),
        gaveUp: S.Boolean,
      }),
      receives: { Number: { number: int(1, 3) } },
      timers: { Silence: { of: NodeId } },
    },
  },
});

const speaker = rules.speaker({
  Speak: ({ hasSpoken }, _, { self, nodes }) =>
    hasSpoken
      ? null
      : become(
          { hasSpoken: true },
          to(nodes.listener, "Number", { number: nodes.speaker.indexOf(self) + 1 }),
        ),
});
const listener = rules.listener({
  Number: (node, { from, number }) =>
    node.heard.has(from)
      ? null
      : become({ ...node, heard: new Map([...node.heard, [from, number]]) }),
  Silence: (node, { of }, { nodes }) =>
    node.gaveUp || !nodes.speaker.includes(of) ? null : become({ ...node, gaveUp: true }),
});

const heard = observe({
  listener: ({ heard }) => [...heard].map(([from, number]) => `${from}: ${number}`),
});
const gaveUp = observe({ listener: ({ gaveUp }) => gaveUp });
const nodes = observe({ speaker: () => 1, listener: () => 1 });

const talk = (
  properties: Readonly<Record<string, Property>>,
  scenario: Partial<Scenario> & { readonly speakers?: number; readonly traitors?: number } = {},
) => {
  const { speakers: count = 2, traitors = 1, ...rest } = scenario;
  return model({
    name: "talk",
    source: "this file",
    population: (given) => ({ speaker: given.speakers, listener: 1 }),
    traitors: "traitors",
    initial: {
      speaker: () => [become({ hasSpoken: false })],
      listener: () => [become({ heard: new Map(), gaveUp: false })],
    },
    rules: { speaker, listener },
    properties,
    scenarios: { talk: { parameters: { speakers: count, traitors }, ...rest } as never },
    bugs: {},
  });
};
const hears = (...all: readonly string[]): Property =>
  sometimes(heard, ({ listener }) => all.every((value) => listener[0]?.includes(value) === true));
const statusOf = async (property: Property, scenario?: Parameters<typeof talk>[1]) =>
  (await check(talk({ property }, scenario))).properties[0]!.status;

describe("a traitor in an asynchronous network", () => {
  it("can be any node, and can send every value of the schema", async () => {
    const report = await check(talk({ any: hears("speaker1: 3") }));
    expect(report).toMatchObject({ initial: 3, adversary: { traitors: 1, coalitions: 3 } });
    expect(await statusOf(hears("speaker1: 3"))).toBe("met");
    expect(await statusOf(hears("speaker2: 3"))).toBe("met");
  });

  it("cannot impersonate other nodes", async () => {
    expect(await statusOf(hears("speaker1: 3", "speaker2: 3"))).toBe("not-met");
    expect(await statusOf(hears("speaker1: 3", "speaker2: 3"), { speakers: 3, traitors: 2 })).toBe(
      "met",
    );
  });

  it("is invisible to properties, and need not send for a run to end", async () => {
    const seesAll = sometimes(
      nodes,
      ({ speaker, listener }) => speaker.length + listener.length > 2,
    );
    expect(await statusOf(seesAll)).toBe("not-met");
    expect(await statusOf(seesAll, { traitors: 0 })).toBe("met");
    const silent = atQuiescence(heard, ({ listener }) => listener.every((log) => log.length > 1));
    expect(await check(talk({ silent }))).toMatchObject({
      verdict: "violated",
      counterexample: { lies: 0 },
    });
  });

  it("can trigger a perfect failure detector by staying silent", async () => {
    const isGivenUp = sometimes(gaveUp, ({ listener }) => listener.includes(true));
    expect(await statusOf(isGivenUp, { perfect: ["Silence"] })).toBe("met");
    expect(await statusOf(isGivenUp, { perfect: ["Silence"], traitors: 0 })).toBe("not-met");
  });
});

describe("a lie", () => {
  const never = (...all: readonly string[]) =>
    always(heard, ({ listener }) =>
      listener.every((log) => !all.every((value) => log.includes(value))),
    );
  const traceOf = async (property: Property) => {
    const report = await check(talk({ property }));
    return { report, counterexample: report.counterexample! };
  };

  it("is a message that an honest node in the traitor's place would not send", async () => {
    const { counterexample } = await traceOf(never("speaker1: 3", "speaker2: 2"));
    expect(counterexample).toMatchObject({
      length: 3,
      lies: 1,
      minimal: true,
      traitors: ["speaker1"],
    });
    expect(counterexample.steps.map(({ lie }) => lie).filter(Boolean)).toHaveLength(1);
  });

  it("is not counted if a truthful message causes the same violation", async () => {
    const { counterexample } = await traceOf(never("speaker1: 1", "speaker2: 2"));
    expect(counterexample).toMatchObject({ lies: 0, minimal: true });
  });

  it("is reproduced when its trace is replayed", async () => {
    const { report, counterexample } = await traceOf(never("speaker1: 3", "speaker2: 2"));
    const recorded = recordedOf(report, ["property"])!;
    const model = talk({ property: never("speaker1: 3", "speaker2: 2") });
    const replayed = replayTrace(model, recorded);
    expect(replayed.outcome).toBe("violates");
    expect(replayed.show()).toMatchObject({ lies: 1, steps: counterexample.steps });
  });
});
