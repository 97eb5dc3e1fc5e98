import { describe, expect, it } from "vitest";
import { combinations } from "../../checks/base/combinatorics.ts";
import { conform, type ConformOptions } from "../../checks/index.ts";
import { forgeriesFor } from "../../checks/semantics/adversary/forgeries.ts";
import { coalitionsOf } from "../../checks/semantics/adversary/coalitions.ts";
import { initialOutcomes } from "../../checks/model/initial.ts";
import { instanceOf, type Instance, type Node } from "../../checks/model/instance.ts";
import { print } from "../../checks/model/schema/print.ts";
import { minRounds } from "../../checks/semantics/rounds/run.ts";
import oralAdapter from "../../impl/adapters/traitors/oral-messages.ts";
import commitAdapter from "../../impl/adapters/commit/two-phase-commit.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { askers, questions } from "./toys.ts";
import { pairsOfWorlds } from "./worlds.ts";

/**
 * Enumerates all (state, event) pairs by brute force: traitors send every subset of messages,
 * regardless of effect.
 */
const pairsOfStrategies = (instance: Instance): ReadonlySet<string> => {
  const pairs = new Set<string>();
  const choices = initialOutcomes(instance);
  for (const traitors of coalitionsOf(instance))
    for (const chosen of combinations(choices)) {
      const states = chosen.map(({ state }) => state);
      const none = instance.nodes.map(() => []);
      followTurns(
        { instance, traitors, pairs, round: 0, anyRuleFired: false, states, now: none, next: none },
        0,
      );
    }
  return pairs;
};

interface Letter {
  readonly from: number;
  readonly tag: number;
  readonly payload: object;
}

interface Stage {
  readonly instance: Instance;
  readonly traitors: ReadonlySet<number>;
  readonly pairs: Set<string>;
  readonly round: number;
  readonly anyRuleFired: boolean;
  readonly states: readonly object[];
  readonly now: readonly (readonly Letter[])[];
  readonly next: readonly (readonly Letter[])[];
}

const followTurns = (stage: Stage, index: number): void => {
  const { instance, traitors, round, anyRuleFired, next } = stage;
  const node = instance.nodes[index];
  if (node === undefined) {
    if (!anyRuleFired && round + 1 >= minRounds(instance)) return;
    const none = instance.nodes.map(() => []);
    followTurns({ ...stage, round: round + 1, anyRuleFired: false, now: next, next: none }, 0);
  } else if (traitors.has(index)) followTurns(stage, index + 1);
  else readFrom(stage, node, 0);
};

const readFrom = (stage: Stage, node: Node, sender: number): void => {
  const { instance, traitors, now } = stage;
  if (sender === instance.nodes.length)
    return followTurns(deliver(stage, node, null, null), node.index + 1);
  const menu = forgeriesFor(instance, node);
  const order = (letters: readonly Letter[]): readonly Letter[] =>
    menu.flatMap(({ tag, payload }) =>
      letters.filter((letter) => letter.tag === tag && print(letter.payload) === print(payload)),
    );
  if (!traitors.has(sender)) {
    const letters = order(now[node.index]!.filter(({ from }) => from === sender));
    const after = letters.reduce((at, letter) => deliver(at, node, letter, sender), stage);
    return readFrom(after, node, sender + 1);
  }
  // Every sequence of messages, up to one that leads the node to a state that it has had before.
  const reached = new Map([[print(stage.states[node.index]), stage]]);
  for (const before of reached.values()) {
    readFrom(before, node, sender + 1);
    for (const letter of menu) {
      const after = deliver(before, node, { ...letter, from: sender }, sender);
      const key = print(after.states[node.index]);
      if (!reached.has(key)) reached.set(key, after);
    }
  }
};

