/** The rows into which the page folds a trace. */
import { describe, expect, it } from "vitest";
import { diagramOf } from "../../checks/pages/trace/diagram/geometry.ts";
import { stepRangesText } from "../../checks/pages/trace/folding/blocks.ts";
import { fitBlocks } from "../../checks/pages/trace/folding/fit.ts";
import { groupsOf } from "../../checks/pages/trace/folding/groups.ts";
import { delayedFlightsOf } from "../../checks/pages/trace/folding/key-steps.ts";
import type { TraceView } from "../../checks/reports/trace/page-data.ts";
import duelingProposers from "../../models/consensus/dueling-proposers.ts";
import paxos from "../../models/consensus/paxos.ts";
import oral from "../../models/traitors/oral-messages.ts";
import { viewOf } from "./views.ts";

const withoutFaultyStep = (view: TraceView): TraceView => {
  const { faultyStep: _, ...rest } = view;
  return rest;
};
const ownValue = withoutFaultyStep(await viewOf(paxos, { bug: "proposes-its-own-value" }));
const forgetful = withoutFaultyStep(await viewOf(paxos, { bug: "forgets-its-promise" }));
const duel = await viewOf(duelingProposers, { scenario: "two-proposers" });
const faultyAt = (view: TraceView, step: number) => ({
  ...view,
  faultyStep: { step, sentence: "" },
});

const ROOMY = { width: 560, height: 2000 };
const CRAMPED = { width: 560, height: 100 };
const rangesIn = (view: TraceView, room = ROOMY) =>
  fitBlocks(view, room).map(({ steps }) => stepRangesText(steps));

describe("a row", () => {
  it("has a whole broadcast or quorum, even if other steps lie between its deliveries", () => {
    expect(rangesIn(ownValue)).toEqual(["1", "2", "3–4", "5–6", "7, 9", "8, 10", "11–12", "13–14"]);
    expect(fitBlocks(ownValue, ROOMY)[5]?.summary).toMatchObject({
      text: "acceptor1, acceptor2 receive Prepare {ballot: 2} from proposer2, send Promise",
      notes: [{ text: "promised: 2" }],
    });
  });

  it("has the faulty step alone", () => {
    expect(rangesIn(faultyAt(ownValue, 12)).slice(-3)).toEqual(["11", "12", "13–14"]);
  });

  it("does not join the competing requests that a node receives", () => {
    expect(groupsOf(duel).filter(({ length }) => length > 1)).toEqual([]);
    expect(rangesIn(forgetful).slice(0, 4)).toEqual(["1", "2", "3", "4"]);
  });

  it.each([
    ["an ignored value", ownValue],
    ["a restart", forgetful],
  ])("keeps the order of each node's steps, and of sends and receipts: %s", (_, view) => {
    const { rows, arrows } = diagramOf(view, 900, [], fitBlocks(view, ROOMY));
    for (const node of Object.keys(view.trace.initial)) {
      const heights = rows.filter(({ step }) => step?.node === node).map(({ y }) => y);
      expect(heights).toEqual(heights.toSorted((a, b) => a - b));
    }
    expect(arrows.length).toBeGreaterThan(10);
    expect(arrows.filter(({ points }) => points[0]!.y >= points.at(-1)!.y)).toEqual([]);
  });

  it("says what a loyal node would have said, and nothing about an idle turn", async () => {
    const view = await viewOf(oral, { scenario: "three-generals-one-traitor" });
    const summaries = fitBlocks(view, ROOMY).map(({ summary }) => summary);
    expect(summaries.filter((summary) => summary?.text === "")).toHaveLength(3);
    expect(summaries.at(-1)?.notes[0]?.text).toMatch(/^lieutenant2 lies: .* order: attack\}$/);
  });
});

it("an arrow bends around the symbol of a node that it does not concern", () => {
  const { rows, arrows, lanes } = diagramOf(ownValue, 900, [], fitBlocks(ownValue, ROOMY));
  // The Prepare of step 1 would reach acceptor1 in a straight line through proposer2's step 2.
  const [, bend, tip] = arrows.find(({ flight }) => flight.ended === 3)!.points;
  expect(tip).toBeDefined();
  expect(Math.hypot(bend!.x - lanes[1]!.x, bend!.y - rows[2]!.y)).toBeCloseTo(13);
});

describe("if room is short", () => {
  it("the faults, the choice of each value and the last step keep their rows", () => {
    expect(rangesIn(forgetful, CRAMPED)).toEqual(["1–4", "5", "6", "7–12", "13, 15", "14, 16"]);
  });

  it("a fault gives way to the faulty step", () => {
    expect(rangesIn(faultyAt(forgetful, 16), CRAMPED)).not.toContain("5");
  });

  it("the promise that a faulty restart forgets keeps its row", () => {
    expect(rangesIn(faultyAt(forgetful, 6), CRAMPED).slice(0, 2)).toEqual(["1–3", "4"]);
  });

  it("no row extends across the start of a cycle", () => {
    expect(rangesIn(duel, CRAMPED)).toEqual(["1–3", "4–10", "11"]);
  });
});

it("a message is delayed if a later one overtakes it, or if its sender fails meanwhile", () => {
  const delaysIn = (view: TraceView) =>
    Array.from(delayedFlightsOf(view), ({ tag, sent, ended }) => `${tag} ${sent}–${ended}`);
  expect(delaysIn(ownValue)).toEqual(["Prepare 2–8", "Prepare 2–10"]);
  expect(delaysIn(forgetful)).toEqual(["Promise 3–9", "Promise 4–11"]);
});
