/** A check completes the verification of `countsVotes` itself, if that costs no more than its search. */
import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const { model, observe, to } = vocabulary({
  parameters: S.Struct({ ticks: int(1, 10_000) }),
  roles: {
    voter: { state: S.Struct({}) },
    learner: {
      state: S.Struct({ done: S.Boolean, votes: S.ReadonlySet(NodeId) }),
      receives: { Vote: {} },
    },
    clock: { state: S.Struct({ now: int(0, "ticks") }), timers: { Tick: {} } },
  },
});

/** The verification tries each set of up to five votes. The clock only makes the search larger. */
const quorum = model({
  name: "quorum",
  source: "a test",
  population: () => ({ voter: 15, learner: 1, clock: 1 }),
  votes: { learner: { Vote: "votes" } },
  initial: {
    voter: ({ nodes }) => [become({}, to(nodes.learner, "Vote"))],
    learner: () => [become({ done: false, votes: empty })],
    clock: () => [become({ now: 0 })],
  },
  rules: {
    voter: {},
    learner: {
      Vote: ({ done, votes }, { from }) => {
        if (done) return null;
        const all = add(votes, from);
        return become(all.size < 6 ? { done, votes: all } : { done: true, votes: empty });
      },
    },
    clock: {
      Tick: ({ now }, _, { parameters: { ticks } }) =>
        now < ticks ? become({ now: now + 1 }) : null,
    },
  },
  properties: {
    bounded: always(observe({ clock: ({ now }) => now }), ({ clock }) => clock[0]! >= 0),
  },
  scenarios: {
    small: { parameters: { ticks: 1 }, countsVotes: true },
    large: { parameters: { ticks: 8_000 }, countsVotes: true },
    accepting: { parameters: { ticks: 8_000 }, countsVotes: true, accepts: ["only-counting"] },
  },
});

it.each([
  ["large", []],
  ["small", ["only-counting"]],
  ["accepting", ["only-counting"]],
])("the pass of the scenario %s assumes %j", async (scenario, kinds) => {
  const {
    verdict,
    assumed = [],
    fallbacks = [],
  } = await check(quorum, { scenario, probeProperties: false });
  expect({ verdict, fallbacks }).toEqual({ verdict: "holds-within-bounds", fallbacks: [] });
  expect(assumed.map(({ kind }) => kind)).toEqual(kinds);
});
