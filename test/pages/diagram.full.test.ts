import { describe, expect, it } from "vitest";
import oralMessages from "../../models/traitors/oral-messages.ts";
import presumedAbort from "../../models/commit/presumed-abort.ts";
import threePhaseCommit from "../../models/commit/three-phase-commit.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { diagramOf, type Diagram } from "../../checks/pages/trace/diagram/geometry.ts";
import { messageText } from "../../checks/reports/trace/message-text.ts";
import { spansOf } from "../../checks/pages/trace/diagram/spans.ts";
import { fitBlocks } from "../../checks/pages/trace/folding/fit.ts";
import type { Step } from "../../checks/results/trace.ts";
import { blankStep } from "../support/blank-step.ts";
import { violations } from "../semantics/explanation/violations.ts";
import { bystandersHitIn, misplacedLabelsIn } from "./diagram-flaws.ts";
import { pageOf, viewOf } from "./views.ts";

/** Formats arrows with their send and receive steps: `coordinator 1 > participant1 2: Prepare`. */
const arrowsIn = ({ arrows }: Diagram): readonly string[] =>
  arrows.map(
    ({ flight }) =>
      `${flight.from} ${flight.sent} > ${flight.to} ${flight.ended}: ${messageText(flight)}`,
  );

const ROW = { top: 0, height: 10, round: null, heading: null, isPast: true, isIdle: false };

