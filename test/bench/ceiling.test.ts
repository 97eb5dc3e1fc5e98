import { describe, expect, it } from "vitest";
import { exploreTwoPhase } from "../../bench/ceiling.ts";
import { check } from "../../checks/index.ts";
import twoPhase from "../reference/two-phase.ts";

describe("the hand-written BFS for two-phase commit", () => {
  it.each([
    { rms: 3, states: 288, generated: 1_146, depth: 11 },
    { rms: 4, states: 1_568, generated: 8_258, depth: 14 },
    { rms: 5, states: 8_832, generated: 58_146, depth: 17 },
    { rms: 6, states: 50_816, generated: 402_306, depth: 20 },
  ])("matches TLC's counts with $rms resource managers", ({ rms, ...published }) => {
    expect(exploreTwoPhase(rms)).toMatchObject(published);
  });

  it.each([1, 2, 3, 4, 5, 6])("matches the engine's counts with %i RMs", async (rms) => {
    const { states, generated, depth } = await check(twoPhase, {
      scenario: "rms-3",
      parameters: { rms },
    });
    expect(exploreTwoPhase(rms)).toMatchObject({ states, generated, depth });
  });

  it("allocates at most twice the memory that its states and hash slots need", () => {
    const { states, bytes } = exploreTwoPhase(6);
    expect(bytes).toBeLessThan(states * (2 * 8 + 4 * (2 / 0.65)));
  });

  it("rejects more resource managers than fit in a word", () => {
    expect(() => exploreTwoPhase(11)).toThrow(RangeError);
  });
});
