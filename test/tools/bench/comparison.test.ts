import { expect, it } from "vitest";
import { verified } from "../../../tools/bench/comparison.ts";
import { comparisonTexts, type Row } from "../../../tools/bench/comparison-text.ts";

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
const aimsOf = (...rows: readonly Row[]) =>
  comparisonTexts(rows).filter((line) => line.startsWith("aim"));

it("judges the aims by the worst protocol or the mean, against SPIN's fastest options", () => {
  expect(aimsOf(rowOf("fast", 1.5), rowOf("slow", 24))).toEqual([
    "aim: verdict, the least ratio, at least 3: 4.00, met",
    "aim: verdict, the geometric mean, at least 10: 16.00, met",
    "aim: bytes a state over SPIN's, the largest, at most 1: 1.20, NOT met",
  ]);
});

it("reports the ratios for equal states and for threads", () => {
  const text = comparisonTexts([rowOf("fast", 1.5), rowOf("slow", 24)]).join("\n");
  expect(text).toMatch(/one thread: times as fast as SPIN +8\.00 +0\.50/);
  expect(text).toMatch(/times as fast as one +2\.00 +2\.00/);
  expect(text).toMatch(/serial share, % +2 +24/);
});

it("meets no aim that needs SPIN without it", () => {
  const aims = aimsOf({ ...rowOf("alone", 1), spin: undefined });
  expect(aims.filter((line) => line.endsWith("not measured"))).toHaveLength(3);
});

it.each([
  { states: 9, generated: 20 },
  { states: 10, generated: 21 },
])("makes a wrong count an error: %j", (found) => {
  expect(() => verified("SPIN", found, { states: 10, generated: 20 })).toThrow(
    /^SPIN: expected 10 states and 20 transitions, actual /,
  );
});
