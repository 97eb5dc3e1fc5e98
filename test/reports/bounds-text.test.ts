import { describe, expect, it } from "vitest";
import { boundsOf } from "../../checks/reports/check/bounds-text.ts";
import { catalogue } from "../../models/index.ts";

const boundsIn = (model: string, scenario: string): readonly string[] =>
  boundsOf(
    catalogue.find(({ name }) => name === model)!,
    { scenario },
  );

const SYMMETRIC = "symmetry reduction over nodes";

describe("the bounds of a scenario", () => {
  it("list the disabled events, and the limits of the others", () => {
    expect(boundsIn("raft", "two-terms")).toEqual([
      "ElectionTimeout ≤ 2, Command ≤ 1, no Heartbeat",
      "messages in any order, any number of times",
      "no faults",
      SYMMETRIC,
    ]);
  });

  it("omit the network if the model has no messages", () => {
    expect(boundsIn("raft-atomic", "three-terms")).toEqual([
      "Elect ≤ 3, Command ≤ 2",
      "no messages",
      "no faults",
      SYMMETRIC,
    ]);
    expect(boundsIn("oral-messages", "three-generals-one-traitor")).toEqual(["synchronous rounds"]);
  });
});
