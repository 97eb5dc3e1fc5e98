import { describe, expect, it } from "vitest";
import { aimsOf, aimText, isAimedAt } from "../../bench/aims.ts";
import { CASES, CEILING, LARGE, SPIN_LARGE } from "../../bench/cases.ts";
import type { Case } from "../../bench/case.ts";
import { FIVE_SERVERS, REDUCED_RAFT } from "../../bench/protocol-cases.ts";
import { resultOf } from "../../bench/result.ts";

const found = (of: Case, seconds: number, states = of.states ?? 100_000) => ({
  verdict: of.options?.maxStates === undefined ? "holds-within-bounds" : "budget-exceeded",
  states,
  generated: of.generated ?? 0,
  depth: of.depth ?? null,
  seconds,
  peak: states * 40,
  arrays: { reserved: states * 30, held: states * 20 },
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
      "aim at least 0.5 times as fast: TwoPhase 9 against ceiling: not measured",
    );
  });

  it("are printed with the measured values", () => {
    const results = [result(LARGE, 4), result(CEILING, 1.72)];
    expect(named("ceiling", results)).toBe(
      "aim at least 0.5 times as fast: TwoPhase 9 against ceiling: 0.43, NOT met",
    );
    expect(named("held in arrays", results)).toMatch(/: 20\.0, met$/);
    expect(named("whole process", results)).toMatch(/: 40\.0, NOT met$/);
  });

  it("compare with SPIN's fastest depth-first search only", () => {
    const spin = (seconds: number, isDepthFirst: boolean) => ({
      ...result(SPIN_LARGE, seconds),
      isDepthFirst,
    });
    const results = [result(LARGE, 4), spin(12, true), spin(16, true), spin(8, false)];
    expect(named("SPIN", results)).toMatch(/: 3\.00, met$/);
  });

  it("compare time, memory and states with the baseline", () => {
    const { own, other } = FIVE_SERVERS;
    const results = [
      result(own, 10),
      { ...result(other, 40), peakBytes: 2 * result(own, 10).peakBytes },
      result(REDUCED_RAFT.own, 5),
      result(REDUCED_RAFT.other, 30),
    ];
    expect(
      aimsOf(results)
        .filter(({ met }) => met !== null)
        .map(aimText),
    ).toEqual([
      "aim at least 3 times as fast: Raft, 5 servers against baseline: 4.00, met",
      "aim at least 3 times less memory: Raft, 5 servers against baseline: 2.00, NOT met",
      "aim at least 25 times fewer states: Raft, 3 terms, reduced against baseline: 28.1, met",
      "aim at least 8 times as fast: Raft, 3 terms, reduced against baseline: 6.00, NOT met",
    ]);
  });

  it("are not met by a search with wrong counts", () => {
    const wrong = resultOf(LARGE, [found(LARGE, 1, 7)], 10);
    expect(named("ceiling", [wrong, result(CEILING, 2)])).toMatch(/not measured$/);
  });

  it("are all measured by the cases of --aims", () => {
    const results = CASES.filter(isAimedAt).map((of) => result({ generated: 1, ...of }, 1));
    expect(aimsOf(results).filter(({ met }) => met === null)).toEqual([]);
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

  it("is wrong if a search that should be cut short ends by itself", () => {
    const { own } = FIVE_SERVERS;
    const ended = { ...found(own, 1), verdict: "holds-within-bounds" };
    expect([found(own, 1), ended].map((one) => resultOf(own, [one], 10).correct)).toEqual([
      true,
      false,
    ]);
  });

  it("gives the cost of a transition in random memory reads", () => {
    const seconds = (LARGE.generated! * 32) / 1e9;
    expect(result(LARGE, seconds).readsPerTransition).toBeCloseTo(3.2);
  });
});
