import { expect, it } from "vitest";
import { prngOf } from "../fuzz/prng.ts";
import { testLaws } from "./test-laws.ts";
import { OF_REDUCTIONS } from "./of-reductions.ts";

testLaws(OF_REDUCTIONS);

it("counted votes on an ordered network still need the verification of connections", async () => {
  const law = OF_REDUCTIONS.find(({ name }) => name === "counted-votes")!;
  expect(await law.test(law.draw(prngOf(7_100_003, 194)))).toContain("fell back");
});
