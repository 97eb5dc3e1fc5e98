/** Rendering, serialisation and replay of liveness counterexamples. */
import { describe, expect, it } from "vitest";
import { check, replay, type CheckReport } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { itfText } from "../../../checks/reports/trace/itf.ts";
import { mermaidText } from "../../../checks/reports/trace/mermaid.ts";
import { testFileText } from "../../../checks/reports/trace/test-file.ts";
import { recordedOf, type Trace } from "../../../checks/semantics/traces/recorded.ts";
import threePhaseCommit from "../../../models/commit/three-phase-commit.ts";
import twoPhaseCommit from "../../../models/commit/two-phase-commit.ts";
import {
  alwaysPossible,
  eventually,
  leadsTo,
  type Model,
} from "../../../models/language/protocol.ts";
import { diagramOf } from "../../../checks/pages/trace/diagram/geometry.ts";
import { isIn, seen, walkOn } from "../../fuzz/liveness/graphs.ts";
import { modelOf } from "../../laws/table-models.ts";
import { viewOf } from "../../pages/views.ts";

const kept = eventually(seen, isIn(3));
/** A lasso-shaped model: one step from 0 to 1, then a cycle between 1 and 2. */
const cycling: Model = walkOn({ edges: { Walk: { 0: 1, 1: 2, 2: 1 } }, properties: { kept } });
const unreachable = walkOn({
  edges: { Walk: { 0: 1 }, Run: { 0: 2, 2: 4, 4: 2 } },
  properties: { kept: alwaysPossible(seen, isIn(1)) },
});

const stored = (report: CheckReport): Trace => recordedOf(report, ["kept"])!;

describe("a lasso counterexample", () => {
  it("replays as a violation only if its cycle closes, is fair, and avoids the goal", async () => {
    const report = await check(cycling);
    const trace = stored(report);
    expect(trace.counterexample).toMatchObject({ loop: 1, steps: { length: 3 } });
    expect(replay(cycling, trace).outcome).toBe("violates");
    expect(replay(cycling, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
    const { counterexample } = trace;
    const changed = (part: Partial<Trace["counterexample"]>): string =>
      replay(cycling, { ...trace, counterexample: { ...counterexample, ...part } }).outcome;
    expect(changed({ loop: 0 })).toBe("holds");
    expect(changed({ steps: counterexample.steps.slice(0, -1) })).toBe("holds");
    const edges = { Walk: { 0: 1, 1: 2, 2: 1 }, Run: { 1: 3, 2: 3 } };
    expect(replay(walkOn({ edges, properties: { kept } }), trace).outcome).toBe("holds");
    const other = { kept: eventually(seen, isIn(2)) };
    expect(replay({ ...cycling, properties: other }, trace).outcome).toBe("holds");
  });

  it("is rendered with its loop in every output format", async () => {
    const report = await check(cycling);
    const trace = report.counterexample!;
    expect(replay(cycling, stored(report)).story).toContain("steps 2 and 3 repeat forever");
    expect(mermaidText(trace, "walk", "violates kept")).toMatch(/\n {2}loop forever\n.*2\. on/);
    expect(JSON.parse(itfText(instanceOf(cycling, {}), trace, ""))).toMatchObject({ loop: 1 });
    const pinned = { model: "walk", module: "./walk.ts", length: 3, inRounds: false, command: "" };
    expect(testFileText({ ...pinned, trace: stored(report) })).toContain("\n    loop: 1,\n");
    const view = await viewOf(cycling, { scenario: "only" });
    expect(view.why).toContain("Steps 2 and 3 repeat forever.");
    const { rows, loop } = diagramOf(view);
    expect(loop?.bottom).toBe(rows.at(-1)!.top + rows.at(-1)!.height);
    const headings = rows.map(({ heading }) => heading);
    expect(headings).toEqual([null, null, "loop, repeats forever:", null]);
  });

  it("has a prefix that extends to the state that triggers the property", async () => {
    const response = leadsTo(seen, isIn(2), isIn(0));
    const model = { ...cycling, properties: { kept: response } };
    const { counterexample } = await check(model);
    expect(counterexample).toMatchObject({ loop: 2, steps: { length: 4 } });
  });
});

describe("an alwaysPossible counterexample", () => {
  it("is explained, and replays as a violation only while the goal stays unreachable", async () => {
    const trace = stored(await check(unreachable));
    const { outcome, story } = replay(unreachable, trace, { verbose: true });
    expect(outcome).toBe("violates");
    expect(story).toContain("the goal is now unreachable by protocol steps");
    expect(story).toContain("kept  holds initially, and step 1 violates it");
    const edges = { Walk: { 0: 1 }, Run: { 0: 2, 2: 4, 4: 1 } };
    expect(replay(walkOn({ edges, properties: unreachable.properties }), trace).outcome).toBe(
      "holds",
    );
  });
});

it("a coordinator crash blocks two-phase commit, but not three-phase commit", async () => {
  const scenario = "coordinator-crashes";
  const two = await check(twoPhaseCommit, { scenario, properties: ["learns-the-decision"] });
  expect([two.verdict, two.counterexample?.steps.at(-2)?.action]).toEqual(["violated", "crash"]);
  const ended = threePhaseCommit.properties["nobody-blocked"]!;
  const decides = eventually(ended.observation, (seen) => ended.holds(seen));
  const three = await check({ ...threePhaseCommit, properties: { decides } }, { scenario });
  expect(three.verdict).toBe("holds-within-bounds");
});

it("keeps a discarded lie in a cycle that is fair only because the node takes that step", async () => {
  // A joint step of the hub moves a node between two states, in each of which it has another timer.
  const model = modelOf({
    nodes: 2,
    traitors: 1,
    tables: {
      "joint.Meet": { "00": [1], "10": [0] },
      "node.A": { "00": [2] },
      "node.B": { "10": [2] },
    },
    starts: [0],
    pings: false,
    properties: [{ kind: "eventually", of: "every", x: 2, readsInbox: false }],
    scenario: { network: "fifo" },
  });
  const report = await check(model);

  expect(report.counterexample!.steps).toContainEqual(
    expect.objectContaining({ action: "discard", lie: true }),
  );
  expect(replay(model, JSON.parse(JSON.stringify(report)))).toMatchObject({
    outcome: "violates",
    story: expect.stringContaining("discards"),
  });
  expect(diagramOf(await viewOf(model, { scenario: "one" })).loop).toBeTruthy();
});
