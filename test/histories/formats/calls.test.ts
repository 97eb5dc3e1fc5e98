/** Likely user errors in the native history format are rejected before checking starts. */
import { describe, expect, it } from "vitest";
import { validateOperations } from "../../../checks/histories/linearizability/validate.ts";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";

/** Parses and validates one client's history lines, as `linearize` does. */
const read = (...lines: readonly object[]): void => {
  const text = lines.map((line) => JSON.stringify({ client: "ann", ...line })).join("\n");
  const { operations, object } = readHistory(text);
  validateOperations(operations, object);
};

const put = { do: "put", key: "x", value: 1 };
const done = { answer: null };

describe("an operation's key", () => {
  it.each([
    ["is missing", { do: "get" }, "get"],
    ["is misspelt", { do: "get", kye: "x" }, "get"],
    ["is missing for a call of a register", { do: "read" }, "read"],
    [
      "is missing for a compare-and-set",
      { do: "compare-and-set", from: 1, to: 2 },
      "compare-and-set",
    ],
  ])("that %s is an error if other operations have keys", (_, call, name) => {
    const message = `${name} without a "key", which other calls have`;
    expect(() => read(put, done, call)).toThrow(`line 3: ${message}`);
    expect(() => read(call, { outcome: "unknown" }, put)).toThrow(`line 1: ${message}`);
  });

  it("is required for operations that only a key-value store has", () => {
    for (const call of [{ do: "get" }, { do: "put", value: 1 }, { do: "append", value: "a" }])
      expect(() => read(call)).toThrow(
        `line 1: ${call.do} without a "key": an object of one value`,
      );
    expect(() => read({ do: "compare-and-set", from: 1, to: 2 })).not.toThrow();
  });
});

describe("a history line", () => {
  it.each([
    ["answer, outcome", { answer: null, outcome: "failed" }],
    ["do, answer", { ...put, answer: null }],
  ])("is rejected if it has conflicting fields: %s", (said, line) => {
    expect(() => read(put, line)).toThrow(
      `2: expected only one of do, answer and outcome on a line; actual ${said}`,
    );
  });
});

describe("a response", () => {
  it.each([
    [put, "OK", 'put returned "OK": write "answer": null if it is done'],
    [{ do: "acquire" }, true, 'acquire returned true: write "answer": null if it is done'],
    [
      { do: "acquire" },
      false,
      'acquire returned false: write "outcome": "failed" if it did not take effect',
    ],
    [
      { do: "compare-and-set", from: 1, to: 2 },
      "OK",
      'compare-and-set returned "OK": expected a boolean',
    ],
  ])("to %j cannot be %j, and the error suggests a fix", (call, answer, message) => {
    expect(() => read(call, { answer })).toThrow(`line 1: ${message}`);
  });
});
