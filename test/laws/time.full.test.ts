import { expect, it } from "vitest";
import { prngOf } from "../fuzz/prng.ts";
import { runLaw } from "./law.ts";
import { testLaws } from "./test-laws.ts";
import { OF_TIME } from "./of-time.ts";

testLaws(OF_TIME);

it("symmetry keeps the order in which a verdict names the exhausted limits of two nodes", async () => {
  const law = OF_TIME.find(({ name }) => name === "timed-symmetry")!;
  expect([...(await runLaw(law, 1_021_276_780, 1, 559)).keys()]).toContain("smaller");
});

it("a delay may add a Zeno counterexample, which a network without one lacks", async () => {
  const law = OF_TIME.find(({ name }) => name === "untimed")!;
  const kinds = await law.test(law.draw(prngOf(67_015_140, 2210)));
  expect(kinds).toEqual([]);
});

it("a violation that was found without a limit may need more than the next limit", async () => {
  const law = OF_TIME.find(({ name }) => name === "larger-limit")!;
  expect(await law.test(law.draw(prngOf(74_886_663, 1475)))).toBeNull();
});

it.for([
  [235_066_914, 20],
  [7_100_002, 21],
] as const)("more room may complete the verification of time (seed %i)", async ([seed, number]) => {
  const law = OF_TIME.find(({ name }) => name === "timed-reduce")!;
  expect(await law.test(law.draw(prngOf(seed, number)))).toContain("fell back");
});
