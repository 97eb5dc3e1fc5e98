import { describe, expect, it } from "vitest";
import { validateSources } from "../../checks/validate/validate.ts";
import type { ValidateOptions } from "../../checks/results/validate-report.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import ring from "../../models/elections/chang-roberts.ts";
import { put, register, restart, rounds, sourceOf, stored, validateNodes, write } from "./logs.ts";

/** The verdict, and the place and kinds of a rejection. */
const outcomeOf = async (logs: Record<string, object[]>, options: ValidateOptions = {}) => {
  const { verdict, rejection } = await validateNodes(register, logs, options);
  if (rejection === null) return verdict;
  const kinds = new Set(rejection.reasons.map(({ kind }) => kind));
  return `${verdict} ${rejection.file}:${rejection.line} ${[...kinds].join(" ")}`;
};

describe("a log with complete fields", () => {
  it("is explained beyond the bounds of the schemas, with the rules that it used", async () => {
    const report = await validateNodes(register, rounds(50));
    expect(report).toMatchObject({ verdict: "explained", lines: { read: 150, explained: 150 } });
    expect(report.rules.filter(({ logged }) => logged > 0).map(({ name }) => name)).toEqual([
      "writer.Stored",
      "writer.Write",
      "store.Put",
    ]);
    expect(report.properties.map(({ status }) => status)).toEqual(["holds", "holds"]);
  });

  it("reports the log's names and the compared fields, and one that a mapping never sets", async () => {
    const steps = () => [{ on: "Write", state: { sent: 1, acked: undefined } }];
    const report = await validateNodes(register, { w: [{}] }, { mapping: { nodes: ["w"], steps } });
    expect(report.nodes).toEqual([{ node: "writer", name: "w", lines: 1, compared: ["sent"] }]);
    expect(report.assumptions).toContain(
      "acked is not compared, since it is undefined in every line",
    );
    await expect(validateNodes(register, { w: [put(1)] }, { nodes: ["w"] })).rejects.toThrow(
      "in nodes, w stands for writer",
    );
  });

  it.each([
    ["a guard", { writer: [{ on: "Resend" }] }, "writer:1 guard"],
    ["a field", { writer: [write, { ...write, state: { sent: 3 } }] }, "writer:2 state"],
    [
      "a send",
      { writer: [{ ...write, sends: [{ to: "store", tag: "Put", fields: { value: 2 } }] }] },
      "writer:1 sends",
    ],
    [
      "a send that is listed twice",
      { writer: [{ ...write, sends: [0, 1].map(() => ({ to: "store", tag: "Put" })) }] },
      "writer:1 sends",
    ],
    ["a message that nobody sent", { writer: [write], store: [put(2)] }, "store:1 unsent"],
    ["a message from a node without a log", { store: [put(1)] }, "store:1 unsent"],
    [
      "a receive before its cause",
      { writer: [stored(1), write], store: [put(1)] },
      "writer:1 unsent",
    ],
    [
      "an altered message, not the node that waits for its answer",
      { writer: [write, stored(1)], store: [put(7)] },
      "store:1 unsent",
    ],
  ])("is rejected for %s", async (_, logs, expected) => {
    expect(await outcomeOf(logs)).toBe(`not-explained ${expected}`);
  });

  it("may repeat and reorder messages only as the scenario's network does", async () => {
    const repeated = { writer: [write], store: [put(1), put(1)] };
    const reordered = { writer: [write, write], store: [put(2), put(1)] };
    const verdicts = async (scenario: string) => [
      await outcomeOf(repeated, { scenario }),
      await outcomeOf({ ...repeated, store: [{ steps: repeated.store }] }, { scenario }),
      await outcomeOf(reordered, { scenario }),
    ];
    const [first, second] = [1, 2].map((line) => `not-explained store:${line} unsent`);
    expect(await verdicts("set")).toEqual(["explained", "explained", "explained"]);
    expect(await verdicts("bag")).toEqual([second, first, "explained"]);
    expect(await verdicts("fifo")).toEqual([second, first, second]);
  });

  it("violates an invariant at the line of the step, also inside a line", async () => {
    const logs = { writer: [write, write, write], store: [{ steps: [put(2), put(1), put(3)] }] };
    const report = await validateNodes(register, logs, { bug: "takes-old-values" });
    expect([report.verdict, report.violation]).toEqual([
      "violated",
      { property: "rising", at: { node: "store", file: "store", line: 1 } },
    ]);
    expect(report.properties.map(({ status }) => status)).toEqual(["not-judged", "violated"]);
  });

  it.each([{}, { store: [{ state: { value: 0 } }, restart(0)] }])(
    "is vacuous if no rule fires",
    async (logs) => {
      expect(await outcomeOf(logs)).toBe("vacuous");
    },
  );
});

