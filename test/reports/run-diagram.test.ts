import { describe, expect, it } from "vitest";
import { plainTraceText } from "../../checks/reports/trace/counterexample-text.ts";
import type { Counterexample, Step } from "../../checks/results/report.ts";
import { received, step, trace, why, word } from "./steps.ts";

const textOf = (steps: readonly Step[], part: Partial<Counterexample> = {}, verbose = false) =>
  plainTraceText(trace(["a", "b", "c"], steps, part), { title: "run", end: "ends" }, false, {
    verbose,
  }).replaceAll(/[\s│·]+/g, " ");

const append = (index: number) => ({ tag: "Append", payload: { term: 1, commit: 0, index } });
const FIRST = "Append {term: 1, commit: 0, index: 1}";
const sending = (...sends: Step["sends"]) => step("timer", "a", { message: word(), sends });

describe("the fields of a long message", () => {
  it("are printed once, though it is duplicated, received and still in flight", () => {
    const message = append(1);
    const steps = [
      sending({ ...message, to: "b" }),
      step("duplicate", "b", { from: "a", message }),
      received("b", "a", { message }),
    ];
    const text = textOf(steps, { pending: [{ ...message, from: "a", to: "b" }] });
    expect(text.match(/Append \{.*?\}/g)).toEqual([FIRST, ...Array(3).fill("Append {see step 1}")]);
  });

  it("are repeated if a reference could mean another message", () => {
    const both = sending({ ...append(1), to: "b" }, { ...append(2), to: "c" });
    expect(textOf([both, received("b", "a", { message: append(1) })])).toContain(
      `b receives ${FIRST} from a`,
    );
  });

  it("are not referred to in a list that was cut short before them", () => {
    const afterOthers = (tags: readonly string[]) => {
      const messages = [...tags.map(word), append(1)];
      const sent = messages.map((message) => ({ ...message, from: "a", to: "b" }));
      return textOf([received("b", "a", { message: append(1) })], { sent });
    };
    expect(afterOthers(["A"])).toContain("b receives Append {see the start}");
    expect(afterOthers(["A", "B", "C", "D", "E", "F"])).toContain(`b receives ${FIRST}`);
  });
});

it("a trace names its main file and each reference once, and other files in full", () => {
  const sources = ["shared.ts:3", "lock.ts:7", "lock.ts:9", "lock.ts:7"];
  const text = textOf(sources.map((source) => received("b", "a", { source, section: "5.2" })));
  expect(text.match(/(?:\w+\.ts\S*|line \d+)(?: \(.*?\))?/g)).toEqual([
    "lock.ts",
    "shared.ts:3 (ref. 5.2)",
    "line 7 (ref. 5.2)",
    "line 9 (ref. 5.2)",
    "line 7",
  ]);
});

it("faults and lies are marked without colours, and recoveries are not", () => {
  const text = textOf([
    step("crash", "a"),
    step("restart", "a"),
    received("b", "a", { unsent: [] }),
    received("c", "a", { storeFault: { lostReply: "now" } }),
    received("a", "c", { lie: true }),
    received("a", "c"),
  ]);
  expect(text.match(/[A-Z]+: \w+ \w+/g)).toEqual([
    "FAULT: a crashes",
    "FAULT: b receives",
    "FAULT: c receives",
    "LIE: a receives",
  ]);
});

it.each([
  ["always", false, false],
  ["always", true, true],
  ["atQuiescence", false, true],
])("a trace of %s with verbose = %s shows obsolete messages: %s", (kind, verbose, isShown) => {
  const vanished = [{ ...word(), from: "a", to: "b", reason: "obsolete" as const }];
  const text = textOf([received("b", "a", { vanished })], { why: why({ kind }) }, verbose);
  expect(text.includes("dropped as obsolete")).toBe(isShown);
});
