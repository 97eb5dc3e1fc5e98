/** Tests the quorum predicate that rules call, and the arguments that it rejects. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import {
  always,
  become,
  Schema as S,
  vocabulary,
  type Context,
  type Model,
} from "../../models/language/protocol.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: { state: S.Struct({ leads: S.Boolean }), requests: { Ask: {} } },
    guest: { state: S.Struct({}) },
  },
});

/** A toy model of three nodes and two non-voters; a node becomes leader if `test` returns true. */
const modelWith = (test: (context: Context) => boolean, more: object = {}): Model => ({
  ...model({
    name: "asking",
    source: "none",
    population: () => ({ node: 3, guest: 2 }),
    initial: { node: () => [become({ leads: false })], guest: () => [become({})] },
    rules: {
      node: rules.node({ Ask: (_, __, context) => become({ leads: test(context) }) }),
      guest: rules.guest({}),
    },
    properties: {
      none: always(observe({ node: ({ leads }) => leads }), ({ node }) => !node.includes(true)),
    },
    scenarios: { one: { parameters: {} } },
  }),
  ...more,
});

describe("the quorum predicate", () => {
  it.each<[string, (context: Context) => boolean, string]>([
    ["a list", ({ nodes, quorum }) => quorum(nodes["node"]!, nodes["node"]!), "violated"],
    ["a set", ({ nodes, quorum }) => quorum(new Set(nodes["node"]), nodes["node"]!), "violated"],
    [
      "two sets",
      ({ peers, nodes, quorum }) => quorum(new Set(peers), new Set(nodes["node"])),
      "violated",
    ],
    [
      "one of three",
      ({ self, nodes, quorum }) => quorum([self], nodes["node"]!),
      "holds-within-bounds",
    ],
    [
      "one of three, twice",
      ({ self, nodes, quorum }) => quorum([self, self], nodes["node"]!),
      "holds-within-bounds",
    ],
    [
      "non-voters",
      ({ self, nodes, quorum }) => quorum([self, ...nodes["guest"]!], nodes["node"]!),
      "holds-within-bounds",
    ],
  ])("can be called with %s", async (_, test, verdict) => {
    expect((await check(modelWith(test))).verdict).toBe(verdict);
  });

  it("rejects anything but collections of nodes, reporting the rule's name and line", async () => {
    const { verdict, problem } = await check(
      modelWith(({ quorum }) => quorum(3 as never, 3 as never)),
    );
    expect(verdict).toBe("invalid-model");
    expect(problem).toMatchObject({
      rule: "node.Ask",
      message: "quorum: expected a set or a list of nodes, actual 3",
      source: expect.stringMatching(/^test\/model\/quorum\.test\.ts:\d+$/),
    });
  });

  it.each([
    ["undefined", () => undefined],
    ["a promise", () => Promise.reject(new Error("later"))],
  ])("of a model must return a boolean, not %s", async (actual, predicate) => {
    const quorum = predicate as () => never;
    const test = ({ nodes, quorum }: Context) => quorum(nodes["node"]!, nodes["node"]!);
    const { problem } = await check(modelWith(test, { quorum }));
    expect(problem?.message).toBe(`quorum: expected true or false, actual ${actual}`);
  });
});
