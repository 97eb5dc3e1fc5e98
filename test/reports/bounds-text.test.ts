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
      "messages in any order, any number of times",
      "no faults",
      "ElectionTimeout at most 2 times",
      "Command at most 1 time",
      "no Heartbeat",
      SYMMETRIC,
    ]);
  });

  it("omit the network if the model has no messages", () => {
    expect(boundsIn("raft-atomic", "three-terms")).toEqual([
      "no messages",
      "no faults",
      "Elect at most 3 times",
      "Command at most 2 times",
      SYMMETRIC,
    ]);
    expect(boundsIn("oral-messages", "three-generals-one-traitor")).toEqual(["synchronous rounds"]);
  });
});
