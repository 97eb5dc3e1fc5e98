/** Runs PBFT under seeded random crashes, lost records, partitions and one lying node. */
import { expect, it } from "vitest";
import pbft from "../../impl/traitors/pbft.ts";
import { prngOf } from "../fuzz/prng.ts";
import { runs } from "../support/tiers.ts";
import { runSchedule } from "./pbft/schedule.ts";

it("PBFT's correct nodes agree, keep their votes and their acknowledged writes, and converge", () => {
  const results = Array.from({ length: runs({ usual: 8, nightly: 200 }) }, (_, run) =>
    runSchedule(pbft, prngOf(1, run)),
  );
  for (const name of ["done", "unknown", "installs", "views"] as const)
    expect(
      results.some((counts) => counts[name] > 1),
      name,
    ).toBe(true);
});
