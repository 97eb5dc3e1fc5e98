import { expect, it } from "vitest";
import { verified } from "../../../tools/bench/comparison.ts";
import { comparisonTexts, protocolTexts, type Row } from "../../../tools/bench/comparison-text.ts";

const rowOf = (name: string, seconds: number): Row => ({
  name,
  states: 1_000,
  generated: 4_000,
  spin: {
    cpuSeconds: 12,
    bytes: 100_000,
    verdicts: [
      { name: "broken", seconds: NaN, compileSeconds: 3, states: NaN },
      { name: "one core", seconds: 12, compileSeconds: 3, states: 1_000 },
      { name: "two cores", seconds: 8, compileSeconds: 4, states: 1_000 },
    ],
  },
  ours: [
    {
      build: "now",
      cpuSeconds: seconds,
      bytes: 5_000 * seconds,
      oneThread: seconds,
      twoThreads: seconds / 2,
      serialShare: seconds / 100,
      verdictSeconds: seconds / 12,
      verdictStates: 10,
    },
  ],
});
const summaryOf = (...rows: readonly Row[]) => comparisonTexts(rows).slice(-4, -1);

it("sums up by the worst protocol and the mean, against SPIN's fastest options", () => {
  expect(summaryOf(rowOf("fast", 1.5), rowOf("slow", 24))).toEqual([
    "verdict, the least ratio: 4.00",
    "verdict, the geometric mean: 16.00",
    "bytes a state over SPIN's, the largest: 1.20",
  ]);
});

it("reports the ratios for equal states and for threads", () => {
  const text = comparisonTexts([rowOf("fast", 1.5), rowOf("slow", 24)]).join("\n");
  expect(text).toMatch(/one thread: times as fast as SPIN +8\.00 +0\.50/);
  expect(text).toMatch(/times as fast as one +2\.00 +2\.00/);
  expect(text).toMatch(/serial share, % +2 +24/);
});

it("gives the table of one protocol without a summary", () => {
  const row = rowOf("fast", 1.5);
  expect(protocolTexts(row)).toEqual([...comparisonTexts([row]).slice(0, -4), ""]);
});

it("gives no ratio that needs SPIN without it", () => {
  const summary = summaryOf({ ...rowOf("alone", 1), spin: undefined });
  expect(summary.filter((line) => line.endsWith("not measured"))).toHaveLength(3);
});

it.each([
  { states: 9, generated: 20 },
  { states: 10, generated: 21 },
])("makes a wrong count an error: %j", (found) => {
  expect(() => verified("SPIN", found, { states: 10, generated: 20 })).toThrow(
    /^SPIN: expected 10 states and 20 transitions, actual /,
  );
});
