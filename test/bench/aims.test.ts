import { describe, expect, it } from "vitest";
import { aimsOf, aimText } from "../../bench/aims.ts";
import { CASES, CEILING, LARGE } from "../../bench/cases.ts";
import type { Case } from "../../bench/case.ts";
import { resultOf } from "../../bench/result.ts";

const found = (of: Case, seconds: number) => ({
  verdict: "holds-within-bounds",
  states: of.states,
  generated: of.generated ?? 0,
  depth: of.depth ?? null,
  seconds,
  peak: of.states * 40,
  arrays: { reserved: of.states * 30, held: of.states * 20 },
  gap: null,
});
const result = (of: Case, seconds: number) => resultOf(of, [found(of, seconds)], 10);
const named = (part: string, results: Parameters<typeof aimsOf>[0]) =>
  aimText(aimsOf(results).find(({ name }) => name.includes(part))!);

describe("performance targets", () => {
  it("are neither met nor missed without a measurement", () => {
    expect(aimsOf([]).map(({ measured, met }) => [measured, met])).toEqual(
      aimsOf([]).map(() => [null, null]),
    );
    expect(named("ceiling", [])).toBe(
      "aim at least 0.5 of the hand-written BFS's rate (ceiling), TwoPhase 9: not measured",
    );
  });

  it("are printed with the measured values", () => {
    const results = [result(LARGE, 4), result(CEILING, 1.72)];
    expect(named("ceiling", results)).toBe(
      "aim at least 0.5 of the hand-written BFS's rate (ceiling), TwoPhase 9: 0.43, NOT met",
    );
    expect(named("held in arrays", results)).toMatch(/: 20\.0, met$/);
    expect(named("whole process", results)).toMatch(/: 40\.0, NOT met$/);
  });

  it("compare with SPIN's fastest depth-first search only", () => {
    const spin = (seconds: number, isDepthFirst: boolean) => ({
      ...result(
        CASES.find(({ explorer }) => explorer === "spin")!,
        seconds,
      ),
      isDepthFirst,
    });
    const results = [result(LARGE, 4), spin(12, true), spin(16, true), spin(8, false)];
    expect(named("SPIN", results)).toMatch(/: 3\.00, met$/);
  });
});

describe("a benchmark result", () => {
  it("is the median of its measurements", () => {
    const measured = [5, 3, 4].map((seconds) => found(LARGE, seconds));
    expect(resultOf(LARGE, measured, 10)).toMatchObject({ seconds: 4, runs: 3, correct: true });
  });

  it("is the measurement with wrong counts, if there is one", () => {
    const measured = [found(LARGE, 3), { ...found(LARGE, 9), states: 1 }, found(LARGE, 4)];
    expect(resultOf(LARGE, measured, 10)).toMatchObject({ states: 1, correct: false });
  });

  it("gives the cost of a transition in random memory reads", () => {
    const seconds = (LARGE.generated! * 32) / 1e9;
    expect(result(LARGE, seconds).readsPerTransition).toBeCloseTo(3.2);
  });
});
