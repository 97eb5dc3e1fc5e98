/** History variables: they are part of the state only if a property reads them. */
import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import {
  add,
  always,
  atQuiescence,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  sometimes,
  vocabulary,
  within,
  type Model,
  type Recorder,
} from "../../../models/language/protocol.ts";
import { check, replay, simulate } from "../../../checks/index.ts";
import { statusOf, stepsOf } from "../../support/toys.ts";

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({}),
  history: S.Struct({ beats: int(0, 2), who: S.ReadonlySet(NodeId) }),
  roles: {
    light: { state: S.Struct({ on: S.Boolean }), durable: [], requests: { Flip: {}, Press: {} } },
  },
});

const lights = observe({ light: ({ on }) => on });
const beats = observe({ history: (history) => history.beats });
const both = observe({ light: ({ on }) => on, history: ({ who }) => [...who] });

/**
 * Toy model: a light that can be toggled forever, or pressed without effect; a history variable
 * counts the toggles.
 */
const lamp = (over: Partial<Parameters<typeof model>[0]> = {}, nodes = 1) =>
  model({
    name: "lamp",
    source: "a switch",
    population: () => ({ light: nodes }),
    initial: { light: () => [become({ on: false })] },
    rules: {
      light: rules.light({
        Flip: ({ on }) => become({ on: !on }),
        Press: (node) => become(node),
      }),
    },
    history: {
      initial: { beats: 0, who: empty },
      record: {
        light: {
          Flip: (history, _, { self, before, after }) => ({
            beats: before.on === after.on ? history.beats : (history.beats + 1) % 3,
            who: add(history.who, self),
          }),
        },
      },
    },
    properties: { lit: sometimes(lights, ({ light }) => light.includes(true)) },
    scenarios: { only: { parameters: {} } },
    bugs: {},
    ...over,
  });

describe("a history variable that no property reads", () => {
  it("is not part of the state", async () => {
    const report = await check(lamp());
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 2, generated: 5 });
  });

  it("is not part of the state if the property that reads it is not selected", async () => {
    const properties = {
      lit: sometimes(lights, ({ light }) => light.includes(true)),
      counts: sometimes(beats, ({ history }) => history === 2),
    };
    expect((await check(lamp({ properties }))).states).toBeGreaterThan(2);
    expect((await check(lamp({ properties }), { properties: ["lit"] })).states).toBe(2);
  });

  it("does not prevent quiescence", async () => {
    const pressed = lamp({
      rules: { light: rules.light({ Flip: () => null, Press: (node) => become(node) }) },
      history: {
        initial: { beats: 0, who: empty },
        record: { light: { Press: (history) => ({ ...history, beats: 1 }) } },
      },
      properties: { rests: atQuiescence(lights, () => false) },
    });
    expect(stepsOf(await check(pressed))).toEqual([]);
  });
});

describe("a history variable that a property reads", () => {
  it("multiplies the states: two light states times three counter values", async () => {
    const properties = { counts: sometimes(beats, ({ history }) => history === 2) };
    const report = await check(lamp({ properties }));
    // 2 x 3 states, plus the initial one: only there is the history variable's set `who` empty.
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 7, generated: 15 });
  });

  it("records the node's id, and its state before and after", async () => {
    const properties = {
      second: always(both, ({ history }) => history.every((id) => id !== "light2")),
    };
    const report = await check(lamp({ properties }, 2));
    expect(stepsOf(report)).toEqual(["light2 request Flip"]);
  });

  it("prevents quiescence while it changes", async () => {
    const flips = lamp({
      rules: { light: rules.light({ Flip: () => null, Press: (node) => become(node) }) },
      history: {
        initial: { beats: 0, who: empty },
        record: {
          light: { Press: (history, _, { self }) => ({ ...history, who: add(history.who, self) }) },
        },
      },
      properties: { rests: atQuiescence(both, () => false) },
    });
    const report = await check(flips);
    expect(stepsOf(report)).toEqual(["light request Press"]);
    const { scenario, parameters, counterexample } = report;
    const trace = { scenario, parameters, property: "rests", counterexample: counterexample! };
    expect(replay(flips, trace)).toMatchObject({ outcome: "violates", length: 1 });
  });

  it("allows quiescence once it no longer changes", async () => {
    const pressed = {
      rules: { light: rules.light({ Flip: () => null, Press: (node) => become(node) }) },
      history: { initial: { beats: 0, who: empty }, record: { light: { Press: (same) => same } } },
      properties: { rests: atQuiescence(both, () => false) },
    } satisfies Parameters<typeof lamp>[0];
    for (const lights of [1, 70]) {
      const report = await check(lamp(pressed, lights));
      expect(report).toMatchObject({ verdict: "violated", states: 1, generated: 1 + lights });
    }
  });

  it("lists the members of a set in canonical order", async () => {
    const properties = {
      ordered: always(both, ({ history }) => history.toSorted().join() === history.join()),
      all: sometimes(both, ({ history }) => history.length === 3),
    };
    const report = await check(lamp({ properties }, 3));
    expect(statusOf(report)).toEqual({ ordered: "holds", all: "met at 4" });
  });

  it("lists set members in canonical order in replays too", async () => {
    const newestFirst = lamp(
      {
        history: {
          initial: { beats: 0, who: empty },
          record: {
            light: {
              Flip: ({ who }, _, { self }) => ({ beats: 0, who: new Set([self, ...who]) }),
            },
          },
        },
        properties: { never: always(both, ({ history }) => history.join() !== "light1,light2") },
      },
      2,
    );
    const report = await check(newestFirst);
    expect(stepsOf(report)).toEqual(["light1 request Flip", "light2 request Flip"]);
  });
});

