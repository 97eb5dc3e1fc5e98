import { describe, expect, it } from "vitest";
import { type Plain, readEdn } from "../../../checks/histories/formats/edn-parser.ts";

const one = (text: string): Plain | undefined => {
  const values = readEdn(text);
  expect(values).toHaveLength(1);
  return values[0];
};

describe("an operation of a Jepsen history", () => {
  const operation = {
    type: "ok",
    f: "txn",
    process: 3,
    time: 1_234_567,
    value: [
      ["append", 3, 1],
      ["r", 4, null],
    ],
  };
  const map = "{:type :ok, :f :txn, :process 3, :time 1234567, :value [[:append 3 1] [:r 4 nil]]}";

  it("parses to the same value as its JSON form", () => {
    expect(one(map)).toEqual(operation);
  });

  it("parses the same with an EDN tag", () => {
    expect(one(`#jepsen.history.Op${map}`)).toEqual(operation);
  });

  it("can be listed one per line or inside a vector", () => {
    expect(readEdn(`${map}\n${map}\n`)).toEqual([operation, operation]);
    expect(readEdn(`[${map}\n ${map}]`)).toEqual([[operation, operation]]);
  });
});

describe("an EDN value", () => {
  it.each<[string, Plain]>([
    ["nil", null],
    ["true", true],
    ["false", false],
    [":false", "false"],
    [":jepsen/ok", "jepsen/ok"],
    ["swap!", "swap!"],
    ["-", "-"],
    ["0", 0],
    ["+17", 17],
    ["-42N", -42],
    ["9007199254740993", 9_007_199_254_740_993n],
    ["-123456789012345678901234567890N", -123_456_789_012_345_678_901_234_567_890n],
    ["1.5M", 1.5],
    ["-2.5e-3", -0.0025],
    ["3/4", 0.75],
    ["##-Inf", -Infinity],
    ["##NaN", Number.NaN],
    [String.raw`\a`, "a"],
    [String.raw`\{`, "{"],
    [String.raw`\newline`, "\n"],
    [String.raw`\u00e9`, "é"],
    ['""', ""],
    ['"a ; b"', "a ; b"],
    [String.raw`"\"\\\t\u00e9\n"`, '"\\\té\n'],
    ['"two\nlines"', "two\nlines"],
    ["()", []],
    ["#{1, 2}", [1, 2]],
    ['#inst "2026-01-02"', "2026-01-02"],
    ["{1 2 nil 3 [4 5] 6}", { "1": 2, null: 3, "[4 5]": 6 }],
  ])("is parsed: %s", (text, value) => {
    expect(one(text)).toEqual(value);
  });

  it("may have the map key __proto__", () => {
    expect(one("{:__proto__ {:type :ok}}")).toEqual(JSON.parse('{"__proto__":{"type":"ok"}}'));
  });

  it("may be nested deeper than the call stack allows", () => {
    const depth = 200_000;
    let [value, found] = [one("[".repeat(depth) + "]".repeat(depth)), 0];
    for (; Array.isArray(value); value = value[0]) found++;
    expect(found).toBe(depth);
  });
});

describe("EDN comments, discards and whitespace", () => {
  it.each([
    ["; first\n1 ;last", [1]],
    ["#_ :a 1", [1]],
    ["#_ #_ :a :b 1", [1]],
    ["[1 #_ #tag {:a 1} 2 #_3]", [[1, 2]]],
    ["#tag #_ :a 1", [1]],
    [" ,\r\n", []],
  ])("are skipped: %j", (text, values) => {
    expect(readEdn(text)).toEqual(values);
  });
});

describe("an EDN syntax error", () => {
  it.each([
    ["{:a 1}\n {:b [2 3", "2:6: [ is never closed"],
    ["{:a\n [1 2}", "2:6: }, but the [ of 2:2 needs ]"],
    ["1 )", "1:3: ) closes nothing"],
    ["[{:a 1 :b}]", "1:2: the last key has no value"],
    ["[1 #_]", "1:6: ], but the #_ of 1:4 has no value"],
    ["1 #tag", "1:3: #tag has no value"],
    ["# 1", "1:1: # needs a tag"],
    ['"a\nb', "1:1: this string is never closed"],
    ['"a\\', "1:1: this string is never closed"],
    [String.raw`"ab\q"`, String.raw`1:4: \q is not an escape of EDN`],
    [String.raw`\word`, String.raw`1:1: \word is not a character`],
    ["12x", "1:1: 12x is not a value of EDN"],
    ["1/0", "1:1: 1/0 is not a value of EDN"],
    ["007", "1:1: 007 is not a value of EDN"],
    ["##Infinite", "1:1: ##Infinite is not a value of EDN"],
    ["a :", "1:3: : is not a value of EDN"],
  ])("is reported with its line and column: %j", (text, message) => {
    expect(() => readEdn(text)).toThrow(message);
  });
});
