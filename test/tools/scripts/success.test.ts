/** Tests the sequence diagrams at the top of the protocol pages. */
import { expect, it } from "vitest";
import { check, type Counterexample } from "../../../checks/index.ts";
import { firstSentenceOf } from "../../../checks/reports/trace/source-comments.ts";
import duelingProposers from "../../../models/consensus/dueling-proposers.ts";
import raftAtomic from "../../../models/consensus/raft-atomic.ts";
import type { Model } from "../../../models/language/protocol.ts";
import signedMessages from "../../../models/traitors/signed-messages.ts";
import { outlineText } from "../../../tools/scripts/protocol-page/success.ts";
import { blankStep } from "../../support/blank-step.ts";

const drawn = async (model: Model, seek: string): Promise<readonly string[]> => {
  const { counterexample } = await check(model, { seek });
  const lines = outlineText(counterexample!, "reached").split("\n");
  return lines.map((line) => line.trim()).slice(1, -1);
};

it("labels messages, timers and requests with their names only", async () => {
  expect(await drawn(duelingProposers, "somebody-is-done")).toEqual([
    "participant p0 as proposer1",
    "participant p1 as proposer2",
    "participant p2 as acceptors",
    "Note over p0: 1. on request Propose",
    "p0->>p2: 2. Ask",
    "p2->>p0: 3. Answer",
    "p0->>p2: 4. Ask",
    "p2->>p0: 5. Answer",
    "Note over p0,p2: reached",
  ]);
});

it("draws joint steps with their participants", async () => {
  expect((await drawn(raftAtomic, "elects")).slice(3)).toEqual([
    "Note over p0: 1. takes step Elect with server2",
    "Note over p0,p2: reached",
  ]);
});

it("draws rounds, and marks traitors", async () => {
  const lines = await drawn(signedMessages, "all-attack");
  expect(lines[2]).toBe("participant p2 as lieutenant2 (traitor)");
  expect(lines.slice(-5)).toEqual([
    "rect rgba(127, 127, 127, 0.12)",
    "Note over p0,p2: round 2",
    "p2->>p1: Order",
    "end",
    "Note over p0,p2: reached",
  ]);
});

it("draws each vote of a batch separately, and does not mark lies", () => {
  const message = { tag: "Vote", payload: { value: 1 } };
  const step = { ...blankStep, action: "deliver", node: "a", from: "b", message } as const;
  const trace: Counterexample = {
    length: 1,
    lies: 1,
    faults: 0,
    traitors: ["b"],
    minimal: true,
    initial: { a: 0, b: 0, c: 0 },
    sent: [],
    steps: [{ ...step, state: 1, lie: true, counted: ["c"] }],
    pending: [],
    path: null,
    why: null,
  };
  const lines = outlineText(trace, "reached").trimEnd().split("\n").slice(4);
  expect(lines).toEqual(["  p2->>p0: 1. Vote", "  p1->>p0: 1. Vote", "  Note over p0,p2: reached"]);
});

it("the index takes the first sentence of a summary", () => {
  const summary = "ZooKeeper 3.5 votes: all do, e.g. now. `R*` does not. Nor do others.";
  expect(firstSentenceOf(summary)).toBe("ZooKeeper 3.5 votes: all do, e.g. now.");
});