describe("a history recorder for a whole role", () => {
  const crashes = { only: { parameters: {}, faults: { crash: 1, restart: 1 } } };
  const recording = (record: NonNullable<Model["history"]>["record"]) => {
    const steps = new Set<string>();
    const light: Recorder = (history, event, step) => {
      const { self, peers, everyone, nodes, parameters, tag, before, after } = step;
      const heads = [[...everyone], nodes["light"], peers, step.quorum(peers, everyone)];
      steps.add(JSON.stringify([self, tag, event, before, after, parameters, ...heads]));
      return history;
    };
    const history = { initial: { beats: 0, who: empty }, record: { light, ...record } };
    const properties = { counts: sometimes(beats, ({ history }) => history === 0) };
    return { steps, model: { ...lamp({ properties, scenarios: crashes }, 2), history } };
  };

  it("is called for every step of the role, including restarts, with the rule's context", async () => {
    const { steps, model } = recording({});
    await check(model);
    const [off, on, nodes] = [{ on: false }, { on: true }, ["light1", "light2"]];
    const expected = nodes.flatMap((self) => {
      const rest = [{}, nodes, nodes, nodes.filter((node) => node !== self), false];
      return [
        [self, "Flip", {}, off, on, ...rest],
        [self, "Flip", {}, on, off, ...rest],
        [self, "Press", {}, off, off, ...rest],
        [self, "Press", {}, on, on, ...rest],
        [self, "Restart", {}, off, off, ...rest],
        [self, "Restart", {}, on, off, ...rest],
      ];
    });
    expect([...steps].toSorted()).toEqual(expected.map((step) => JSON.stringify(step)).toSorted());
  });

  type Past = { readonly beats: number; readonly who: ReadonlySet<NodeId> };
  it.each<[string, (history: Past) => boolean]>([
    ["a number", ({ beats }) => beats === 1],
    ["a set", ({ who }) => who.size === 1],
    ["a set that it prints", ({ who }) => inspect(who).includes("light")],
  ])("is asked again for each history, if it has looked at %s", async (_, isSecond) => {
    const light: Recorder = (history, _, { self, after }) => {
      if ((after as { on: boolean }).on) return { beats: 1, who: new Set([self]) };
      return isSecond(history as Past) ? { beats: 2, who: empty } : history;
    };
    const history = { initial: { beats: 0, who: empty }, record: { light } };
    const properties = { few: always(beats, (seen) => seen.history < 2) };
    const report = await check({ ...lamp({ properties }), history });
    expect(stepsOf(report)).toEqual(["light request Flip", "light request Flip"]);
  });

  it("never runs on a value outside the schema", async () => {
    const seen = new Set<unknown>();
    const light: Recorder = (history) => {
      seen.add((history as Past).beats);
      return history;
    };
    await check(recording({ light }).model);
    expect([...seen]).toEqual([0]);
  });

  it("is equivalent to one recorder per event type, in search, replay and simulation", async () => {
    const counting: Recorder = (history, _, { self }) => ({
      ...history,
      who: add((history as { who: ReadonlySet<NodeId> }).who, self),
    });
    const properties = { few: always(both, ({ history }) => history.length < 2) };
    const [one, many] = [counting, { Flip: counting, Press: counting, Restart: counting }].map(
      (light) => ({
        ...lamp({ properties, scenarios: crashes }, 2),
        history: { initial: { beats: 0, who: empty }, record: { light } },
      }),
    );
    const report = await check(one!);
    const { states, generated, counterexample: found } = await check(many!);
    expect(report).toMatchObject({ states, generated, counterexample: found });
    expect(stepsOf(report)).toEqual(["light1 request Flip", "light2 request Flip"]);
    const { scenario, parameters, counterexample } = report;
    const trace = { scenario, parameters, property: "few", counterexample: counterexample! };
    expect(replay(one!, trace)).toMatchObject({ outcome: "violates", length: 2 });
    expect((await simulate(one!, { guided: false, runs: 20 })).verdict).toBe("violated");
  });

  it("must name a role of the model", async () => {
    const { model } = recording({ lihgt: (history) => history });
    expect((await check(model)).problem).toMatchObject({
      rule: "history.lihgt",
      message: "there is no such role",
    });
  });
});

describe("a history variable used only in the state constraint", () => {
  it("bounds the search through `within`", async () => {
    const few = within(beats, ({ history }) => history < 2);
    const report = await check(lamp({ scenarios: { only: { parameters: {}, within: few } } }));
    expect(report).toMatchObject({ verdict: "holds-within-bounds", states: 2, cut: 1, depth: 2 });
  });
});

it("a recorder that catches its errors still records", async () => {
  const model = lamp({
    history: {
      initial: { beats: 0, who: empty },
      record: {
        light: (history) => {
          try {
            return { ...history, beats: 1 };
          } catch {
            return history;
          }
        },
      },
    },
    properties: { silent: always(beats, ({ history }) => history === 0) },
  });

  expect(await check(model)).toMatchObject({ verdict: "violated", counterexample: { length: 1 } });
});
