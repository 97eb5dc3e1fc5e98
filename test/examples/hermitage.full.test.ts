/** The default search finds each anomaly of Hermitage at exactly the levels that permit it. */
import { describe, expect, it } from "vitest";
import { simulate } from "../../checks/sim.ts";
import "../../checks/vitest.ts";
import { ANOMALIES } from "../../examples/hermitage/anomalies.ts";
import { hermitage } from "../../examples/hermitage/hermitage.ts";
import { runs } from "../support/tiers.ts";
import { tableIn } from "./readme-table.ts";

const LEVELS = ["no transaction", "read committed", "repeatable read", "serializable"];

/** Enough to find each anomaly where it exists, so that finding none means something. */
const runsFor = (anomaly: string): number => (anomaly === "PMP-read" ? 20 : 12);

const ROWS = tableIn("examples/hermitage/README.md");

const cellsWith = (result: string) =>
  ROWS.flatMap((row) =>
    LEVELS.filter((level) => row[level] === result).map(
      (level) => [row["anomaly"]!, level] as const,
    ),
  );

describe("the table of Hermitage", () => {
  it("has every anomaly, and a control to the left of each prevented cell", () => {
    expect(ROWS.map((row) => row["anomaly"])).toEqual(Object.keys(ANOMALIES));
    for (const row of ROWS)
      expect(LEVELS.map((level) => row[level]).join()).toMatch(/^found(?:,found)*(?:,prevented)+$/);
  });
});

describe("the default search", () => {
  it.each(cellsWith("found").toReversed())("finds %s with %s", async (name, level) => {
    const world = hermitage(name, level);
    const report = await simulate(world, { runs: runs({ usual: runsFor(name), nightly: 40 }) });
    expect(report).toMatchObject({ verdict: "violated", property: `no ${name}`, warnings: [] });
    expect(report.schedule!.deviations).not.toEqual([]);
    await expect(world).toViolate(`no ${name}`, { replay: report.schedule!.token });
  });

  // `toHold` fails unless some run meets the witness that transactions overlap.
  it.each(cellsWith("prevented").toReversed())("finds no %s with %s", (name, level) =>
    expect(hermitage(name, level)).toHold({ runs: runs({ usual: runsFor(name), nightly: 1_000 }) }),
  );
});

describe("the fault-free run", () => {
  it.each(Object.keys(ANOMALIES))("of %s is serial", async (name) => {
    const report = await simulate(hermitage(name, "read committed"), { replay: "1" });
    expect(report).toMatchObject({ property: null, problem: null });
    expect(report.coverage.witnesses).toEqual([{ property: "transactions overlap", runs: 0 }]);
  });
});