describe("a restart", () => {
  it("undoes steps whose messages nobody received", async () => {
    const logs = { writer: [write, write, stored(1)], store: [put(1), put(2), restart(1)] };
    expect(await validateNodes(register, logs)).toMatchObject({
      verdict: "explained",
      lines: { explained: 6, undone: 1 },
    });
  });

  it("undoes a send of which a later copy is received", async () => {
    const writer = [write, { on: "Resend" }, stored(1)];
    const store = [put(1), { on: "Read" }, { on: "Read" }, { on: "Read" }, restart(0), put(1)];
    expect(await outcomeOf({ writer, store })).toBe("explained");
  });

  it("of a role without durable fields is rejected, unless the mapping names some", async () => {
    const logs = { node1: [{ on: "Start" }, { on: "Restart" }] };
    const verdictOf = async (mapping = {}) =>
      (await validateNodes(ring, logs, { mapping })).verdict;
    expect(await verdictOf()).toBe("not-explained");
    expect(await verdictOf({ durable: { node: ["phase"] } })).toBe("explained");
    await expect(verdictOf({ durable: { node: ["phse"] } })).rejects.toThrow("phse");
    await expect(verdictOf({ durable: { nod: [] } })).rejects.toThrow("nod");
  });

  it("undoes a part of a line", async () => {
    const store = [{ steps: [put(1), put(2)] }, restart(1)];
    expect(await outcomeOf({ writer: [write, write, stored(1)], store })).toBe("explained");
  });

  it("is rejected if it loses a step whose message was received", async () => {
    const { writer, store } = rounds(3);
    expect(await outcomeOf({ writer, store: [...store, restart(2)] })).toBe(
      "not-explained store:4 state undone",
    );
  });

  it("is rejected if it loses a synced step", async () => {
    const store = [put(1, { synced: true }), restart(0)];
    expect(await outcomeOf({ writer: [write], store })).toBe("not-explained store:2 state");
  });

  it("without a state has undone what later lines show, unless that was received", async () => {
    const store = [put(1), { on: "Restart" }, { on: "Read" }, { state: { value: 0 } }];
    expect(await outcomeOf({ writer: [write], store })).toBe("explained");
    expect(await outcomeOf({ writer: [write, stored(1)], store })).toBe(
      "not-explained store:4 state",
    );
  });
});

describe("what a log omits", () => {
  it("tries every value of a field, and follows the one that a receiver confirms", async () => {
    const writer = [{ on: "Skip" }, write, write];
    expect(await outcomeOf({ writer, store: [put(3), put(4)] })).toBe("explained");
    // Each message is sent in some run, but none sends both.
    expect(await outcomeOf({ writer, store: [put(2), put(4)] })).toBe(
      "not-explained store:2 unsent",
    );
  });

  it("matches a receive without fields to a send that happens later", async () => {
    const writer = [write, write, { on: "Stored", state: { acked: 2 } }];
    expect(await outcomeOf({ writer, store: [{ on: "Put" }, { on: "Put" }] })).toBe("explained");
  });

  it("inserts unlogged steps only if they are named, and only up to the bound", async () => {
    const logs = { store: [put(4)] };
    expect(await outcomeOf(logs)).toBe("not-explained store:1 unsent");
    expect(await outcomeOf(logs, { unlogged: ["Write"] })).toBe("not-explained store:1 unsent");
    expect(await outcomeOf(logs, { unlogged: ["Write"], maxUnlogged: 4 })).toBe("explained");
  });

  it("explains a coordinator's log alone, and rejects a commit without all votes", async () => {
    const options = {
      parameters: { participants: 8 },
      unlogged: ["Prepare", "participant.VoteYes", "VoteNo"],
    };
    const votes = Array.from({ length: 8 }, (_, at) => ({
      on: "Yes",
      from: `participant${at + 1}`,
    }));
    const verdictOf = async (lines: object[]) => {
      const coordinator = [{ on: "Begin" }, ...lines, { state: { phase: "committed" } }];
      const { verdict, rejection } = await validateNodes(twoPhaseCommit, { coordinator }, options);
      return [verdict, rejection?.line];
    };
    expect(await verdictOf(votes)).toEqual(["explained", undefined]);
    expect(await verdictOf(votes.slice(1))).toEqual(["not-explained", 9]);
  });

  it("is over budget rather than rejected when the search is cut short", async () => {
    const report = await validateNodes(
      register,
      { store: [put(30)] },
      { unlogged: ["Write", "Skip"], maxUnlogged: 20, maxStates: 100 },
    );
    expect([report.verdict, report.stopped]).toEqual(["budget-exceeded", "states"]);
  });
});

