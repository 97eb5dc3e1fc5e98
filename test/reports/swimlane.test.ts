import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Step } from "../../checks/results/report.ts";
import { headingOf } from "../../checks/reports/trace/swimlane/lanes.ts";
import { traceText } from "../../checks/reports/trace/counterexample-text.ts";
import { describeAction } from "../../checks/reports/trace/steps-text.ts";
import { swimlane } from "../../checks/reports/trace/swimlane/swimlane.ts";
import { endText } from "../../checks/reports/trace/why-text.ts";
import { ACTION_KINDS } from "../../checks/results/constants.ts";
import { received, step, trace, why, word } from "./steps.ts";
import { readFrom, turn } from "./three-generals.ts";

const drawn = (nodes: readonly string[], steps: readonly Step[], width = 100): readonly string[] =>
  swimlane(trace(nodes, steps), describeAction, width);

const widest = (lines: readonly string[]): number =>
  Math.max(...lines.flatMap((line) => line.split("\n")).map(({ length }) => length));

const many = (count: number, stem = "lieutenant"): readonly string[] =>
  Array.from({ length: count }, (_, at) => `${stem}${at + 1}`);

/** Returns the first `columns` characters of each numbered row of a swimlane diagram. */
const pictures = (lines: readonly string[], columns: number): readonly string[] =>
  lines.flatMap((line) => (/^ *~?\d+ /.test(line) ? [line.slice(0, columns).trimEnd()] : []));

const PICK = fc.record({
  action: fc.constantFrom(...ACTION_KINDS),
  at: fc.nat(29),
  from: fc.nat(29),
  note: fc.string({ maxLength: 120 }),
});

const EVERY_KIND: readonly (readonly [Step, picture: string])[] = [
  [received("c", "a"), " ○───┼──▶●   │"],
  [received("a", "c"), " ●◀──┼───○   │"],
  [received("a", "b", { lie: true }), " ●◀──!   │   │"],
  [received("b", "b"), " │  ▶●   │   │"],
  [step("discard", "b", { from: "a", message: word() }), " ○──▷│   │   │"],
  [step("timer", "b", { message: word() }), " │   ●   │   │"],
  [step("request", "d", { message: word() }), " │   │   │   ●"],
  [step("drop", "c", { from: "b", message: word() }), " │   ○──×│   │"],
  [step("duplicate", "a", { from: "b", message: word() }), " │+──○   │   │"],
  [step("suspect", "a", { message: word() }), " ?   │   │   │"],
  [step("joint", "a", { message: word(), partners: [{ node: "d", state: {} }] }), " ■═══╪═══╪═══■"],
  [step("partition", null, { side: ["a", "c"] }), " █╌╌╌░╌╌╌█╌╌╌░"],
  [step("one-way", null, { side: ["a"] }), " █╌╌╌│╌╌╌│╌╌╌│"],
  [step("heal", null), " ┼───┼───┼───┼"],
  [step("disconnect", "a", { partners: [{ node: "c", state: {} }] }), " ×╌╌╌┼╌╌╌×   │"],
  [step("stabilise", null), " ┿━━━┿━━━┿━━━┿"],
  [step("pause", "b"), " │   ‖   │   │"],
  [step("elapse", null), "┈│┈┈┈╎┈┈┈│┈┈┈│┈"],
  [step("drift", "a", { drift: 1 }), " »   ╎   │   │"],
  [step("resume", "b"), " │   ▷   │   │"],
  [received("c", "a", { unsent: [] }), " ○───┼──▶●✗  │"],
  [step("crash", "b"), " │   ✗   ·   │"],
  [received("d", "a"), " ○──────────▶●"],
  [step("restart", "b"), " │   ▲   ·   │"],
  [step("power-loss", "d"), " │   │   ·   ↯"],
  [
    received("a", "d", { unsent: [word()].map((said) => ({ ...said, to: "b" })) }),
    "✗●◀──┼───────○",
  ],
];

