/**
 * Misspelt field names that a model's functions read are reported with their source location.
 */
import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  within,
  type Model,
} from "../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ steps: int(1, 3), spare: S.optional(int(1, 3)) }),
  roles: { node: { state: S.Struct({ at: int(0, 3) }), requests: { Go: {} } } },
});
/** A context without types, as in plain JavaScript. */
type Odd = Record<string, Record<string, number>>;

const walk = (more: Partial<Model> = {}, read: (context: Odd) => unknown = () => null): Model => ({
  ...model({
    name: "walk",
    source: "none",
    population: () => ({ node: 1 }),
    initial: { node: () => [become({ at: 0 })] },
    rules: {
      node: rules.node({
        Go: ({ at }, _, context) => {
          read(context as unknown as Odd);
          return at < context.parameters.steps ? become({ at: at + 1 }) : null;
        },
      }),
    },
    properties: { low: always(observe({ node: ({ at }) => at }), () => true) },
    scenarios: { only: { parameters: { steps: 2 } } },
  }),
  ...more,
});

/** Checks a model and returns its warnings about misspelt names, without source locations. */
const misreadIn = async (odd: Model): Promise<readonly string[]> => {
  const { misread, problem } = await check(odd);
  expect(problem).toBeNull();
  return misread.map((slip) => slip.replace(/^test.model.misread\.test\.ts:\d+: /, ""));
};

describe("a misspelt name is reported", () => {
  const SLIP = "parameters has no stesp; did you mean steps?";

  it.each<[string, (context: Odd) => unknown]>([
    [SLIP, ({ parameters }) => parameters!["stesp"]],
    ["nodes has no nodse; did you mean node?", ({ nodes }) => nodes!["nodse"]],
    ["context has no pears; did you mean peers?", (context) => context["pears"]],
    ["context has no slef; did you mean self?", (context) => context["slef"]],
    ["context has no up; only observations of a node get it", (context) => context["up"]],
    ["context has no after; only recorders get it", (context) => context["after"]],
    [
      "context has no clock; it has nodes, everyone, quorum, parameters, self and peers",
      (context) => context["clock"],
    ],
  ])("in a rule: %s", async (message, read) => {
    expect(await misreadIn(walk({}, read))).toEqual([message]);
  });

  it("with its location, but does not change the verdict", async () => {
    const report = await check(walk({}, ({ parameters }) => parameters!["stesp"] ?? 3));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 3 });
    expect(report.misread).toEqual([
      expect.stringMatching(/^test.model.misread\.test\.ts:\d+: parameters has no stesp; /),
    ]);
  });

  it("also if a property is violated, or the model is invalid", async () => {
    const never = {
      properties: { low: always(observe({ node: ({ at }) => at }), ({ node }) => node[0] === 0) },
    };
    const reports = [
      await check(walk(never, (context) => context["slef"])),
      await check(walk({}, (context) => context["slef"]!["length"])),
    ];
    const warnings = [expect.stringContaining("context has no slef")];
    expect(reports).toMatchObject([
      { verdict: "violated", warnings },
      { verdict: "invalid-model", warnings },
    ]);
  });

  it("in every function of a model", async () => {
    const read = ({ parameters }: Odd) => parameters!["stesp"] === 1;
    const look = { node: (_: object, context: Odd) => read(context) } as never;
    const population = (parameters: unknown) => ({ node: (parameters as Odd)["stesp"] ? 1 : 2 });
    const initial = { node: (context: unknown) => (read(context as Odd), [become({ at: 0 })]) };
    const bound = within(look, () => true);
    const scenarios = { only: { parameters: { steps: 2 }, within: bound } };
    const defaults = { spare: (given: object) => (given as Odd)["stesp"] };
    const properties = { low: always(look, () => true) };
    const places = [
      { population },
      { initial },
      { initially: bound },
      { defaults },
      { properties },
    ];
    for (const more of [...places, { scenarios }])
      expect(await misreadIn(walk(more as Partial<Model>))).toEqual([SLIP]);
  });

  it("but not for optional names that only some models have", async () => {
    const read = ({ parameters, nodes }: Odd): unknown => {
      const read = [parameters!["rounds"], parameters!["n"], nodes!["client"]];
      expect(read.every((value) => value === undefined)).toBe(true);
      return null;
    };
    expect(await check(walk({}, read))).toMatchObject({ problem: null, states: 3, misread: [] });
  });

  it("but not for `in`, for copies, or for an optional parameter without a value", async () => {
    const read = ({ parameters }: Odd): unknown => {
      expect("stesp" in parameters!).toBe(false);
      expect({ ...parameters }).toEqual({ steps: 2 });
      expect(Object.keys(parameters!)).toEqual(["steps"]);
      expect(JSON.stringify(parameters)).toBe('{"steps":2}');
      expect(inspect(parameters)).toBe("{ steps: 2 }");
      expect(parameters).toEqual({ steps: 2 });
      expect(parameters).toBeInstanceOf(Object);
      return parameters!["spare"];
    };
    const shown = observe({
      node: (_, { parameters, nodes }) => [{ ...parameters }, nodes] as never,
    });
    const odd = walk({ properties: { low: always(shown, () => true) } }, read);
    expect(await check(odd)).toMatchObject({ problem: null, states: 3, misread: [] });
  });
});

describe("a predicate that expects a context", () => {
  const REMEDY = "so read the context in observe";
  const steps = observe({ node: ({ at }) => at });
  const checking = (holds: (seen: object, context: Odd) => boolean, options = {}) =>
    check(walk({ properties: { low: always(steps, holds as never, options) } }));

  it("fails with the remedy", async () => {
    const { problem } = await checking((_, { parameters }) => parameters!["steps"] === 2);
    expect(problem?.message).toContain(REMEDY);
  });

  it("gets a warning with the remedy if it does not fail", async () => {
    const { verdict, warnings } = await checking((_, context) => context === undefined);
    expect([verdict, warnings]).toEqual(["holds-within-bounds", [expect.stringContaining(REMEDY)]]);
  });

  it("has the remedy in the error of its message", async () => {
    const message = (_: object, context: Odd) => `${context["parameters"]!["steps"]}`;
    const { counterexample } = await checking(() => false, { message });
    expect(counterexample?.why?.messageError).toContain(REMEDY);
  });
});
