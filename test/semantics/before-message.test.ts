import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import {
  always,
  become,
  int,
  Schema as S,
  vocabulary,
  type Model,
} from "../../models/language/protocol.ts";

const Term = int(0, 2);
const { model, observe, rules, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: {
      state: S.Struct({ term: Term, heard: Term, told: S.Boolean }),
      receives: { Call: { term: Term }, Answer: { term: Term } },
      requests: { Begin: {} },
    },
  },
});
const start = { term: 0, heard: 0, told: false };
const node = rules.node({
  BeforeMessage: (state, { from, term }) =>
    term > state.term ? become({ ...state, term }, to(from, "Answer", { term: 0 })) : null,
  Begin: (state, _, { peers }) =>
    state.told ? null : become({ ...state, told: true }, to(peers, "Call", { term: 1 })),
  Call: (state, { from, term }) =>
    term === state.term && state.heard === 0
      ? become({ ...state, heard: term }, to(from, "Answer", { term }))
      : null,
  Answer: () => null,
});
const seen = observe({ node: ({ term, heard }) => ({ term, heard }) });
const calling = model({
  name: "calling",
  source: "none",
  population: () => ({ node: 2 }),
  initial: { node: () => [become(start)] },
  rules: { node },
  properties: {
    "hears-in-its-term": always(seen, ({ node: all }) =>
      all.every(({ term, heard }) => heard === 0 || heard === term),
    ),
    "nobody-hears": always(seen, ({ node: all }) => all.every(({ heard }) => heard === 0)),
    "stays-in-term-0": always(seen, ({ node: all }) => all.every(({ term }) => term === 0)),
  },
  scenarios: { once: { parameters: {}, limits: { Begin: 1 } } },
  bugs: {
    "stays-behind": {
      breaks: "hears-in-its-term",
      in: "once",
      length: 2,
      rules: {
        node: {
          BeforeMessage: () => null,
          Call: (state, { term }) => become({ ...state, heard: term }),
        },
      },
    },
  },
});

describe("the rule BeforeMessage", () => {
  it("changes the state that the message's rule sees, and both rules can send", async () => {
    const { counterexample } = await check(calling, { properties: ["nobody-hears"] });
    const last = counterexample?.steps.at(-1);
    expect(last).toMatchObject({ rule: "node.Call", state: { term: 1, heard: 1 } });
    expect(last?.sends.map(({ payload }) => payload)).toEqual([{ term: 0 }, { term: 1 }]);
  });

  it("takes effect even if the message's rule is disabled", async () => {
    const declining = {
      ...calling,
      rules: { node: { ...calling.rules["node"], Call: () => null } },
    } as Model;
    const { counterexample } = await check(declining, { properties: ["stays-in-term-0"] });
    expect(counterexample?.length).toBe(2);
  });

  it("can be replaced by a bug", async () => {
    const { verdict, counterexample } = await check(calling, { bug: "stays-behind" });
    expect([verdict, counterexample?.length]).toEqual(["violated", 2]);
  });

  it("is not listed in rule coverage", async () => {
    const { rules: fired } = await check(calling, { goOn: true });
    expect(fired.map(({ rule }) => rule)).toEqual(["node.Begin", "node.Call", "node.Answer"]);
  });

  it("must not mutate its input, like any other rule", async () => {
    const writing = ((state: { term: number }) => {
      state.term = 1;
      return null;
    }) as never;
    const faulty = {
      ...calling,
      rules: { node: { ...calling.rules["node"], BeforeMessage: writing } },
    } as Model;
    expect((await check(faulty)).problem).toMatchObject({ rule: "node.Call", field: "state.term" });
  });

  it("is an ordinary message rule if the role declares a message of that name", async () => {
    const { roles } = calling.vocabulary;
    const receives = { ...roles["node"]!.receives, BeforeMessage: {} };
    const named = {
      ...calling,
      vocabulary: { ...calling.vocabulary, roles: { node: { ...roles["node"]!, receives } } },
    } as Model;
    const { rules: fired } = await check(named, { properties: ["hears-in-its-term"] });
    expect(fired.map(({ rule }) => rule)).toContain("node.BeforeMessage");
  });
});
