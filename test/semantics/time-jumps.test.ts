/** Time that jumps misses no instant that matters, on a node whose countdown starts over at 0. */
import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import {
  always,
  become,
  countdown,
  eventually,
  Schema as S,
  timeout,
  vocabulary,
  type Scenario,
} from "../../models/language/protocol.ts";

const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: {
      state: S.Struct({ left: countdown(6), done: S.Boolean }),
      receives: { Offer: {} },
      timers: { Rewind: {} },
      requests: { Seize: {} },
    },
  },
});

const node = rules.node({
  Rewind: timeout(
    ({ left }) => left,
    ({ done }) => become({ left: 6, done }),
  ),
  Offer: ({ left }) => (left === 5 ? become({ left, done: true }) : null),
  Seize: ({ left }) => (left === 2 ? become({ left, done: true }) : null),
});
const done = observe({ node: (it) => it.done });
const isAtFour = observe({ node: ({ left }) => left === 4 });

const circling = model({
  name: "circling",
  source: "none",
  population: () => ({ node: 1 }),
  initial: { node: () => [become({ left: 6, done: false })] },
  rules: { node },
  properties: {
    "never-done": always(done, (seen) => !seen.node[0]),
    "never-four": always(isAtFour, (seen) => !seen.node[0]),
    done: eventually(done, (seen) => seen.node[0]!),
  },
  scenarios: { only: { parameters: {} } },
});

const verdictOf = async (property: string, more: Partial<Scenario> = {}) => {
  const scenarios = { only: { parameters: {}, ...more } };
  return (await check({ ...circling, scenarios }, { properties: [property] })).verdict;
};

describe("time that jumps", () => {
  it("stops at the only instant at which a request is enabled", async () => {
    expect(await verdictOf("never-done")).toBe("violated");
  });

  it("stops at the only instant at which a property is false", async () => {
    expect(await verdictOf("never-four")).toBe("violated");
  });

  it("refutes that a message is obsolete, if it is accepted at an instant in between", async () => {
    const { problem } = await check({
      ...circling,
      initial: {
        node: ({ self }) => [become<object>({ left: 6, done: false }, to(self, "Offer"))],
      },
      rules: { node: { ...circling.rules["node"], Seize: () => null } },
      obsolete: { node: { Offer: (it) => Object(it).left !== 5 } },
      properties: { "never-done": circling.properties["never-done"]! },
    });
    expect(problem?.message).toContain("no longer after the passing of time");
  });

  it("does not evade strong fairness by passing over such an instant", async () => {
    expect(await verdictOf("done")).toBe("violated");
    expect(await verdictOf("done", { stronglyFair: ["Seize"] })).toBe("holds-within-bounds");
  });
});
