import { describe, expect, it } from "vitest";
import { Failed, Recorder } from "../../../checks/harness/run/recorder.ts";
import { after, inVirtualTime, never, READ } from "./systems.ts";

const completionOf = (perform: () => unknown) => new Recorder().record("c", READ, perform);

describe("the recorder", () => {
  it("orders invocations and completions as they happen, and drops only failed calls", async () => {
    const recorder = await inVirtualTime(async () => {
      const one = new Recorder();
      const put = { do: "put", key: 1, value: "a" };
      await Promise.all([
        one.record("ann", put, () => after(30), { node: "n0" }),
        one.record("bob", put, () => after(10).then(() => Promise.reject(new Failed("full")))),
        one.record("carl", put, () => after(20).then(() => Promise.reject(new Error("reset")))),
      ]);
      void one.record("dan", { do: "get", key: 1 }, never, { isFinal: true });
      return one;
    });
    expect(recorder.history()).toEqual([
      { client: "ann", do: "put", key: 1, value: "a", node: "n0", time: 0 },
      { client: "bob", do: "put", key: 1, value: "a", time: 0 },
      { client: "carl", do: "put", key: 1, value: "a", time: 0 },
      { client: "bob", outcome: "failed", error: "full", time: 10 },
      { client: "carl", outcome: "unknown", error: "reset", time: 20 },
      { client: "ann", answer: null, time: 30 },
      { client: "dan", do: "get", key: 1, final: true, time: 30 },
    ]);
    expect(recorder.operations()).toMatchObject([
      { client: "ann", key: "1", answer: null, start: 0, end: 5, node: "n0" },
      { client: "carl", answer: undefined, start: 2, end: null },
      { client: "dan", answer: undefined, start: 6, end: null, isFinal: true },
    ]);
  });

  it.each([
    ["response", () => 1],
    ["failure", () => Promise.reject(new Failed("late"))],
  ])("ignores a %s after the timeout", async (_, late) => {
    const history = await inVirtualTime(async () => {
      const recorder = new Recorder();
      await recorder.record("c", READ, () => after(20).then<unknown>(late), { timeout: 10 });
      await after(20);
      return recorder.history();
    });
    expect(history.slice(1)).toEqual([
      { client: "c", outcome: "unknown", error: "timeout", time: 10 },
    ]);
  });

  it("keeps its own copies of requests and answers", async () => {
    const [recorder, list] = [new Recorder(), [1]];
    await recorder.record("c", { do: "echo", value: list }, () => (list.push(2), list));
    list.push(3);
    expect(recorder.history()).toMatchObject([{ value: [1] }, { answer: [1, 2] }]);
  });

  it.each([
    [undefined, null],
    [[7n], [7]],
    [2n ** 63n + 1n, "9223372036854775809"],
    [Number.NaN, "NaN"],
    [new Set([1, 2]), [1, 2]],
    [new Map([[0, 5n]]), { 0: 5 }],
  ])("records the answer %o as %o", async (value, answer) => {
    expect(await completionOf(() => value)).toEqual({ outcome: "ok", answer });
  });

  it.each([
    [new TypeError("fetch failed", { cause: new Error("refused") }), "fetch failed: refused"],
    [new AggregateError([]), "AggregateError"],
    ["busy", "busy"],
    [Object.assign(Object.create(null), { code: 7 }), '{"code":7}'],
  ])("describes the error %#", async (thrown, error) => {
    expect(await completionOf(() => Promise.reject(thrown))).toEqual({ outcome: "unknown", error });
  });
});