describe("a swimlane diagram", () => {
  const steps = EVERY_KIND.map(([one]) => one);
  const expected = EVERY_KIND.map(([, picture], at) => `${String(at + 1).padStart(4)} ${picture}`);

  it("draws each kind of action differently, and dots while a node is down", () => {
    expect(pictures(drawn(["a", "b", "c", "d"], steps), 20)).toEqual(expected);
    const kinds = new Set(steps.map(({ action }) => action));
    expect(ACTION_KINDS.filter((kind) => !kinds.has(kind))).toEqual(["turn"]);
  });

  it("dots the lane of an initially down node until it restarts, and lists down nodes", () => {
    const steps = [received("a", "c"), step("restart", "b"), received("a", "b")];
    const shown = trace(["a", "b", "c", "d", "e"], steps, { down: ["b", "d"] });
    const lines = swimlane(shown, describeAction, 100);
    expect(pictures(lines, 14)).toEqual(["  1  ●◀──────○", "  2  │   ▲   │", "  3  ●◀──○   │"]);
    expect(lines).toContain("  others: e (idle), d (down)");
  });

  it("draws the initial partition above the first step", () => {
    const shown = trace(["a", "b", "c", "d"], [received("a", "b")], { apart: ["c"] });
    const lines = swimlane(shown, describeAction, 100);
    expect(lines[1]).toBe("     ░╌╌╌░╌╌╌█");
    expect(pictures(lines, 14)).toEqual(["  1  ●◀──○   │"]);
    expect(lines).toContain("  others: d (idle)");
  });

  it("continues the lanes beside a wrapped sentence", () => {
    const sends = many(5).map((to) => ({ ...word(), to }));
    const steps = [step("request", "a", { message: word(), sends }), received("b", "a")];
    expect(drawn(["a", "b"], steps, 80)).toEqual([
      "     a   b",
      "  1  ●   │    a on request Word, sends Word to lieutenant1, lieutenant2,",
      "     │   │      lieutenant3, lieutenant4, lieutenant5",
      "  2  ○──▶●    b receives Word from a, changes nothing",
    ]);
  });

  it("abbreviates the receivers of a large broadcast", () => {
    const sends = many(12, "node").map((to) => ({ ...word(), to }));
    expect(drawn(["a"], [step("request", "a", { message: word(), sends })], 80)[1]).toContain(
      "sends Word to node1 ... node12",
    );
  });

  it("marks the traitors among many nodes", () => {
    const nodes = many(8, "node");
    expect(
      headingOf({ nodes, gap: 2, start: 0, textWidth: 60, isBelow: false }, ["node2"], 80).at(-1),
    ).toBe(" │ T │ │ │ │ │ │  T marks a traitor");
  });

  it("has no lanes for idle nodes", () => {
    const lines = drawn(many(20), [received("lieutenant3", "lieutenant1")]);
    expect(lines).toEqual([
      "     lieutenant1",
      "     │   lieutenant3",
      "  1  ○──▶●    lieutenant3 receives Word from lieutenant1, changes nothing",
      "  others: lieutenant2, lieutenant4 ... lieutenant20 (idle)",
    ]);
  });

  it("gives twenty nodes narrow lanes, with vertical numbers above", () => {
    const nodes = many(20, "n");
    const lines = drawn(
      nodes,
      nodes.map((node, at) => received(node, nodes[(at + 7) % 20]!)),
    );
    expect(lines.slice(0, 4)).toEqual([
      "      n",
      "                        1 1 1 1 1 1 1 1 1 1 2",
      "      1 2 3 4 5 6 7 8 9 0 1 2 3 4 5 6 7 8 9 0",
      "   1  ●◀┼─┼─┼─┼─┼─┼─○ │ │ │ │ │ │ │ │ │ │ │ │  n1 receives Word from n8, changes nothing",
    ]);
    expect(widest(lines)).toBeLessThanOrEqual(100);
  });

  it("puts sentences below wide lanes, and omits the lanes if they do not fit at all", () => {
    const nodes = many(20);
    const lines = drawn(
      nodes,
      nodes.map((node) => received(node, "lieutenant1")),
      60,
    );
    expect(lines.slice(3, 5)).toEqual([
      "   1 ▶● │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │ │",
      "      lieutenant1 receives Word from lieutenant1, changes",
    ]);
    expect(widest(lines)).toBeLessThanOrEqual(60);
    const crowd = many(60);
    const bare = drawn(
      crowd,
      crowd.map((node) => received(node, "lieutenant1")),
    );
    expect(bare[0]).toBe("   1 lieutenant1 receives Word from lieutenant1, changes nothing");
    expect(widest(bare)).toBeLessThanOrEqual(100);
    const joint = crowd.map((node) => step("joint", node, { message: word() }));
    expect(drawn(crowd, joint)[0]).toMatch(/^ {3}1 lieutenant1 takes step Word alone/);
  });

  it("breaks words that are wider than the column of the sentence", () => {
    const message = { tag: "Word", payload: { note: "z".repeat(150) } };
    const lines = drawn(
      many(9),
      many(9).map((node) => received(node, "lieutenant1", { message })),
      60,
    );
    expect(lines.join("").match(/z/g)).toHaveLength(9 * 150);
    expect(widest(lines)).toBeLessThanOrEqual(60);
  });

  it("marks the steps outside the causal past of the outcome, and explains the mark", () => {
    const steps = [step("timer", "a", { message: word() }), step("crash", "b")];
    const marked = swimlane(
      trace(["a", "b"], steps, { why: why({ past: [2] }) }),
      describeAction,
      100,
    );
    expect(marked).toEqual([
      "     a   b",
      " ~1  ●   │    a on expiry of Word, changes nothing",
      "  2  │   ✗    b crashes",
      "  ~ marks a step on which the outcome does not causally depend.",
    ]);
  });

  it("never exceeds the line width, nor does the summary below it", async () => {
    const nodes = fc
      .integer({ min: 1, max: 30 })
      .chain((count) =>
        fc
          .constantFrom("n", "node", "a-node-with-a-name-of-some-length")
          .map((stem) => many(count, stem)),
      );
    const cases = fc.record({
      nodes,
      width: fc.integer({ min: 60, max: 100 }),
      picks: fc.array(PICK),
    });
    await fc.assert(
      fc.property(cases, ({ nodes, width, picks }) => {
        const steps = picks.map(({ action, at, from, note }) =>
          step(action, nodes[at % nodes.length]!, {
            from: nodes[from % nodes.length]!,
            message: { tag: "Word", payload: { note } },
            state: { note: note.slice(1) },
            sends: nodes.map((to) => ({ to, tag: "Word", payload: { note } })),
            side: action === "partition" ? nodes.slice(at % nodes.length) : [],
          }),
        );
        const shown = trace(nodes, steps);
        const lines = [
          ...swimlane(shown, describeAction, width),
          ...endText(shown, "violates safe", false, width),
        ];
        expect(widest(lines)).toBeLessThanOrEqual(width);
      }),
    );
  });

  it("is empty without steps", () => {
    expect(drawn(["a"], [])).toEqual([]);
  });
});

