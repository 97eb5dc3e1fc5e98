/** Tests the table of which reductions exclude which faults. */
import { describe, expect, it } from "vitest";
import { SCENARIO_FAULTS } from "../../checks/model/faults/budgets.ts";
import { refuseUnsound } from "../../checks/model/faults/soundness.ts";

const refusalsOf = (reductions: object): Record<string, string> => {
  const refusals: Record<string, string> = {};
  for (const fault of SCENARIO_FAULTS)
    refuseUnsound(reductions, [fault], (why) => (refusals[fault] = why));
  return refusals;
};

describe("the soundness table", () => {
  it("refuses nothing for symmetry, obsolete messages or a reduction that is not set", () => {
    expect(refusalsOf({ symmetric: true, obsolete: {}, lossy: undefined })).toEqual({});
  });

  it("refuses a lossy network with the faults that depend on what is in flight", () => {
    expect(refusalsOf({ lossy: true })).toEqual({
      drop: "lossy: any message may be lost already; leave out faults.drop",
      suspect: expect.stringContaining("a timer in perfect or silence would wait for it"),
      disconnect: "leave out lossy, or use faults.drop",
    });
  });

  it("refuses counted votes with the faults that concern single votes or time", () => {
    const single = (fault: string) =>
      `countsVotes: leave out faults.${fault}, which concerns single votes`;
    const timed = "countsVotes: votes that are counted take no time; leave it out";
    expect(refusalsOf({ countsVotes: true })).toEqual({
      drop: single("drop"),
      duplicate: single("duplicate"),
      partition: single("partition"),
      oneWay: single("oneWay"),
      disconnect: "leave out countsVotes: a break loses single votes",
      drift: timed,
      pause: timed,
    });
  });
});
