/** Tests that reading a history keeps equal values equal, and unequal ones apart. */
import { describe, expect, it } from "vitest";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";
import { edn, operationsIn, table, verdictOf } from "./read.ts";

const UNEQUAL = [
  [":a", '"a"'],
  [":a", "a"],
  ['"a"', "\\a"],
  [":a", '":a"'],
  ["1", "1.0"],
  ["1.0", "1.0M"],
  ["1.0", '"1.0"'],
  ["1/2", "0.5"],
  ["##Inf", "[nil]"],
  ["[##Inf]", "[nil]"],
  ["[##NaN]", "[##Inf]"],
  ["[1e999]", "[nil]"],
  ["9007199254740993", "9007199254740992"],
  ["9007199254740993", '"9007199254740993"'],
  ['#uuid "0f"', '"0f"'],
  ["#{1 2}", "[1 2]"],
  ["{1 2}", '{"1" 2}'],
  ["{:a 1}", '{"a" 1}'],
  ['[:a ":a" "a"]', '[":a" :a "a"]'],
].flatMap(([one, other]) => [[one!, other!] as const, [other!, one!] as const]);

const EQUAL = [
  ["#{1 2}", "#{2 1}"],
  ['#{:b "c" [1] {:a 1 :b 2}}', '#{{:b 2 :a 1} [1] "c" :b}'],
  ["{:a 1 :b #{3 4}}", "{:b #{4 3} :a 1}"],
  ["{[1 2] 3}", "{[1,  2] 3}"],
  ["(1 2)", "[1 2]"],
  ["1", "1N"],
  ["1.0", "1.00"],
  ["16", "0x10"],
] as const;

describe.each([
  ["history.edn", edn],
  ["history.txt", table],
])("in %s", (_, format) => {
  it.each(UNEQUAL)("%s is not %s, as a value or as a key", async (one, other) => {
    expect(await verdictOf(format(["write", one], ["read", "nil", other]))).toBe("no");
    expect(
      await verdictOf(
        format(["write", one], ["read", "nil", one], ["write", other], ["read", "nil", other]),
      ),
    ).toBe("yes");
    const keyed = format(
      ["write", `[${one} 7]`],
      ["write", `[${other} 8]`],
      ["read", `[${one} nil]`, `[${one} 7]`],
    );
    expect(await verdictOf(keyed)).toBe("yes");
  });

  it.each(EQUAL)("%s is %s, as a value or as a key", async (one, other) => {
    expect(await verdictOf(format(["write", one], ["read", "nil", other]))).toBe("yes");
    expect(
      await verdictOf(format(["write", `[${one} 7]`], ["read", `[${other} nil]`, `[${other} 7]`])),
    ).toBe("yes");
  });
});

const written = (...values: readonly string[]) =>
  operationsIn(edn(...values.map((value) => ["write", value] as const))).map(
    ({ call }) => call["value"],
  );

it("a literal keeps its spelling only beside the value that it resembles", () => {
  expect(written(":a", "4.0", "#{2 1}", '"b"', "3")).toEqual(["a", 4, [1, 2], "b", 3]);
  expect(written(":a", "3.0", "#{2 1}", '"a"', "3", "[1 2]")).toEqual([
    ":a",
    "3.0",
    { "#set": [1, 2] },
    "a",
    3,
    [1, 2],
  ]);
});

it("a string stays as it is, so that it can be appended", async () => {
  const text = edn(
    ["append", '[:a "a"]'],
    ["append", '[:a "b"]'],
    ["get", "[:a nil]", '[:a "ab"]'],
  );
  expect(await verdictOf(text)).toBe("yes");
});

it("a counter adds 1.0 like 1", async () => {
  expect(
    await verdictOf(
      edn(["add", "1"], ["read", "nil", "1.0"], ["add", "1.0"], ["read", "nil", "2"]),
    ),
  ).toBe("yes");
});

it.each([
  '{"client": "a", "do": "add", "amount": 9007199254740993}',
  '{"client": "a", "do": "increment", "amount": -1e999}',
  edn(["add", "9007199254740993"]),
  edn(["add", "1"], ["read", "nil", "9007199254740993"]),
])("a number too large to compute with is called so: %j", (text) => {
  expect(() => readHistory(text)).toThrow(/^\d: the number \S+ is too large/);
});
