/** Tests that every picture of a trace shows the votes and signatures on which its steps depend. */
import { describe, expect, it } from "vitest";
import { instanceOf } from "../../checks/model/instance.ts";
import { toJson } from "../../checks/model/schema/to-json.ts";
import { diagramOf } from "../../checks/pages/trace/diagram/geometry.ts";
import { mermaidText } from "../../checks/reports/trace/mermaid.ts";
import { votersText } from "../../checks/reports/trace/quorum-text.ts";
import { runDiagram } from "../../checks/reports/trace/run-diagram.ts";
import { traceView, violationViewOptions } from "../../checks/reports/trace/trace-view.ts";
import type { Json } from "../../checks/results/trace.ts";
import { predecessorsOf } from "../../checks/semantics/explanation/causality.ts";
import {
  uncountedPending,
  votesCountedAt,
} from "../../checks/semantics/explanation/counted-votes.ts";
import { Interpreter } from "../../checks/semantics/interpreter/interpreter.ts";
import { traceOf } from "../../checks/semantics/traces/counterexample.ts";
import type { RecordedStep } from "../../checks/semantics/traces/recorded.ts";
import { endOf } from "../../checks/semantics/traces/replay.ts";
import paxos from "../../models/consensus/paxos.ts";
import raft from "../../models/consensus/raft.ts";
import mongodb from "../../models/elections/mongodb-pv0.ts";
import {
  add,
  always,
  become,
  empty,
  int,
  type Model,
  NodeId,
  Schema as S,
  vocabulary,
} from "../../models/language/protocol.ts";
import pbft from "../../models/traitors/pbft.ts";
import reliableBroadcast from "../../models/traitors/reliable-broadcast.ts";
import { start } from "../../models/traitors/shared/replica.ts";
import { viewOf } from "../pages/views.ts";
import { step } from "../semantics/explanation/steps.ts";

const delivery = (from: number, to: number, tag: string, payload: Json): RecordedStep => ({
  action: "deliver",
  from: `replica${from}`,
  node: `replica${to}`,
  message: { tag, payload },
});

const timeout = (node: string): RecordedStep => ({
  action: "timer",
  node,
  message: { tag: "Timeout", payload: {} },
});

describe("a view change of PBFT, led by a traitor", () => {
  const order = { view: 0, slot: 1, request: "a" };
  const instance = instanceOf(pbft, { bug: "shows-no-certificates" });
  const interpreter = new Interpreter(instance, false);
  const path = endOf(interpreter, {
    traitors: ["replica2"],
    initial: Object.fromEntries(instance.nodes.map(({ id }) => [id, toJson(start)])),
    steps: [
      {
        action: "request",
        node: "replica1",
        message: { tag: "Request", payload: { request: "a" } },
      },
      delivery(1, 3, "PrePrepare", order),
      delivery(2, 1, "Prepare", { vote: { ...order, by: "replica2" } }),
      timeout("replica1"),
      timeout("replica3"),
      timeout("replica4"),
      delivery(2, 3, "NewView", { view: 1, changes: [{ view: 1, stable: null, prepared: [] }] }),
    ],
  });
  const trace = traceOf(interpreter, path);
  const view = traceView(trace, instance, violationViewOptions(null, ""));

  it("has the sending of a counted signed vote among the causes of its step", () => {
    expect(predecessorsOf(trace)[2]).toEqual([1, 2]);
  });

  it("draws only the messages to the traitor that its certificate needs", () => {
    expect(view.flights.filter(({ to }) => to === "replica2")).toMatchObject([
      { from: "replica1", tag: "ViewChange", sent: 4, usedIn: [7] },
      { from: "replica3", tag: "ViewChange", sent: 5, usedIn: [7] },
    ]);
  });

  it("draws a quorum on the page as separate arrows with one label", () => {
    const { arrows, rows } = diagramOf(view);
    const votes = arrows.filter(({ flight }) => flight.ended === 3);
    expect(votes).toMatchObject([
      { flight: { from: "replica3", sent: 2 }, isOfTraitor: false },
      { flight: { from: "replica2", sent: null }, isOfTraitor: true },
    ]);
    expect(new Set(votes.map(({ points }) => points.at(-1)!.y)).size).toBe(2);

    const labels = rows[3]!.crossings.map(({ routes }) => routes[0]!.text);
    expect(labels.filter((text) => text.includes("Prepare"))).toEqual([
      expect.stringContaining("3 × Prepare {vote: {view: 0, slot: 1, request: a}}"),
    ]);
  });

  it("says where the signatures of the traitor's certificate come from", () => {
    expect(diagramOf(view).rows[7]!.crossings[0]!.routes[0]!.remark).toBe(
      "with signatures from replica1 (step 4) and replica3 (step 5)",
    );
  });

  it("draws the votes and the view changes in Mermaid", () => {
    const text = mermaidText(trace, null, "", instance);
    expect(text).toContain(
      "p2->>p0: 3. Prepare {vote: {view: 0, slot: 1, request: a, by: replica3}}",
    );
    expect(text).toContain("p0: counts itself, replica3 and replica2 (traitor)");
    expect(text).toMatch(/p0->>p1: 4\. ViewChange .*prepared: \[\].* \(used in step 7\)/);
  });

  it("draws each voter in the terminal", () => {
    expect(runDiagram(trace, false).join("\n")).toMatch(/3 +●◀─+[○!]─+○/);
  });
});

