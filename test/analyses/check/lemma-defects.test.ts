/** Tests that lemmas pass no model that the search rejects, even if random runs miss the reason. */
import { Schema as S } from "@effect/schema";
import { expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import {
  always,
  become,
  consistent,
  facts,
  int,
  list,
  vocabulary,
} from "../../../models/language/protocol.ts";

/** One random run is too short to count this far. */
const LAST = 50;

const { model, observe, to } = vocabulary({
  parameters: S.Struct({}),
  history: S.Struct({ isMarked: S.Boolean }),
  roles: {
    counter: {
      state: S.Struct({ count: int(0, LAST), log: list(S.Boolean, 1) }),
      timers: { Tick: {} },
      receives: { Reset: {} },
    },
  },
});
type Parts = Partial<Parameters<typeof model>[0]>;

const counts = observe({ counter: ({ count }) => [count] });
const initial = { isMarked: false };
const counterWith = (parts: Parts) =>
  model({
    name: "counter",
    source: "a test",
    population: () => ({ counter: 1 }),
    initial: { counter: ({ self }) => [become({ count: 0, log: [] }, to(self, "Reset", {}))] },
    rules: {
      counter: {
        Tick: (node) => (node.count < LAST ? become({ ...node, count: node.count + 1 }) : null),
        Reset: (node) => (node.count === LAST ? become({ ...node, count: 0 }) : null),
      },
    },
    history: { initial, record: {} },
    properties: { safe: consistent(facts(int(0, LAST), counts), { unique: true }) },
    scenarios: { only: { parameters: {} } },
    ...parts,
  });

it.for<readonly [string, Parts, string]>([
  ["no defect", { obsolete: { counter: () => false } }, "holds-within-bounds"],
  ["an obsolete message that is accepted", { obsolete: { counter: () => true } }, "invalid-model"],
  [
    "an obsolete message that matters again",
    { obsolete: { counter: ({ count }) => count === LAST - 1 } },
    "invalid-model",
  ],
  [
    "a fact outside its schema",
    { properties: { safe: consistent(facts(int(0, LAST - 1), counts), { unique: true }) } },
    "invalid-model",
  ],
  [
    "an unread recorder that throws",
    {
      history: {
        initial,
        record: {
          counter: (history, _, { after }) => {
            if (after.count === LAST) throw new Error("too far");
            return history;
          },
        },
      },
    },
    "invalid-model",
  ],
  [
    "a recorder that compares by identity",
    {
      history: {
        initial,
        record: { counter: (_, __, { before, after }) => ({ isMarked: before.log !== after.log }) },
      },
      properties: {
        safe: always(observe({ history: ({ isMarked }) => isMarked }), ({ history }) => !history),
      },
    },
    "violated",
  ],
])("lemmas agree with the search on %s", async ([, parts, verdict]) => {
  const verdictBy = async (method: "search" | "lemmas") =>
    (await check(counterWith(parts), { method, fastest: true })).verdict;
  expect([await verdictBy("search"), await verdictBy("lemmas")]).toEqual([verdict, verdict]);
});