describe("a swimlane diagram of synchronous rounds", () => {
  const silence = { lie: true, message: null, rule: null, truth: word() };
  const generals = (reads: Step["reads"]): readonly string[] =>
    traceText(
      trace(["a", "b", "c"], [turn(0, "a", { state: {} }), turn(1, "b", { state: {}, reads })], {
        traitors: ["c"],
      }),
      { title: "counterexample", end: "violates agreement" },
      true,
      { verbose: true, width: 100 },
    );

  it("draws an arrow from each sender that a node reads, and marks liars", () => {
    const lines = generals([readFrom("a", {}), readFrom("c", {}, silence), readFrom("c", {})]);
    expect(lines.slice(2, 6)).toEqual([
      "     a",
      "     │   b",
      "     │   │   c (traitor)",
      "     │   │   │    round 1",
    ]);
    expect(pictures(lines, 18)).toEqual(["  2  ○──▶●◀──!"]);
    expect(lines).toContain("  Turns in which nothing happens are left out.");
    expect(lines.slice(-2)).toEqual([
      "lies:",
      "  step 2: c tells b nothing where a loyal node would say Word",
    ]);
  });

  it("draws a hollow arrow if all messages of a sender are ignored", () => {
    const ignored = { rule: null };
    expect(pictures(generals([readFrom("a", {}, ignored)]), 10)).toEqual(["  2  ○──▷●"]);
    const both = [readFrom("a", {}), readFrom("a", {}, ignored)];
    expect(pictures(generals(both), 10)).toEqual(["  2  ○──▶●"]);
  });
});