it("leaves uncounted votes and their tallies out of the diagram of a violated invariant", async () => {
  const view = await viewOf(pbft, { bug: "quorums-too-small" });
  const clutterIn = (shown: typeof view) => {
    const text = diagramOf(shown)
      .labels.flatMap(({ lines }) => lines.join(""))
      .join("\n");
    return [/in flight/.test(text), /prepares:/.test(text)];
  };
  expect(clutterIn(view)).toEqual([false, false]);
  expect(clutterIn({ ...view, tallies: [] })).toEqual([true, true]);
});

describe("a counted signed vote", () => {
  const voteBy = (by: string) => ({ tag: "Vote", payload: { vote: { value: 1, by } } });
  const sentTo = (to: string) => ({
    traitors: ["t"],
    steps: [
      step({ node: "a", sends: [{ to, ...voteBy("a") }] }),
      step({ action: "deliver", node: "b", from: "t", message: voteBy("c"), counted: ["a"] }),
    ],
  });

  it("comes from its voter only if the voter has sent it to this node", () => {
    expect(votesCountedAt(sentTo("b"), 1)).toEqual([{ from: "a", to: "b", ...voteBy("a") }]);
    expect(votesCountedAt(sentTo("t"), 1)).toEqual([{ from: "t", to: "b", ...voteBy("a") }]);
  });

  it("is no longer in flight", () => {
    const pending = ["b", "c"].map((to) => ({ from: "a", to, ...voteBy("a") }));
    expect(uncountedPending({ ...sentTo("b"), pending })).toEqual([pending[1]]);
  });
});

describe("the voters of a quorum", () => {
  const quorumsIn = async (model: Model, bug: string): Promise<readonly string[]> => {
    const { steps, trace } = await viewOf(model, { bug });
    return steps.flatMap(({ quorum }, index) =>
      quorum ? `${index + 1} ${votersText(quorum, trace.steps[index]!.node, [])}` : [],
    );
  };

  it("are named at the step that completes the quorum, and at no other", async () => {
    expect(await quorumsIn(paxos, "compares-with-what-it-accepted")).toEqual([
      "8 counts acceptor1 (step 7) and acceptor2",
      "10 counts acceptor1 (step 9) and acceptor2",
    ]);
  });

  it("show the fields in which an earlier vote differs, since it may be a refusal", async () => {
    expect(await quorumsIn(mongodb, "votes-again")).toContain(
      "8 counts server2 (step 7, vote: no) and server3",
    );
  });

  it("are followed by the vote that the step itself casts", async () => {
    expect(await quorumsIn(reliableBroadcast, "echoes-too-few")).toEqual([
      "2 counts itself and source",
      "3 counts relay1 and source, then adds its own vote",
      "5 counts relay2 and source",
    ]);
  });

  it("are left out if the rule loops in the unreachable state that lacks a vote", async () => {
    const { model, observe, rules, to } = vocabulary({
      parameters: S.Struct({}),
      roles: {
        voter: { state: S.Struct({}) },
        chair: {
          state: S.Struct({ votes: S.ReadonlySet(NodeId), count: int(0, 2) }),
          receives: { Vote: {} },
        },
      },
    });
    const counts = observe({ chair: ({ count }) => count });
    const poll = model({
      name: "poll",
      source: "this test",
      population: () => ({ voter: 2, chair: 1 }),
      initial: {
        voter: ({ nodes }) => [become({}, to(nodes.chair, "Vote", {}))],
        chair: () => [become({ votes: empty, count: 0 })],
      },
      rules: {
        voter: rules.voter({}),
        chair: rules.chair({
          Vote: ({ votes, count }, { from }) => {
            while (votes.size !== count);
            return votes.has(from) ? null : become({ votes: add(votes, from), count: count + 1 });
          },
        }),
      },
      properties: { open: always(counts, ({ chair }) => !chair.includes(2)) },
      scenarios: { two: { parameters: {} } },
    });

    const { random } = Math;
    const { steps } = await viewOf(poll, { scenario: "two" });
    expect(steps.map(({ quorum }) => quorum)).toEqual([undefined, undefined]);
    expect(Math.random).toBe(random);
  });

  it("include a candidate's own vote", async () => {
    const own = expect.stringMatching(/counts itself and server\d$/);
    expect(await quorumsIn(raft, "votes-twice")).toEqual([own, own]);
  });
});
