/** Tests loyal nodes that relay the messages of traitors. */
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
} from "../../../models/language/protocol.ts";
import oralMessages from "../../../models/traitors/oral-messages.ts";
import { calls, heard, observe } from "../round-toys.ts";

const Word = int(0, 1);
const language = vocabulary({
  parameters: S.Struct({ traitors: int(0, 1) }),
  synchronous: true,
  roles: {
    speaker: { state: S.Struct({}) },
    relay: { state: S.Struct({}), receives: { Say: { word: Word } } },
    judge: {
      state: S.Struct({ heard: S.ReadonlySet(Word) }),
      receives: { Echo: { word: Word } },
    },
  },
});
const words = language.observe({
  judge: ({ heard }) => [...heard],
  relay: () => true,
});

/** A model with a stateless relay: a traitor's message affects only what the relay forwards. */
const relayed = language.model({
  name: "relayed",
  source: "a corridor",
  population: () => ({ speaker: 1, relay: 1, judge: 1 }),
  traitors: "traitors",
  initial: {
    speaker: () => [become({})],
    relay: () => [become({})],
    judge: () => [become({ heard: empty })],
  },
  rules: {
    speaker: language.rules.speaker({
      Round: (node, { round }, { nodes }) =>
        round === 0 ? become(node, language.to(nodes.relay, "Say", { word: 0 })) : null,
    }),
    relay: language.rules.relay({
      Say: (node, { word, round }, { nodes }) =>
        round === 1 ? become(node, language.to(nodes.judge, "Echo", { word })) : null,
      Round: () => null,
    }),
    judge: language.rules.judge({
      Echo: ({ heard }, { word, from }, { nodes }) =>
        nodes.relay.includes(from) ? become({ heard: add(heard, word) }) : null,
      Round: () => null,
    }),
  },
  properties: {
    ...Object.fromEntries(
      [[], [0], [1], [0, 1]].map((wanted) => [
        `hears-${wanted.join("-")}`,
        sometimes(
          words,
          ({ judge, relay }) =>
            relay.length === 1 && JSON.stringify(judge[0]) === JSON.stringify(wanted),
        ),
      ]),
    ),
    true: always(words, ({ judge, relay }) => relay.length === 0 || !judge[0]?.includes(1)),
  },
  scenarios: { only: { parameters: { traitors: 1 } } },
});

describe("a loyal relay", () => {
  it("forwards every set of values that a traitor can send to it", async () => {
    const properties = ["hears-", "hears-0", "hears-1", "hears-0-1"];
    const report = await check(relayed, { properties });
    expect(report.verdict).toBe("holds-within-bounds");
  });

  it("does not increase the lie count by forwarding a lie", async () => {
    const { counterexample } = await check(relayed, { properties: ["true"] });
    expect(counterexample).toMatchObject({ traitors: ["speaker"], lies: 1, length: 2 });
  });
});

describe("among violations of equal cost", () => {
  it("the first declared property is reported", async () => {
    const never = (word: string) =>
      always(heard, ({ listener }) => !listener.some((log) => log.includes(word)));
    const properties = { second: never("speaker2:0"), first: never("speaker1:0") };
    const report = await check(calls({ notes: [[1], [1]], traitors: 1, properties }));
    expect(report).toMatchObject({ property: "second", counterexample: { lies: 1, length: 2 } });
  });
});

describe("an inbox", () => {
  it("counts as empty if it holds only a traitor's truthful messages", async () => {
    const inboxes = observe({ listener: (_, { inboxEmpty }) => inboxEmpty });
    const properties = { empty: always(inboxes, ({ listener }) => !listener.includes(false)) };
    const report = await check(calls({ notes: [[1]], listeners: 2, traitors: 1, properties }));
    expect(report).toMatchObject({ verdict: "violated" });
    expect(report.counterexample).toMatchObject({ lies: 0, length: 0 });
    expect(report.counterexample!.traitors).not.toContain("speaker");
  });
});

describe("a declared recursion that contradicts the rules", () => {
  it("leaves the properties of decisions unknown", async () => {
    const recursion = { ...oralMessages.recursion!, vote: (own: string) => own };
    const wrong = check(
      { ...oralMessages, recursion },
      { parameters: { nodes: 5, traitors: 1 }, method: "composition" },
    );
    const { verdict, properties } = await wrong;
    expect(verdict).toBe("budget-exceeded");
    expect(properties[0]!.reason).toMatch(/lieutenant\.decision.*recursion\.vote/);
  });
});
