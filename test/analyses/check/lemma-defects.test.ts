/** Tests that lemmas pass no model that the search rejects, even if random runs miss the reason. */
import { expect, it } from "vitest";
import { check } from "../../../checks/analyses/check/check.ts";
import {
  always,
  become,
  consistent,
  facts,
  int,
  list,
  Schema as S,
  sometimes,
  vocabulary,
  within,
} from "../../../models/language/protocol.ts";

/** One random run is too short to count this far. */
const LAST = 50;

const { model, observe, to } = vocabulary({
  parameters: S.Struct({}),
  history: S.Struct({ isMarked: S.Boolean, steps: int(0, LAST) }),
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
const initial = { isMarked: false, steps: 0 };
const countSteps = (history: typeof initial) => ({ ...history, steps: history.steps + 1 });
const throwAtLast = (count: number): boolean => {
  if (count === LAST) throw new Error("too far");
  return true;
};
const failing = observe({ counter: ({ count }) => throwAtLast(count) });
const bounded = (bound: ReturnType<typeof within>): Parts => ({
  scenarios: { only: { parameters: {}, within: bound } },
});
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
    "a counter in the history that outgrows its schema",
    { history: { initial, record: { counter: countSteps } } },
    "invalid-model",
  ],
  [
    "such a counter if only a witness reads the history",
    {
      history: { initial, record: { counter: countSteps } },
      properties: {
        safe: always(counts, () => true),
        moves: sometimes(observe({ history: ({ steps }) => steps }), ({ history }) => history > 0),
      },
    },
    "invalid-model",
  ],
  [
    "a within that throws",
    bounded(within(counts, ({ counter }) => throwAtLast(counter[0]![0]!))),
    "invalid-model",
  ],
  ["a within whose observation throws", bounded(within(failing, () => true)), "invalid-model"],
  [
    "a within that only prunes",
    bounded(within(counts, ({ counter }) => counter[0]![0]! < 9)),
    "holds-within-bounds",
  ],
  [
    "a recorder that compares by identity",
    {
      history: {
        initial,
        record: {
          counter: (_, __, { before, after }) => ({ steps: 0, isMarked: before.log !== after.log }),
        },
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

it("lemmas do not pass a witness whose observation may throw, although a run meets it first", async () => {
  const properties = { safe: always(counts, () => true), met: sometimes(failing, () => true) };
  const { verdict, skipped } = await check(counterWith({ properties }), { method: "lemmas" });
  expect(verdict).toBe("budget-exceeded");
  expect(skipped).toMatch(/^observation of counter \(.*:\d+\) may fail.*too far.*Tick 50 times/);
});

it("lemmas name the recorder and the field that may leave the history's schema", async () => {
  const history = { initial, record: { counter: { Reset: countSteps } } };
  const { skipped } = await check(counterWith({ history }), { method: "lemmas" });
  expect(skipped).toMatch(/lemma-defects\.test\.ts:\d+\) may fail at history\.steps/);
});

it("lemmas prune nothing by a within that depends on the history", async () => {
  const seen = observe({ counter: ({ count }) => count, history: ({ steps }) => steps });
  const bound = within(seen, ({ counter, history }) => counter[0]! < 3 || history === 0);
  const properties = { safe: always(counts, ({ counter }) => counter[0]![0]! < 9) };
  const { verdict } = await check(counterWith({ ...bounded(bound), properties }), {
    method: "lemmas",
  });
  expect(verdict).toBe("violated");
});

it("lemmas name their assumption if the history is too large, and then leave --fastest to the search", async () => {
  const counting = counterWith({ history: { initial, record: { counter: countSteps } } });
  const history = S.Struct({ isMarked: S.Boolean, steps: int(0, 5_000) });
  const large = { ...counting, vocabulary: { ...counting.vocabulary, history } };
  expect(JSON.stringify(await check(large, { method: "lemmas" }))).toContain(
    "no recorder of the history throws",
  );
  expect((await check(large, { method: "lemmas", fastest: true })).verdict).toBe("budget-exceeded");
});
