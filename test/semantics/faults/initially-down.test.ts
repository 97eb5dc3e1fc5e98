/**
 * Tests scenarios in which nodes are initially down, on a model small enough to count its states
 * manually.
 */
import { describe, expect, it } from "vitest";
import { check, replay, simulate, type Trace } from "../../../checks/index.ts";
import { always, sometimes, within } from "../../../models/language/protocol.ts";
import { club, seen, type Bounds } from "./club.ts";
import { searchCounts, graph, stepsOf } from "../../support/toys.ts";

const down = ["member2"];
const faults = { restart: 1 };

describe("a node that is initially down", () => {
  it("does nothing, and has sent nothing", async () => {
    expect(await searchCounts(graph({ a: ["b"] }, { walkers: 2, down: ["walker2"] }))).toEqual([
      2, 2, 2,
    ]);
    expect(await searchCounts(club({ down }))).toEqual([1, 1, 1]);
  });

  it("restarts like any crashed node, and receives its queued messages", async () => {
    // States: down; up with one Hello in flight each way; and three from delivering these in either
    // order.
    expect(await searchCounts(club({ down, faults }))).toEqual([5, 6, 4]);
    // The startup message to the crashed node is lost.
    expect(await searchCounts(club({ down, faults, resetsLinks: true }))).toEqual([3, 3, 3]);
  });

  it("appears as down to properties, to `initially` and to failure detectors", async () => {
    const firstUp = sometimes(seen, ({ member }) => member[0]!.up && !member[1]!.up);
    expect(await check(club({ down }, { properties: { firstUp } }))).toMatchObject({
      properties: [{ status: "met", depth: 1 }],
    });
    const initially = within(seen, ({ member }) => member.every(({ up }) => up));
    expect(await check(club({ down }, { initially }))).toMatchObject({
      problem: { rule: "initially", message: "no combination of initial states satisfies it" },
    });
    const perfect: Bounds = { limits: { Gone: 1 }, perfect: ["Gone"] };
    // Only the first node is up, and it can suspect only the second.
    expect(await searchCounts(club({ down, ...perfect }))).toEqual([2, 2, 2]);
    expect(await searchCounts(club(perfect))).toEqual([4, 5, 3]);
  });

  it("makes the model invalid for every method and simulation if `initially` excludes it", async () => {
    const initially = within(seen, ({ member }) => member.every(({ up }) => up));
    const model = club({ down }, { initially, properties: { any: always(seen, () => true) } });
    const invalid = { verdict: "invalid-model", problem: { rule: "initially" } };

    expect(await check(model, { method: "lemmas" })).toMatchObject(invalid);
    expect(await simulate(model, { guided: false })).toMatchObject(invalid);
    expect(await simulate(model, { guided: true })).toMatchObject(invalid);
  });

  it("is named in the trace, which violates again after a round trip through JSON", async () => {
    const properties = { deaf: always(seen, ({ member }) => member[0]!.heard === 0) };
    const joins = club({ down, faults }, { properties });
    const report = await check(joins);
    expect(stepsOf(report)).toEqual([
      "member2 restart Restart",
      "member1 deliver Hello from member2",
    ]);
    expect(report.counterexample).toMatchObject({
      down: ["member2"],
      sent: [{ from: "member1", to: "member2", tag: "Hello" }],
      why: { past: [1, 2] },
    });
    const trace = JSON.parse(JSON.stringify(report)) as Trace;
    const { outcome, story } = replay(joins, trace);
    expect(outcome).toBe("violates");
    expect(story).toContain("initially down: member2\n");
    expect(replay(club({ faults }, { properties }), trace)).toMatchObject({
      outcome: "cannot-happen",
      reason: "step 1 cannot happen: member2 is up",
    });
    const walked = await simulate(joins, { guided: false, runs: 20, seed: 1 });
    expect(walked.counterexample).toMatchObject({ down: ["member2"], length: 2 });
  });

  it("need not take part in a trace", async () => {
    const properties = { deaf: always(seen, ({ member }) => member[0]!.heard === 0) };
    const three = club({ parameters: { members: 3 }, down: ["member3"] }, { properties });
    const report = await check(three);
    expect(stepsOf(report)).toEqual(["member1 deliver Hello from member2"]);
    const { story } = replay(three, report as Trace);
    expect(story).toContain("others: member3 (down)\n");
    expect(story).toMatch(/member3 +\{heard: \[\]\} \(down\)\n/);
  });
});

describe("a scenario's list of initially down nodes (`down`)", () => {
  it("is rejected if it names an unknown node", async () => {
    await expect(check(club({ down: ["membre2"] }))).rejects.toThrow(
      'scenario only: down: unknown node "membre2"; did you mean "member2"? (known: member1, ',
    );
  });

  it("is rejected if a parameter override removes a node it names", async () => {
    const result = check(club({ down }), { parameters: { members: 1 } });
    await expect(result).rejects.toThrow(
      /^scenario only: down: unknown node "member2"; .*\(known: member\); members is 1, and not 2$/,
    );
  });

  it("is rejected if it is not a list of names", async () => {
    await expect(check(club({ down: "member2" as never }))).rejects.toThrow(
      "club: scenario only: down: expected a list of names, actual",
    );
  });
});
