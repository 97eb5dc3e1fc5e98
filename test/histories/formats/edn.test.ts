import { describe, expect, it } from "vitest";
import { EdnParser } from "../../../checks/histories/formats/edn-parser.ts";
import { Spellings } from "../../../checks/histories/formats/spellings.ts";
import { TextWindow } from "../../../checks/histories/formats/text-window.ts";
import type { Json } from "../../../checks/results/trace.ts";

const mapsIn = (chunks: Iterable<string>): readonly Json[] =>
  Array.from(
    new EdnParser(new Spellings()).entries(new TextWindow(chunks)),
    ({ written }) => written,
  );

const one = (text: string): Json => new EdnParser(new Spellings()).first(text, 1);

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
    expect(mapsIn([`${map}\n${map}\n`])).toEqual([operation, operation]);
    expect(mapsIn([`[${map}\n ${map}]`])).toEqual([operation, operation]);
  });
});

describe("an EDN value", () => {
  it.each<[string, Json]>([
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
    ["9007199254740993", "9007199254740993"],
    ["-123456789012345678901234567890N", "-123456789012345678901234567890"],
    ["1.5M", 1.5],
    ["-2.5e-3", -0.0025],
    ["3/4", 0.75],
    ["##-Inf", "##-Inf"],
    ["##NaN", "##NaN"],
    ["0x1F", 31],
    [String.raw`#"a\d"`, String.raw`a\d`],
    ["#'a/b", "#'a/b"],
    [String.raw`\a`, "a"],
    [String.raw`\{`, "{"],
    [String.raw`\newline`, "\n"],
    [String.raw`\u00e9`, "é"],
    ['""', ""],
    ['"a ; b"', "a ; b"],
    [String.raw`"\"\\\t\u00e9\n"`, '"\\\té\n'],
    ['"two\nlines"', "two\nlines"],
    ["()", []],
    ["#{10, 2}", [2, 10]],
    ['#inst "2026-01-02"', "2026-01-02"],
    ["{1 2 nil 3 [4 5] 6}", { "1": 2, null: 3, "[4,5]": 6 }],
  ])("is parsed: %s", (text, value) => {
    expect(one(text)).toEqual(value);
  });

  it("may have the map key __proto__", () => {
    expect(one("{:__proto__ {:type :ok}}")).toEqual(JSON.parse('{"__proto__":{"type":"ok"}}'));
  });

  it.each(["[", "{:a ", "#{", "#_", "#tag "])(
    "may not be nested without limit by %s",
    (opening) => {
      expect(() => one(opening.repeat(100_000))).toThrow("1: nested more than 500 levels deep");
    },
  );

  it("may be anything that Clojure prints, inside an exception", () => {
    const socket = '#object[java.net.Socket 0x5f2108b5 "Socket[unconnected]"]';
    expect(mapsIn([`{:error {:conn ${socket}, :host 10.0.0.1:80}}`])).toEqual([
      {
        error: {
          conn: ["java.net.Socket", 0x5f2108b5, "Socket[unconnected]"],
          host: "10.0.0.1:80",
        },
      },
    ]);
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
    expect(one(`[${text}\n]`)).toEqual(values);
  });
});

describe("an EDN syntax error", () => {
  it.each([
    ["{:a 1}\n {:b [2 3", "2:6: [ is never closed"],
    ["[{:a 1}\n", "1:1: [ is never closed"],
    ["{:a\n [1 2}", "2:6: }, but the [ of 2:2 needs ]"],
    ["{} )", "1:4: ) closes nothing"],
    ["[{:a 1 :b}]", "1:2: the last key has no value"],
    ["{:a [1 #_]", "1:10: ], but the #_ of 1:8 has no value"],
    ["{:a #tag", "1:5: #tag has no value"],
    ["# 1", "1:1: # needs a tag"],
    ['"a\nb', "1:1: this string is never closed"],
    ['"a\\', "1:1: this string is never closed"],
    [String.raw`"ab\q"`, String.raw`1:4: \q is not an escape of EDN`],
    [String.raw`\word`, String.raw`1:1: \word is not a character`],
    ["{:value [12x]}", "1:10: 12x is not a value of EDN"],
    ["1/0", "1:1: 1/0 is not a value of EDN"],
    ["007", "1:1: 007 is not a value of EDN"],
    ["##Infinite", "1:1: ##Infinite is not a value of EDN"],
    ["{:a :}", "1:5: : is not a value of EDN"],
  ])("is reported with its line and column, however the text arrives: %j", (text, message) => {
    expect(() => mapsIn([text])).toThrow(message);
    expect(() => mapsIn(text.split(""))).toThrow(message);
  });
});

it("EDN is parsed the same wherever its text is cut", () => {
  const text = String.raw`; a {comment
    #my.Log[#my.Op{:a/b 1234, #_#_ :x [1] :s "q\"\\", :c \newline :set #{-1.5 nil}}
    #_{:gone true} {:u #uuid "0f" :big 12345678901234567890 :k :word :n ##Inf}]`;
  const whole = mapsIn([text]);
  expect(whole).toHaveLength(2);
  for (let at = 0; at < text.length; at++)
    expect(mapsIn([text.slice(0, at), text.slice(at)])).toEqual(whole);
});