describe("the diagram", () => {
  it("draws each message from its send to its delivery", async () => {
    const diagram = diagramOf(await viewOf(twoPhaseCommit, { bug: "times-out-after-yes" }));
    expect(arrowsIn(diagram)).toEqual([
      "coordinator 1 > participant1 2: Prepare",
      "coordinator 1 > participant2 5: Prepare",
      "participant1 3 > coordinator 7: Yes",
      "participant2 6 > coordinator 8: Yes",
      "coordinator 8 > participant1 null: Commit",
      "coordinator 8 > participant2 null: Commit",
    ]);
    const [coordinator, participant1] = diagram.lanes;
    const [first] = diagram.arrows;
    expect(first?.points[0]).toEqual({ x: coordinator?.x, y: diagram.rows[1]?.y });
    expect(first?.points.at(-1)).toEqual({ x: participant1!.x - 6, y: diagram.rows[2]?.y });
  });

  it("starts lies at the traitor, and shows messages to traitors", async () => {
    const diagram = diagramOf(
      await viewOf(oralMessages, { scenario: "three-generals-one-traitor" }),
    );
    expect(arrowsIn(diagram)).toEqual([
      "commander 1 > lieutenant1 4: Report {path: [], order: attack}",
      "commander 1 > lieutenant2 3: Report {path: [], order: attack}",
      "lieutenant1 4 > lieutenant2 5: Report {path: [lieutenant1], order: attack}",
      "lieutenant2 null > lieutenant1 6: Report {path: [lieutenant2], order: retreat}",
    ]);
    const lie = diagram.arrows.at(-1)!;
    expect(lie.points[0]).toEqual({ x: diagram.lanes[2]?.x, y: diagram.rows[6]?.y });
    expect(diagram.labels.find(({ kind }) => kind === "lie")?.lines.join("")).toBe(
      "lie: Report {path: [lieutenant2], order: retreat}",
    );
    expect(diagram.rows.map(({ isIdle }) => isIdle)).toEqual([
      false,
      false,
      true,
      true,
      false,
      true,
      false,
    ]);
  });

  it("shades the lanes of partitioned nodes from the partition on", async () => {
    const diagram = diagramOf(await viewOf(threePhaseCommit, { scenario: "network-falls-apart" }));
    expect(diagram.spans.map(({ kind, node, step }) => [kind, node, step])).toEqual([
      ["cut-off", "coordinator", 10],
      ["cut-off", "participant1", 10],
    ]);
    expect(new Set(diagram.spans.map(({ bottom }) => bottom))).toEqual(new Set([diagram.height]));
  });

  it("ends the shading of all partitions at a heal", () => {
    const cut = (action: "partition" | "one-way", side: string): Step => ({
      ...blankStep,
      action,
      side: [side],
    });
    const heal: Step = { ...blankStep, action: "heal" };
    const steps = [cut("partition", "a"), cut("one-way", "b"), heal, cut("one-way", "a")];
    const lanes = ["a", "b"].map((node, at) => ({
      node,
      name: node,
      x: 50 + 100 * at,
      isTraitor: false,
    }));
    const rows = [null, ...steps].map((step, number) => ({ ...ROW, step, number, y: 10 * number }));
    const spans = spansOf({ lanes, rows, gap: 100, height: 60 }, {});
    expect(spans.map(({ kind, node, top, bottom }) => [kind, node, top, bottom])).toEqual([
      ["cut-off", "a", 10, 30],
      ["one-way", "b", 20, 30],
      ["one-way", "a", 40, 60],
    ]);
  });

  it("shades an initially down node from the top to its restart", () => {
    const lanes = [{ node: "a", name: "a", x: 50, isTraitor: false }];
    const restart: Step = { ...blankStep, action: "restart", node: "a" };
    const rows = [null, restart].map((step, number) => ({ ...ROW, step, number, y: 10 + number }));
    expect(spansOf({ lanes, rows, gap: 100, height: 60 }, { down: ["a"] })).toMatchObject([
      { kind: "down", node: "a", top: 0, bottom: 11, step: 0 },
    ]);
  });

  it("shades initially partitioned nodes from the top to the heal, or to the end", () => {
    const lanes = ["a", "b", "c"].map((node, at) => ({
      node,
      name: node,
      x: 50 + 100 * at,
      isTraitor: false,
    }));
    const heal: Step = { ...blankStep, action: "heal" };
    const rows = [null, heal].map((step, number) => ({ ...ROW, step, number, y: 10 + number }));
    const spans = (shown: typeof rows) =>
      spansOf({ lanes, rows: shown, gap: 100, height: 60 }, { apart: ["a", "c"] }).map(
        ({ kind, node, top, bottom, step }) => [kind, node, top, bottom, step],
      );
    expect(spans(rows)).toEqual([
      ["cut-off", "a", 0, 11, 0],
      ["cut-off", "c", 0, 11, 0],
    ]);
    expect(spans(rows.slice(0, 1))).toEqual([
      ["cut-off", "a", 0, 60, 0],
      ["cut-off", "c", 0, 60, 0],
    ]);
  });

  it("shades a node from its crash to its restart", async () => {
    const diagram = diagramOf(await viewOf(presumedAbort, { bug: "coordinator-loses-its-log" }));
    const [span, ...others] = diagram.spans;
    expect(others).toEqual([]);
    expect(span).toMatchObject({ kind: "down", node: "coordinator", step: 6 });
    expect([span?.top, span?.bottom]).toEqual([diagram.rows[6]?.y, diagram.rows[7]?.y]);
  });

  it("would collide with straight arrows, or with labels on their lines", async () => {
    const diagram = diagramOf(await viewOf(twoPhaseCommit, { bug: "times-out-after-yes" }));
    const arrows = diagram.arrows.map((arrow) => ({
      ...arrow,
      points: [arrow.points[0]!, arrow.points.at(-1)!],
    }));
    expect(bystandersHitIn({ ...diagram, arrows })).toContain("Prepare touches step 3");
    const labels = diagram.labels.map((label) => ({
      ...label,
      left: label.left + 10,
      y: label.y + 10,
    }));
    expect(misplacedLabelsIn({ ...diagram, labels })).toContain("Prepare");
  });

  it.each(violations)(
    "has no collisions, no upward arrows, and none outside its bounds: %s",
    async (_, model, choice) => {
      for (const view of (await pageOf(model, choice)).traces) {
        for (const room of [340, 880]) {
          const diagram = diagramOf(view, room);
          expect([room, ...bystandersHitIn(diagram), ...misplacedLabelsIn(diagram)]).toEqual([
            room,
          ]);
        }
        // Repeating the observation must give the value that the checker saw at each involved node.
        expect(view.finalValues?.map(({ node }) => node)).toEqual(
          expect.arrayContaining([...(view.trace.why?.nodes ?? [])]),
        );

        const { arrows, rows, lanes, width, height } = diagramOf(view);
        for (const { points } of arrows) {
          const heights = points.map(({ y }) => y);
          expect(heights).toEqual(heights.toSorted((a, b) => a - b));
          for (const { x, y } of [points[0]!, points.at(-1)!]) {
            expect(x).toBeGreaterThan(0);
            expect(x).toBeLessThan(width);
            expect(y).toBeGreaterThan(0);
            expect(y).toBeLessThan(height);
          }
        }
        expect(rows).toHaveLength(view.trace.steps.length + 1);
        expect(lanes.map(({ node }) => node)).toEqual(Object.keys(view.trace.initial));
        const arrivals = arrows.filter(({ flight: { fate } }) =>
          ["delivered", "discarded"].includes(fate),
        );
        const reads = view.trace.steps.flatMap((step) =>
          step.action === "turn" ? step.reads.filter(({ message }) => message !== null) : [],
        );
        // A store breaks a watch in a step of its own, to which no arrow leads.
        const deliveries = view.trace.steps.filter(
          (step) =>
            ["deliver", "discard"].includes(step.action) &&
            !("storeFault" in step && step.storeFault?.brokenWatch),
        );
        const toTraitors = arrivals.filter(({ flight }) => view.trace.traitors.includes(flight.to));
        const votes = deliveries.flatMap(({ counted = [] }) => counted);
        expect(arrivals).toHaveLength(
          reads.length + votes.length + deliveries.length + toTraitors.length,
        );
      }
    },
  );
});

describe("the folded diagram", () => {
  it.each(violations)("has each step once, and keeps causality: %s", async (_, model, choice) => {
    const view = await viewOf(model, choice);
    for (const height of [200, 2000]) {
      const blocks = fitBlocks(view, { width: 400, height });
      const { rows, arrows, lanes } = diagramOf(view, 680, [], blocks);
      expect(rows.map(({ number }) => number)).toEqual([0, ...view.steps.map((_, at) => at + 1)]);
      for (const { node } of lanes) {
        const heights = rows.filter(({ step }) => step?.node === node).map(({ y }) => y);
        expect(heights).toEqual(heights.toSorted((a, b) => a - b));
      }
      const broken = arrows.filter(
        ({ flight: { sent, ended }, points }) =>
          rows[sent ?? 0]!.y > rows[ended!]!.y ||
          points.some(({ x, y }) => !Number.isFinite(x + y)),
      );
      expect(broken).toEqual([]);
    }
  });
});
