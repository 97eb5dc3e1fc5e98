import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import type { Counterexample } from "../../checks/results/report.ts";
import { endText } from "../../checks/reports/trace/why-text.ts";
import { always } from "../../models/language/protocol.ts";
import { logged, mail } from "../support/toys.ts";
import { received, step, trace, why, word } from "./steps.ts";

const endOf = (shown: Counterexample, end = "violates safe"): readonly string[] =>
  endText(shown, end, false, 100);

const truth = (property: string, kind: string, holds: string) => ({
  property,
  kind,
  holds: Array.from(holds, (sign) => sign === "+"),
});

describe("the summary below a trace", () => {
  const steps = [
    step("request", "a", { message: word(), sends: ["b", "c"].map((to) => ({ ...word(), to })) }),
    received("b", "a", { state: { phase: "done" } }),
  ];

  const pending = [{ ...word(), from: "a", to: "c" }];

  it("shows only the final states if the trace has no explanation", () => {
    expect(endOf(trace(["a", "b", "c"], steps, { pending }))).toEqual([
      "violates safe, with the nodes in these states:",
      "  a  {}",
      "  b  {phase: done}",
      "  c  {}",
      "  in flight to c: Word from a",
    ]);
  });

  it("shows the observed values, when the property fails, and the causal pasts", () => {
    const reasons = why({
      source: "models/x.ts:188",
      nodes: ["a", "b"],
      seen: [
        { node: "a", value: "idle" },
        { node: "b", value: "done" },
        { node: null, value: 3 },
      ],
      truths: [
        truth("safe", "always", "++-"),
        truth("ends", "sometimes", "-++"),
        truth("still", "always", "+++"),
      ],
      past: [1, 2],
      heard: { a: { b: 0, c: 0 }, b: { a: 1, c: 0 }, c: { a: 1, b: 2 } },
    });
    expect(endOf(trace(["a", "b", "c"], steps, { pending, why: reasons }))).toEqual([
      "violates safe (models/x.ts:188), involving a and b:",
      "  a                 idle",
      "  b                 done",
      "  history variable  3",
      "",
      "properties, step by step:",
      "  safe  holds until step 1, and step 2 violates it",
      "  ends  met from step 1 on",
      "",
      "final states of the nodes:",
      "  a  {}",
      "  b  {phase: done}",
      "  c  {}",
      "  in flight to c: Word from a",
      "  causal past of a: nothing of b and c",
      "  causal past of b: a up to step 1, nothing of c",
    ]);
  });

  it("names the nodes that satisfy a witness, or all that acted if none is singled out", () => {
    const met = why({ property: "ends", kind: "sometimes", nodes: ["b"], heard: {} });
    expect(endOf(trace(["a", "b"], steps, { why: met }), "meets ends")[0]).toBe(
      "meets ends, met by b",
    );
    const nobody = why({ heard: { a: { b: 0 }, b: { a: 1 }, c: { a: 1 } } });
    expect(endOf(trace(["a", "b", "c"], steps, { why: nobody })).slice(-2)).toEqual([
      "  causal past of a: nothing of b",
      "  causal past of b: a up to step 1",
    ]);
  });

  it.each([
    ["++++", "always", "holds from the start to the end"],
    ["---", "always", "fails from the start to the end"],
    ["+-", "always", "holds initially, and step 1 violates it"],
    ["+--", "always", "holds initially, fails from step 1 on"],
    ["--+", "sometimes", "met from step 2 on"],
    ["++-", "sometimes", "met initially, not met from step 2 on"],
    ["+-+", "always", "holds initially, fails from step 1, holds from step 2 on"],
    [
      "+-+-+-+-",
      "always",
      "holds initially, fails from step 1, holds from step 2, fails from step 3, " +
        "holds from step 4, … 2 more, fails from step 7 on",
    ],
  ])("describes the truth values %s of a property of kind %s", (holds, kind, text) => {
    const reasons = why({ truths: [truth("safe", kind, holds)] });
    const lines = endOf(trace(["a"], [], { why: reasons }));
    const section = lines.slice(
      lines.indexOf("properties, step by step:") + 1,
      lines.indexOf("final states of the nodes:"),
    );
    expect(section.join(" ").replaceAll(/\s+/g, " ").trim()).toBe(`safe ${text}`);
  });

  it("lists the faults, including crashes in the middle of a step", () => {
    const faulty = [
      step("crash", "a"),
      step("restart", "a"),
      received("b", "a", { unsent: [] }),
      step("partition", null, { side: ["a"] }),
    ];
    expect(endOf(trace(["a", "b"], faulty)).slice(1)).toEqual([
      "  a  {}",
      "  b  {} (down)",
      "  (the network is partitioned)",
      "",
      "faults:",
      "  step 1: a crashes",
      "  step 3: b receives Word from a, and crashes in the middle of it",
      "  step 4: the network partitions a from all others",
    ]);
    const crashes = Array.from({ length: 15 }, () => step("crash", "a"));
    expect(endOf(trace(["a"], crashes)).at(-1)).toBe("  … 3 more");
  });
});

describe("the messages in flight at the end", () => {
  const to = (...receivers: readonly string[]) =>
    receivers.map((node) => ({ ...word(), from: "a", to: node }));

  it("are grouped by receivers, and counted if there are many", () => {
    const shown = trace(["a", "b", "c", "d"], [], { pending: to("b", "c", "c", "d", "d") });
    expect(endOf(shown).slice(-2)).toEqual([
      "  in flight to b: Word from a",
      "  in flight to c, d: Word from a (2 times)",
    ]);
    const pending = Array.from({ length: 9 }, (_, at) => ({
      ...word(`M${at}`),
      from: "a",
      to: "b",
    }));
    expect(endOf(trace(["a", "b"], [], { pending })).at(-1)).toMatch(
      /^ {2}in flight to b: M0 from a; .*M5 from a; … 3 more$/,
    );
  });

  it.each([
    ["bag", [2, 3]],
    ["set", [2, 3]],
    ["latest", [3]],
  ] as const)("are those that the network has not delivered: %s", async (network, notes) => {
    const model = mail([[1, 2, 3]], {
      network,
      properties: {
        unread: always(logged, ({ reader }) => !reader[0]!.includes(notes.length > 1 ? 1 : 3)),
      },
    });
    const { counterexample } = await check(model);
    const left = counterexample?.pending.map(({ payload }) => payload);
    expect(left).toEqual(network === "latest" ? [] : notes.map((note) => ({ note })));
  });
});
