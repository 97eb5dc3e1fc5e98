import { inspect } from "node:util";
import { describe, expect, it } from "vitest";
import { FieldMemo } from "../../../checks/model/functions/field-memo.ts";
import { recordsOf } from "../../../checks/model/functions/field-reads.ts";

const states = Array.from({ length: 100 }, (_, id) => ({ term: id % 3, log: id }));
const messages = Array.from({ length: 50 }, (_, id) => ({ term: id % 2, value: id }));

const recordsIn = (all: readonly Readonly<Record<string, number>>[]) =>
  recordsOf(
    (id) => all[id]!,
    (id, name) => (all[id]![name] ?? -1) + 1,
  );

const memoOf = (call: (state: object, message: object) => boolean) => {
  let calls = 0;
  const memo = new FieldMemo(recordsIn(states), recordsIn(messages), (state, message) => {
    calls++;
    return call(state, message);
  });
  const results = states.map((_, state) => messages.map((__, one) => memo.result(state, one)));
  return { results, calls };
};

const isOlder = (state: object, message: object): boolean =>
  (message as { term: number }).term < (state as { term: number }).term;
const expected = states.map((state) => messages.map((message) => isOlder(state, message)));

describe("a function memoized by the fields that it reads", () => {
  it("is called once per combination of the values that it reads", () => {
    // The memoised function runs once per pair of `term` values: 3 in states times 2 in messages.
    expect(memoOf(isOlder)).toEqual({ results: expected, calls: 6 });
  });

  it("splits its classes when it first reads another field", () => {
    const isLate = (state: object, message: object): boolean =>
      isOlder(state, message) && (message as { value: number }).value > 9;
    expect(memoOf(isLate).results).toEqual(
      states.map((state) => messages.map((message) => isLate(state, message))),
    );
  });

  it("is called for every pair of records if it reads all fields", () => {
    const { results, calls } = memoOf((state, message) => isOlder({ ...state }, { ...message }));
    expect(results).toEqual(expected);
    expect(calls).toBe(states.length * messages.length);
  });

  it.each([
    ["Object.hasOwn", (state: object) => Object.hasOwn(state, "vote")],
    ["in", (state: object) => "vote" in state],
    ["inspect", (state: object) => inspect(state).includes("vote")],
  ])("sees a field that is read by %s", (_, hasVote) => {
    const records = recordsIn([{ term: 0 }, { term: 0, vote: 1 }]);
    const memo = new FieldMemo(records, records, hasVote);
    expect([memo.result(0, 0), memo.result(1, 0)]).toEqual([false, true]);
  });

  it("returns correct results even if it throws on a Proxy", () => {
    const { results } = memoOf((state, message) => isOlder(structuredClone(state), message));
    expect(results).toEqual(expected);
  });
});
