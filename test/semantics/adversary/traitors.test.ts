/**
 * Tests traitors in synchronous models: which messages they can send, which are explored, and which
 * count as lies.
 */
import { describe, expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  Schema as S,
  sometimes,
  vocabulary,
  type Context,
  type Model,
  type Property,
} from "../../../models/language/protocol.ts";
import generals from "../../../models/traitors/oral-messages.ts";
import { calls, heard } from "../round-toys.ts";

const seen = (...logs: readonly (readonly string[])[]): Property =>
  sometimes(heard, ({ listener }) => JSON.stringify(listener) === JSON.stringify(logs));
const never = (holds: (listener: readonly (readonly string[])[]) => boolean): Property =>
  always(heard, ({ listener }) => !holds(listener));

describe("a traitor", () => {
  it("does not mask the error of sending a message that the receiver lacks", async () => {
    const Round = (node: object, { round }: { readonly round: number }, { self }: Context) =>
      round > 0 ? null : become(node, { to: [self], tag: "Report", payload: {} });
    const rules = { ...generals.rules, commander: { Round } };
    const { verdict, problem } = await check({ ...generals, rules } as unknown as Model);
    expect([verdict, problem?.message]).toEqual([
      "invalid-model",
      "it sends Report to commander, who does not receive it",
    ]);
  });

  it("can be any node", async () => {
    const report = await check(calls({ notes: [[1], [1]], listeners: 2, traitors: 2 }));
    expect(report).toMatchObject({ initial: 6, adversary: { traitors: 2, coalitions: 6 } });
  });

  it("sends each listener any set of messages, or none", async () => {
    const variants = [[], ["speaker:0"], ["speaker:1"], ["speaker:0", "speaker:1"]];
    const pairs = variants.flatMap((variant) => variants.map((other) => [variant, other]));
    const properties = Object.fromEntries(pairs.map((pair, at) => [`way-${at}`, seen(...pair)]));
    const report = await check(calls({ notes: [[1]], listeners: 2, traitors: 1, properties }));
    expect(report.properties.filter(({ status }) => status === "met")).toHaveLength(16);
  });

  it("cannot forge the sender", async () => {
    const properties = {
      true: never((logs) =>
        logs.some((log) => log.includes("speaker1:0") && log.includes("speaker2:0")),
      ),
    };
    const report = await check(calls({ notes: [[1], [1]], listeners: 2, traitors: 1, properties }));
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("may send in a later round, and repeatedly", async () => {
    const three = calls({
      notes: [[1], []],
      traitors: 1,
      until: 2,
      properties: {
        again: sometimes(heard, ({ listener }) =>
          listener.some((log) => log.filter((entry) => entry === "speaker2:1").length === 2),
        ),
      },
    });
    expect((await check(three)).verdict).toBe("holds-within-bounds");
  });

  it("may be silent in a round, and send in the next when all others are silent", async () => {
    const model = calls({
      notes: [[1]],
      listeners: 2,
      traitors: 1,
      until: -1,
      takes: (_, __, round) => round === 1,
      properties: {
        same: always(heard, ({ listener }) => {
          const waits = listener.some((log) => log.length === 0);
          return waits || new Set(listener.map(String)).size <= 1;
        }),
      },
    });
    expect(await check(model)).toMatchObject({ verdict: "violated", counterexample: { lies: 1 } });
  });

  it("is invisible to properties", async () => {
    const properties = { two: sometimes(heard, ({ listener }) => listener.length === 2) };
    const model = calls({ notes: [[1]], listeners: 3, traitors: 1, properties });
    expect((await check(model)).verdict).toBe("holds-within-bounds");
    const one = { some: always(heard, ({ listener }) => listener.length >= 2) };
    expect(
      (await check(calls({ notes: [[1]], listeners: 3, traitors: 1, properties: one }))).verdict,
    ).toBe("holds-within-bounds");
  });

  it("makes a check vacuous with fewer than two loyal nodes", async () => {
    const report = await check(calls({ notes: [[1]], listeners: 2, traitors: 2 }));
    expect(report).toMatchObject({ verdict: "vacuous", states: 0 });
  });
});

describe("the parameter that counts traitors", () => {
  it.each([
    ["hosts", "no such parameter: hosts"],
    ["names", "actual many: names"],
  ])("must exist and be a number: %s", async (name, actual) => {
    const model = { ...calls({ notes: [[1]] }), traitors: name };
    const parameters = S.Struct({
      traitors: int(0, 9),
      notes: int(1, 3),
      names: S.Literal("many"),
    });
    const vocabulary = { ...model.vocabulary, parameters };
    const report = await check({ ...model, vocabulary }, { parameters: { names: "many" } });
    expect(report.problem).toMatchObject({ rule: "traitors" });
    expect(report.problem!.message).toContain(actual);
  });
});

describe("a traitor's menu of possible messages", () => {
  const first = (before: readonly object[], _: number, round: number) =>
    round <= 2 && before.length === 0;

  it("is reduced to choices with different effects", async () => {
    const properties = { twice: seen(["speaker2:0", "speaker2:1"], []) };
    const report = await check(
      calls({ notes: [[], [1]], listeners: 2, traitors: 1, takes: first, properties }),
    );
    expect(report.verdict).toBe("vacuous");
  });

  it("is reported with its size and the number of strategies", async () => {
    const report = await check(calls({ notes: [[1], [1]], listeners: 2, traitors: 1, most: 3 }));
    // A traitorous sender (2 choices) sends one of 4 values to each of 2 receivers; receivers send
    // nothing.
    expect(report.adversary).toEqual({ traitors: 1, coalitions: 4, menu: 4, strategies: 34 });
  });

  it("is rejected if it is infinite, with the path of the unbounded field", async () => {
    const { model, rules } = vocabulary({
      parameters: S.Struct({ traitors: int(0, 3) }),
      synchronous: true,
      roles: {
        node: { state: S.Struct({}), receives: { Word: { of: S.Struct({ text: S.String }) } } },
      },
    });
    const words = model({
      name: "words",
      source: "nobody",
      population: () => ({ node: 3 }),
      traitors: "traitors",
      initial: { node: () => [become({})] },
      rules: { node: rules.node({ Word: () => null, Round: () => null }) },
      properties: {},
      scenarios: { only: { parameters: { traitors: 1 } } },
    });
    const report = await check(words);
    expect(report.verdict).toBe("invalid-model");
    expect(report.problem).toMatchObject({ rule: "node.Word", field: "of.text" });
    expect(report.problem!.message).toBe(
      "cannot enumerate a traitor's messages: of.text has infinitely many values: it is any " +
        "string; bound it with literals, int(min, max) or list(item, max)",
    );
    expect((await check(words, { parameters: { traitors: 0 } })).verdict).toBe(
      "holds-within-bounds",
    );
  });
});

describe("a turn with too many outcomes", () => {
  it("is interrupted at the timeout", async () => {
    const { model, rules } = vocabulary({
      parameters: S.Struct({ traitors: int(0, 3) }),
      synchronous: true,
      roles: {
        node: {
          state: S.Struct({ seen: S.ReadonlySet(int(0, 40)) }),
          receives: { Word: { of: int(0, 40) } },
        },
      },
    });
    const hoarders = model({
      name: "hoarders",
      source: "nobody",
      population: () => ({ node: 3 }),
      traitors: "traitors",
      initial: { node: () => [become({ seen: empty })] },
      rules: {
        node: rules.node({
          Word: ({ seen }, { of }) => become({ seen: add(seen, of) }),
          Round: () => null,
        }),
      },
      properties: {},
      scenarios: { only: { parameters: { traitors: 1 } } },
    });
    const report = await check(hoarders, { timeout: 0.3 });
    expect(report).toMatchObject({ verdict: "budget-exceeded", stopped: "time" });
  });
});

describe("a lie", () => {
  const liesOf = async (options: Parameters<typeof calls>[0]) => {
    const { verdict, counterexample } = await check(calls({ traitors: 1, ...options }));
    return [verdict, counterexample?.lies, counterexample?.length];
  };

  it("differs from what a loyal node would send, and counts once per message slot", async () => {
    const properties = { zero: never((logs) => logs.some((log) => log.includes("speaker1:0"))) };
    const notes = [[1], [1]];
    // The violation appears at the first receiver, once it has heard from both senders.
    expect(await liesOf({ notes, properties })).toEqual(["violated", 1, 2]);
    expect(await liesOf({ notes, properties, isMarked: true })).toEqual(["violated", 1, 3]);
  });

  it("can be the omission of an expected message", async () => {
    const misses = always(
      heard,
      ({ listener }) => !listener.some((log) => log.includes("speaker2:1") && log.length === 1),
    );
    const notes = [[1], [1]];
    expect(await liesOf({ notes, properties: { misses } })).toEqual(["violated", 1, 2]);
    const { counterexample } = await check(calls({ notes, traitors: 1, properties: { misses } }));
    expect(counterexample!.steps.flatMap(({ reads }) => reads).filter(({ lie }) => lie)).toEqual([
      {
        from: "speaker1",
        message: null,
        rule: null,
        section: null,
        source: null,
        lie: true,
        truth: { tag: "Note", payload: { note: 1 } },
      },
    ]);
  });

  it("excludes messages that a loyal node would also have sent", async () => {
    const properties = { hears: never((logs) => logs.some((log) => log.includes("speaker1:1"))) };
    expect(await liesOf({ notes: [[1], [1]], properties })).toEqual(["violated", 0, 2]);
  });

  it("counts once for each deceived node", async () => {
    const properties = {
      all: never((logs) => logs.length === 3 && logs.every((log) => log.includes("speaker1:0"))),
    };
    const model = { notes: [[1], [1]], listeners: 3, properties };
    expect(await liesOf(model)).toEqual(["violated", 3, 6]);
  });

  it("is counted for each of several traitors", async () => {
    const both = (log: readonly string[]) =>
      log.includes("speaker1:0") && log.includes("speaker2:0");
    const properties = { both: never((logs) => logs.some(both)) };
    expect(await liesOf({ notes: [[1], [1]], listeners: 2, traitors: 2, properties })).toEqual([
      "violated",
      2,
      2,
    ]);
  });
});
