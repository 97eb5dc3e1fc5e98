/** Invalid parts of a model, other than rules, are reported by name. */
import { describe, expect, it } from "vitest";
import { always, become, Schema as S, vocabulary } from "../../models/language/protocol.ts";
import { check } from "../../checks/index.ts";
import { checkWith, first, observe } from "./faulty.ts";

describe("an invalid part of a model", () => {
  const throws = () => {
    throw new Error("not today");
  };
  const only = (over: object) => ({ only: { parameters: { size: 1 }, ...over } });
  const mute = () => [become({})];
  let calls = 0;
  const hums = { Hum: (): null => null };
  const record = (recorder: unknown) => ({
    rule: () => become(first),
    history: { initial: { total: 0 }, record: { node: { Note: recorder } } },
    properties: { read: always(observe({ history: ({ total }) => total }), () => true) },
  });

  it.each([
    [
      "a population below zero",
      { scenarios: only({ parameters: { size: -1 } }) },
      "population",
      "node",
    ],
    [
      "a fractional population",
      { population: () => ({ node: 0.5, mute: 1 }) },
      "population",
      "node",
    ],
    ["a role without a population", { population: () => ({ node: 1 }) }, "population", "mute"],
    [
      "an initial state outside its schema",
      { initial: { node: () => [become({ count: 0 })], mute } },
      "initial.node",
      "state.log",
    ],
    [
      "initial states that are not a list",
      { initial: { node: () => become(first), mute } },
      "initial.node",
      null,
    ],
    ["a null initial state", { initial: { node: () => [null], mute } }, "initial.node", null],
    ["an initial function that throws", { initial: { node: throws, mute } }, "initial.node", null],
    ["no initial function", { initial: { node: () => [become(first)] } }, "initial.mute", null],
    ["a missing rule", { rules: { node: {}, mute: hums } }, "node.Note", null],
    ["a missing table of rules", { rules: { mute: hums } }, "node.Note", null],
    [
      "a recorder that counts its calls",
      record(() => ({ total: calls++ % 3 })),
      "history.node.Note",
      null,
    ],
    ["a recorder that throws", record(throws), "history.node.Note", null],
    [
      "a recorder that violates its schema",
      record(() => ({ total: 3 })),
      "history.node.Note",
      "history.total",
    ],
    [
      "a recorder that mutates",
      record((past: { total: number }) => (past.total++, past)),
      "history.node.Note",
      "total",
    ],
    [
      "an initial history that violates its schema",
      { ...record(null), history: { initial: { total: -1 }, record: {} } },
      "history",
      "initial.total",
    ],
    [
      "an observation that throws",
      { properties: { odd: always(observe({ node: throws }), () => true) } },
      "observation of node",
      null,
    ],
    ["a predicate that throws", { properties: { odd: always({}, throws) } }, "property odd", null],
    [
      "a bound that throws",
      { scenarios: only({ within: { observation: {}, holds: throws } }) },
      "within",
      null,
    ],
  ] as const)("is reported by name: %s", async (_, parts, rule, field) => {
    const report = await checkWith(parts);
    expect(report).toMatchObject({
      verdict: "invalid-model",
      problem: { rule, event: null, field },
    });
    expect(report.problem?.message).toMatch(/^[a-z][^\n]+$/);
  });
});

// These are mostly type errors in TypeScript, but JavaScript users need runtime checks.
describe("an ill-typed part of a model", () => {
  const predicate = async () => false;
  const observed = (look: unknown) => ({
    properties: { odd: always({ node: look } as ReturnType<typeof observe>, () => true) },
  });
  const outcomeOf = (parts: Parameters<typeof checkWith>[0]): Promise<string> =>
    checkWith(parts).then(
      ({ verdict }) => verdict,
      ({ name }: Error) => name,
    );

  it.each([
    ["an asynchronous observation", observed(async () => 1)],
    ["an observation of a date, which is not plain data", observed(() => new Date(0))],
    ["an observation of a big integer", observed(() => 1n)],
  ])("is invalid: %s", async (_, parts) => {
    expect(await outcomeOf(parts)).toBe("invalid-model");
  });

  it.each([
    ["no initial state", { initial: { node: () => [], mute: () => [become({})] } }],
    ["a population that throws", { population: () => expect.unreachable() }],
    ["an undefined population", { population: () => undefined }],
    ["an asynchronous predicate", { properties: { odd: always({}, predicate as never) } }],
    [
      "an observation of an unknown role",
      { properties: { odd: always({ n: () => 1 }, () => true) } },
    ],
    ["an unknown network", { scenarios: { only: { parameters: { size: 1 }, network: "tcp" } } }],
    ["an unknown scenario option", { scenarios: { only: { parameters: { size: 1 }, crahes: 1 } } }],
    [
      "an unknown expected verdict",
      { scenarios: { only: { parameters: { size: 1 }, expect: { verdict: "holds" } } } },
    ],
    [
      "an unknown expected property",
      {
        scenarios: {
          only: { parameters: { size: 1 }, expect: { verdict: "violated", property: "x" } },
        },
      },
    ],
    ["no scenario at all", { scenarios: {} }],
    [
      "an unknown name in outOfReach",
      { scenarios: { only: { parameters: { size: 1 }, outOfReach: ["x"] } } },
    ],
  ])("is reported as invalid or as a usage error: %s", async (_, parts) => {
    expect(["invalid-model", "UsageError"]).toContain(await outcomeOf(parts));
  });

  it("is invalid: two roles whose nodes would have equal ids", async () => {
    const { model, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: { p: { state: S.Struct({}) }, p1: { state: S.Struct({}) } },
    });
    const twins = model({
      name: "twins",
      source: "a family",
      population: () => ({ p: 2, p1: 1 }),
      initial: { p: () => [become({})], p1: () => [become({})] },
      rules: { p: rules.p({}), p1: rules.p1({}) },
      properties: {},
      scenarios: { only: { parameters: {} } },
      bugs: {},
    });
    expect((await check(twins)).verdict).toBe("invalid-model");
  });
});