/** Delivers a message to a node, or the end of the round if `letter` is null. */
const deliver = (stage: Stage, node: Node, letter: Letter | null, from: number | null): Stage => {
  const { instance, round, states, pairs } = stage;
  const { rule, tag } = letter === null ? node.roundEnd! : node.receives[letter.tag]!;
  const sender = from === null ? {} : { from: instance.nodes[from]!.id };
  const event = { ...letter?.payload, ...sender, round };
  const state = states[node.index]!;
  pairs.add(`${node.id} ${print(state)} ${tag} ${print(event)}`);
  const outcome = rule(state, event, node.context);
  if (outcome === null) return stage;
  const next = [...stage.next];
  for (const { to, tag, payload } of outcome.sends)
    for (const id of to) {
      const receiver = instance.nodes[instance.indexOf.get(id)!]!;
      const one = {
        from: node.index,
        tag: receiver.tagNumber.get(tag)!,
        payload,
      };
      next[receiver.index] = [...next[receiver.index]!, one];
    }
  return { ...stage, anyRuleFired: true, states: states.with(node.index, outcome.state), next };
};

const pairsIn = async (
  ...parts: Parameters<typeof conform>
): Promise<readonly [string, number]> => {
  const { verdict, pairs } = await conform(...parts);
  return [verdict, pairs];
};

describe("the number of compared (state, event) pairs", () => {
  it("is 2 inputs in 4 states, an Answer in 2 states, and an Ask in 1", async () => {
    expect(await pairsIn(questions(1), askers)).toEqual(["conforms-within-bounds", 4 * 2 + 2 + 1]);
  });

  it.each([
    ["two questions", questions(2), askers, {}],
    ["two questions and a crash", questions(2, 1), askers, {}],
    ["commits", twoPhaseCommit, commitAdapter, { scenario: "coordinator-crashes" }],
    ["messages that repeat", twoPhaseCommit, commitAdapter, { scenario: "messages-repeat" }],
  ] as const)(
    "equals a brute-force enumeration of all global states: %s",
    async (_, model, adapter, options) => {
      const counted = pairsOfWorlds(instanceOf(model, options)).size;
      expect(await pairsIn(model, adapter, options)).toEqual(["conforms-within-bounds", counted]);
    },
  );

  it("does not include nodes that are down", async () => {
    const [, all] = await pairsIn(questions(1), askers);
    const [, crashing] = await pairsIn(questions(1, 2), askers);
    expect(crashing).toBe(all);
  });
});

describe("in synchronous rounds, the number of compared (state, event) pairs", () => {
  it("equals a brute-force enumeration of all messages that traitors can send", async () => {
    const options: ConformOptions = {
      scenario: "three-generals-one-traitor",
      parameters: { m: 0 },
    };
    const counted = pairsOfStrategies(instanceOf(oralMessages, options)).size;
    expect(await pairsIn(oralMessages, oralAdapter, options)).toEqual([
      "conforms-within-bounds",
      counted,
    ]);
  });

  it("includes messages whose rule is disabled because they are late or early", async () => {
    const { pairs, nodes } = await conform(oralMessages, oralAdapter, {
      scenario: "four-generals-one-traitor",
    });
    expect(nodes).toEqual(["commander", "lieutenant1", "lieutenant2", "lieutenant3"]);
    expect(pairs).toBe(1_298);
  });
});

describe("an exhaustive conformance test", () => {
  it("stops at the state limit, after comparing all states found", async () => {
    const { verdict, states, pairs, stopped } = await conform(twoPhaseCommit, commitAdapter, {
      maxStates: 50,
    });
    expect({ verdict, states, pairs, stopped }).toEqual({
      verdict: "budget-exceeded",
      states: 50,
      pairs: 79,
      stopped: "states",
    });
  });

  it("stops at a timeout", async () => {
    const { verdict, stopped } = await conform(oralMessages, oralAdapter, {
      scenario: "five-generals-two-traitors",
      timeout: 0.05,
    });
    expect({ verdict, stopped }).toEqual({ verdict: "budget-exceeded", stopped: "time" });
  });

  it("stops at an abort signal", async () => {
    const controller = new AbortController();
    controller.abort();
    const { signal } = controller;
    const searched = await conform(twoPhaseCommit, commitAdapter, { signal });
    const played = await conform(twoPhaseCommit, commitAdapter, { signal, random: { runs: 1e9 } });
    expect([searched.stopped, searched.pairs]).toEqual(["interrupt", 0]);
    expect([played.verdict, played.stopped]).toEqual(["budget-exceeded", "interrupt"]);
  });
});
