/** A trace accounts for every message, and states which initial state it starts from. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import { mermaidText } from "../../checks/reports/trace/mermaid.ts";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  type Model,
  type Scenario,
} from "../../models/language/protocol.ts";
import { viewOf } from "../pages/views.ts";
import { textOf } from "./check-text.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    greeter: { state: S.Struct({}) },
    writer: { state: S.Struct({ value: int(0, 2) }), timers: { Write: {} } },
    reader: {
      state: S.Struct({
        tolerates: int(1, 3),
        greeted: S.Boolean,
        value: int(0, 2),
        gap: S.Boolean,
      }),
      receives: { Hello: {}, Tell: { value: int(1, 2) } },
    },
  },
});

/**
 * Toy model: a receiver, with one message initially in flight, must not miss more of a sender's
 * values than it tolerates.
 */
const gaps = (scenario: Partial<Scenario>, more: Partial<Model> = {}): Model => ({
  ...model({
    name: "gaps",
    source: "none",
    population: () => ({ greeter: 1, writer: 1, reader: 1 }),
    initial: {
      greeter: ({ nodes }) => [become({}, to(nodes.reader, "Hello"))],
      writer: () => [become({ value: 0 })],
      reader: () =>
        [3, 2, 1].map((tolerates) => become({ tolerates, greeted: false, value: 0, gap: false })),
    },
    rules: {
      greeter: rules.greeter({}),
      writer: rules.writer({
        Write: ({ value }, _, { nodes }) =>
          value < 2
            ? become({ value: value + 1 }, to(nodes.reader, "Tell", { value: value + 1 }))
            : null,
      }),
      reader: rules.reader({
        Hello: (node) => become({ ...node, greeted: true }),
        Tell: (node, { value }) =>
          node.greeted && value > node.value
            ? become({ ...node, value, gap: value - node.value > node.tolerates })
            : null,
      }),
    },
    properties: {
      "no-gap": always(observe({ reader: ({ gap }) => gap }), ({ reader }) => !reader[0]),
    },
    scenarios: {},
  }),
  scenarios: { one: { parameters: {}, ...scenario } },
  ...more,
});

const latest = gaps({ network: { Tell: "latest" } });

/** Lists the messages that leave the network undelivered: `2 replaced Tell {"value":1}`. */
const vanishedIn = async (checked: Model): Promise<readonly string[]> =>
  (await check(checked)).counterexample!.steps.flatMap(({ vanished = [] }, at) =>
    vanished.map(
      ({ reason, tag, payload }) => `${at + 1} ${reason} ${tag} ${JSON.stringify(payload)}`,
    ),
  );

describe("a message that is neither delivered nor in flight at the end of a trace", () => {
  it("is reported as replaced in every output format", async () => {
    const said = "replaced in flight, to reader: Tell {value: 1} from writer";
    expect(await vanishedIn(latest)).toEqual(['2 replaced Tell {"value":1}']);
    expect(await textOf(latest)).toContain(said);
    expect(mermaidText((await check(latest)).counterexample!, null, "")).toContain(said);
    expect((await viewOf(latest, { scenario: "one" })).steps[1]?.details).toEqual([said]);
  });

  it.each(["bag", "set"] as const)("is reported as obsolete in a %s network", async (network) => {
    type Valued = { readonly value: number };
    const Tell = (node: object, message: object) =>
      (message as Valued).value <= (node as Valued).value;
    const dropping = gaps({ network }, { obsolete: { reader: { Tell } } });
    expect(await vanishedIn(dropping)).toEqual(['4 obsolete Tell {"value":1}']);
  });

  it("is reported as lost when a crash resets its link", async () => {
    const isUp = observe({ reader: (_, { up }) => up });
    const properties = { up: always(isUp, ({ reader }) => reader.every(Boolean)) };
    const crashing = gaps({ faults: { crash: { reader: 1 } }, resetsLinks: true }, { properties });
    expect(await vanishedIn(crashing)).toEqual(["1 reset Hello {}"]);
  });

  it("is not listed separately if the step itself drops it", async () => {
    expect(await vanishedIn(gaps({ network: "fifo", lossy: true }))).toEqual([]);
    expect(await vanishedIn(gaps({ network: "queue", faults: { drop: 1 } }))).toEqual([]);
  });
});

it("the causal past of a node includes the initial messages that it received", async () => {
  expect(await textOf(latest)).toContain(
    "causal past of reader: writer up to step 2, only the initial messages of greeter",
  );
});

it("the header of a trace names the initial state that was chosen among several", async () => {
  const { counterexample } = await check(latest);
  expect(counterexample?.chosen).toEqual({ reader: { tolerates: 1 } });
  expect(await textOf(latest)).toContain("4 steps reader starts with {tolerates: 1}");
  expect(mermaidText(counterexample!, null, "")).toContain("reader starts with {tolerates: 1}");
});
