import { describe, expect, it } from "vitest";
import { FieldMemo } from "../../checks/base/memory/field-memo.ts";

const states = Array.from({ length: 100 }, (_, id) => ({ term: id % 3, log: id }));
const messages = Array.from({ length: 50 }, (_, id) => ({ term: id % 2, value: id }));

const memoOf = (call: (state: object, message: object) => boolean) => {
  let calls = 0;
  const memo = new FieldMemo(
    (id) => states[id]!,
    (id) => messages[id]!,
    String,
    (state, message) => {
      calls++;
      return call(state, message);
    },
  );
  const answers = states.map((_, state) => messages.map((__, one) => memo.answer(state, one)));
  return { answers, calls };
};

const isOlder = (state: object, message: object): boolean =>
  (message as { term: number }).term < (state as { term: number }).term;
const expected = states.map((state) => messages.map((message) => isOlder(state, message)));

describe("a function that is memoised by the fields that it reads", () => {
  it("is called once for all records that agree in these", () => {
    // 3 terms of states, 2 of messages, and the first call, which told what is read.
    expect(memoOf(isOlder)).toEqual({ answers: expected, calls: 6 });
  });

  it("answers for each record if it reads all of them", () => {
    const { answers, calls } = memoOf((state, message) => isOlder({ ...state }, { ...message }));
    expect(answers).toEqual(expected);
    expect(calls).toBe(states.length * messages.length);
  });

  it("may refuse the proxies that watch it", () => {
    const { answers } = memoOf((state, message) => isOlder(structuredClone(state), message));
    expect(answers).toEqual(expected);
  });
});