describe("a log longer than the window", () => {
  const options = { window: 20 };

  it("is explained, or rejected at the right line", async () => {
    const { writer, store } = rounds(1_500);
    expect(await outcomeOf({ writer, store }, options)).toBe("explained");
    expect(await outcomeOf({ writer, store: [...store, restart(1_499)] }, options)).toBe(
      "not-explained store:1501 state undone",
    );
  });

  it("forgets an old send, and says so when a duplicate of it arrives", async () => {
    const { writer, store } = rounds(30);
    const logs = { writer, store: [...store, put(1)] };
    expect(await outcomeOf(logs, { scenario: "set" })).toBe("explained");
    const { rejection } = await validateNodes(register, logs, { ...options, scenario: "set" });
    expect(rejection?.reasons[0]?.text).toContain("had left the window");
  });

  it("keeps the sends of a node that never waits", async () => {
    const { store } = rounds(500);
    const slow = store.flatMap((line) => [line, { on: "Read" }, { on: "Read" }]);
    expect(await outcomeOf({ writer: store.map(() => write), store: slow }, options)).toBe(
      "explained",
    );
  });

  it("with unlogged steps is rejected if the node's own lines refute it", async () => {
    const { writer, store } = rounds(200);
    const logs = { writer, store: [...store, { state: { value: 7 } }] };
    expect(await outcomeOf(logs, { ...options, unlogged: ["Resend"] })).toBe(
      "not-explained store:201 state",
    );
  });

  it("is not rejected for a choice that has left the window", async () => {
    const { store } = rounds(200);
    const writer = [{ on: "Skip" }, ...store.map(() => write), { state: { sent: 202 } }];
    expect(await outcomeOf({ writer })).toBe("explained");
    expect(await outcomeOf({ writer }, options)).toBe("budget-exceeded writer:202 state");
  });

  it("is still rejected for certain after a restart that undid steps", async () => {
    const { writer, store } = rounds(50);
    const logs = {
      writer: writer.toSpliced(1, 0, { on: "Resend" }),
      store: [put(1), restart(0), ...store, put(99)],
    };
    expect(await outcomeOf(logs, options)).toBe("not-explained store:53 unsent");
  });

  it("may revise a choice before the receive of a send that has left the window", async () => {
    const logs = {
      writer: Array(10).fill(write),
      store: [8, 1, 9, 10, 99].map((value) => put(value)),
    };
    expect(await outcomeOf(logs, { window: 4, unlogged: ["Read"], maxUnlogged: 1 })).toBe(
      "budget-exceeded store:5 unsent",
    );
  });

  it("may hold all nodes in one file, or one node in two", async () => {
    const { writer, store } = rounds(1_500);
    const [ours, theirs] = [
      writer.map((line) => ({ node: "writer", ...line })),
      store.map((line) => ({ node: "store", ...line })),
    ];
    const joined = [sourceOf("all", [...ours, ...theirs])];
    const rotated = [
      sourceOf("old", ours.slice(0, 2_500)),
      sourceOf("store", theirs),
      sourceOf("new", ours.slice(2_500)),
    ];
    for (const sources of [joined, rotated])
      expect(await validateSources(register, sources, options)).toMatchObject({
        verdict: "explained",
        lines: { explained: 4_500 },
      });
  });
});
