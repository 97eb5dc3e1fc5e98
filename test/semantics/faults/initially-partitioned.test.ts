/** Tests scenarios in which some nodes are initially partitioned from the others. */
import { describe, expect, it } from "vitest";
import { check, replay, simulate, type Trace } from "../../../checks/index.ts";
import { always } from "../../../models/language/protocol.ts";
import { club, seen } from "./club.ts";
import { searchCounts, mail, stepsOf } from "../../support/toys.ts";

const apart = ["member2"];
const three = { parameters: { members: 3 } };
const parts = (side: string) => ({ partition: { times: 1, sides: [[side]] } });

describe("initially partitioned nodes", () => {
  it("communicate only within their side of the partition", async () => {
    expect(await searchCounts(club({ apart }))).toEqual([1, 1, 1]);
    // Two of the three nodes exchange messages, in either order.
    expect(await searchCounts(club({ ...three, apart }))).toEqual([4, 5, 3]);
    expect(await searchCounts(club({ ...three, apart: ["member1", "member3"] }))).toEqual([
      4, 5, 3,
    ]);
  });

  it("stay partitioned unless the scenario has a partition budget", async () => {
    const notes = [[1], [2]];
    expect(await searchCounts(mail(notes, { apart: ["sender2"] }))).toEqual([2, 2, 2]);
    const none = { partition: 0, oneWay: 0 };
    expect(await searchCounts(mail(notes, { apart: ["sender2"], faults: none }))).toEqual([
      2, 2, 2,
    ]);
    // The receiver has 2 possible message logs before the first heal, then 5 in each of three
    // phases: healed, partitioned again, healed again.
    const faults = parts("sender2");
    expect(await searchCounts(mail(notes, { apart: ["sender2"], faults }))).toEqual([17, 24, 6]);
  });

  it("are suspected by `silence` failure detectors, but not by perfect ones", async () => {
    const limits = { Gone: 1 };
    expect(await searchCounts(club({ apart, limits, silence: ["Gone"] }))).toEqual([3, 3, 2]);
    expect(await searchCounts(club({ apart, limits, perfect: ["Gone"] }))).toEqual([1, 1, 1]);
  });

  it("work with symmetry reduction", async () => {
    expect(await searchCounts(club({ ...three, apart, symmetric: true }))).toEqual([3, 4, 3]);
  });

  it("are named in the trace, which violates again after a round trip through JSON", async () => {
    const properties = { deaf: always(seen, ({ member }) => member[0]!.heard === 0) };
    const heals = club({ apart, faults: parts("member2") }, { properties });
    const report = await check(heals);
    expect(stepsOf(report)).toEqual(["network heal", "member1 deliver Hello from member2"]);
    expect(report.counterexample).toMatchObject({ apart, why: { past: [1, 2] } });
    const trace = JSON.parse(JSON.stringify(report)) as Trace;
    const { outcome, story } = replay(heals, trace);
    expect(outcome).toBe("violates");
    expect(story).toContain("initially partitioned from all others: member2\n");
    expect(replay(club({ apart }, { properties }), trace)).toMatchObject({
      outcome: "cannot-happen",
      reason: "step 1 cannot happen: links cannot heal without a partition budget",
    });
    const walked = await simulate(heals, { guided: false, runs: 20, seed: 1 });
    expect(walked.counterexample).toMatchObject({ apart, length: 2 });
  });

  it("are still partitioned at the end of a trace without a heal", async () => {
    const properties = { deaf: always(seen, ({ member }) => member[0]!.heard === 0) };
    const club3 = club({ ...three, apart }, { properties });
    const report = await check(club3);
    expect(stepsOf(report)).toEqual(["member1 deliver Hello from member3"]);
    expect(replay(club3, report as Trace).story).toContain("(the network is partitioned)");
  });
});

describe("a scenario's initial partition (`apart`)", () => {
  it("is rejected if it names an unknown node", async () => {
    await expect(check(club({ apart: ["membre2"] }))).rejects.toThrow(
      'scenario only: apart: unknown node "membre2"; did you mean "member2"? (known: member1, ',
    );
  });

  it("is rejected if a parameter override removes a node it names", async () => {
    const result = check(club({ apart }), { parameters: { members: 1 } });
    await expect(result).rejects.toThrow(
      /^scenario only: apart: unknown node "member2"; .*; members is 1, and not 2$/,
    );
  });

  it.each([
    [0, []],
    [2, ["member1", "member2"]],
  ])("is rejected if it contains %i of 2 nodes", async (count, side) => {
    await expect(check(club({ apart: side }))).rejects.toThrow(
      `scenario only: apart: a side of ${count} of 2 nodes is not a partition`,
    );
  });

  it("is rejected if it is not a list of names", async () => {
    await expect(check(club({ apart: "member2" as never }))).rejects.toThrow(
      "club: scenario only: apart: expected a list of names, actual",
    );
  });
});
