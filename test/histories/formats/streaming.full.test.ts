/** Tests texts that arrive in chunks, and those that are too long or too deep. */
import { expect, it } from "vitest";
import { readHistory } from "../../../checks/histories/formats/read-history.ts";
import { edn, jsonLines, log, type Op, operationsIn, timeline } from "./read.ts";

const values = Array.from({ length: 500 }, (_, at) => `${"x".repeat(at % 70)}"}\\ ${at}`);
const ops = values.map((value): Op => ["write", JSON.stringify(value)]);
const records = values.flatMap((value) => [
  { client: 0, do: "write", value },
  { client: 0, answer: null },
]);

it.each([
  ["EDN", edn(...ops)],
  ["a log", log(...ops)],
  ["a timeline", timeline(...ops)],
  ["JSON lines", jsonLines(...records)],
  ["a JSON array on one line", JSON.stringify(records)],
  ["indented JSON", JSON.stringify(records, null, 2)],
])("%s is read the same in chunks, with any line endings", (_, text) => {
  const whole = readHistory(text);
  expect(whole.operations).toHaveLength(values.length);
  const chunks = text.replaceAll("\n", "\r\n").match(/[^]{1,7}/g)!;
  expect(readHistory(() => chunks)).toEqual(whole);
});

const write = (value: string): string => `{"client": "a", "do": "write", "value": ${value}}\n`;

it("a value may be a long string", () => {
  const value = "1".repeat(1e7);
  expect(operationsIn(write(`"${value}"`))[0]!.call["value"] === value).toBe(true);
});

it.each([
  [
    "deep JSON",
    write("1") + write("[".repeat(500) + "]".repeat(500)),
    "2: nested more than 500 levels deep",
  ],
  ["deep EDN", edn(["write", "[".repeat(1e5)]), "1:534: nested more than 500 levels deep"],
  ["an open string", `{"a${'\\"'.repeat(5e4)}`, "1: this object is never closed"],
  [
    "a long ratio",
    edn(["write", `1/${"1".repeat(1e5)}x`]),
    /^1:35: 1\/1{78}… is not a value of EDN$/,
  ],
])("%s is refused with its line", (_, text, message) => {
  expect(() => readHistory(text)).toThrow(message);
});

it("a line without an end is refused", () => {
  function* endless(): Generator<string> {
    yield "started\n";
    for (const chunk = "x".repeat(2 ** 20); ;) yield chunk;
  }
  expect(() => readHistory(endless)).toThrow("2: longer than 64 MiB");
});
