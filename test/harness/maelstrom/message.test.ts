import { expect, it } from "vitest";
import {
  maskNumbers,
  parseMessage,
  quoteLargeIntegers,
  shortenEntry,
  unmaskNumbers,
} from "../../../checks/harness/maelstrom/message.ts";

it.each([
  ["starting up", "logs belong on standard error"],
  ["{", "exactly one line"],
  ["[1]", "not an object"],
  ["null", "not an object"],
  ['{"src":null,"dest":"n1","body":{}}', '"src"'],
  ['{"src":"n0","body":{}}', '"dest"'],
  ['{"src":"n0","dest":"n1","body":[]}', '"body"'],
])("says why %s is no message", (line, why) => {
  expect(parseMessage(line)).toContain(why);
});

it("quotes the integers that a double would round, and nothing else", () => {
  const json = String.raw`[9007199254740993,-9007199254740993,9007199254740991,0.12345678901234568,"\"\\",
    "9007199254740993"]`;
  expect(JSON.parse(quoteLargeIntegers(json))).toEqual([
    "9007199254740993",
    "-9007199254740993",
    9007199254740991,
    0.12345678901234568,
    '"\\',
    "9007199254740993",
  ]);
});

it("takes masked numbers through parsing and printing unchanged", () => {
  const json = '{"a":[18446744073709551615,1.0,1e400,2.5,7,true],"b":"1.0 \\" 1e3"}';
  expect(unmaskNumbers(JSON.stringify(JSON.parse(maskNumbers(json))))).toBe(json);
});

it("shortens long and deep fields for display", () => {
  const deep = JSON.parse("[".repeat(50_000) + "]".repeat(50_000));
  const body = { type: "a", long: "x".repeat(9000), deep };
  const entry = shortenEntry({ from: "n0", to: "n1", body, sentAt: 0, receivedAt: 1 });
  expect(entry.body).toEqual({ type: "a", long: `"${"x".repeat(1999)}…`, deep: "…" });
});

it("gives a large number the same digits, however it is written", () => {
  expect(JSON.parse(quoteLargeIntegers("[1e+20, 1.0E20, 1e15, 1e999]"))).toEqual([
    String(10n ** 20n),
    String(10n ** 20n),
    1e15,
    "1e999",
  ]);
});
