/** Traces as Mermaid sequence diagrams, in which all names are escaped. */
import { describe, expect, it } from "vitest";
import { check, type Counterexample, type Step } from "../../checks/index.ts";
import { mermaidText } from "../../checks/reports/trace/mermaid.ts";
import { ACTION_KINDS } from "../../checks/results/constants.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { blankStep } from "../support/blank-step.ts";

/** Returns the Mermaid lines after the participant declarations, without indentation. */
const drawn = (trace: Counterexample): readonly string[] =>
  mermaidText(trace, "t", "violates p")
    .split("\n")
    .map((line) => line.trim())
    .filter((line) => line !== "" && !/^(?:sequenceDiagram|title|participant)\b/.test(line));

const step = (over: Partial<Step>): Step => ({
  ...blankStep,
  action: "deliver",
  node: "b",
  from: "a",
  message: { tag: "Ask", payload: { n: 1 } },
  state: { x: 0 },
  ...over,
});

const trace = (steps: readonly Step[], over: Partial<Counterexample> = {}): Counterexample => ({
  length: steps.length,
  lies: 0,
  faults: 0,
  traitors: [],
  minimal: true,
  initial: { a: { x: 0 }, b: { x: 0 }, c: { x: 0 } },
  sent: [],
  steps,
  pending: [],
  path: null,
  why: null,
  ...over,
});

describe("a sequence diagram", () => {
  it("of actions draws messages where they arrive, and notes for all other actions", async () => {
    const { counterexample } = await check(twoPhaseCommit, { scenario: "coordinator-crashes" });
    expect(mermaidText(counterexample!, "two phases", "violates nobody-blocked")).toBe(
      [
        "sequenceDiagram",
        "  title two phases",
        "  participant p0 as coordinator",
        "  participant p1 as participant1",
        "  participant p2 as participant2",
        "  Note over p0: 1. on request Begin<br/>phase: idle -#62; collecting",
        "  Note over p0: 2. crashes",
        "  p0->>p1: 3. Prepare",
        "  Note over p1: phase: working -#62; asked",
        "  Note over p1: 4. on request VoteYes<br/>" +
          "phase: asked -#62; prepared#59; vote: none -#62; yes",
        "  Note over p2: 5. on expiry of CoordinatorTimeout<br/>phase: working -#62; aborted",
        "  Note over p0,p2: violates nobody-blocked",
        "",
      ].join("\n"),
    );
  });

  it("of synchronous rounds has a box for each non-empty round, and marks lies", async () => {
    const { counterexample } = await check(oralMessages);
    const lines = drawn(counterexample!);
    const frame = "rect rgba(127, 127, 127, 0.12)";
    expect(lines.filter((line) => line === frame)).toHaveLength(2);
    expect(lines.slice(0, 6)).toEqual([
      "Note over p0,p2: commander starts with {order: attack}",
      frame,
      "Note over p0,p2: round 1",
      "p0->>p1: Report {path: [], order: attack}",
      "Note over p1: heard: #43; {path: [], order: attack}",
      "end",
    ]);
    expect(lines[8]).toBe(
      "p2->>p1: Report {path: [lieutenant2], order: retreat} " +
        "(LIE: a loyal node would say Report {path: [lieutenant2], order: attack})",
    );
    expect(mermaidText(counterexample!, "t", "e")).toContain("p2 as lieutenant2 (traitor)\n");
  });

  it("of one node has notes over that node only", () => {
    const alone = trace([], { initial: { a: { x: 0 } } });
    expect(drawn(alone)).toEqual(["Note over p0: violates p"]);
  });

  it("keeps within Mermaid's limit by leaving out steps in the middle", () => {
    const steps = Array.from({ length: 2_000 }, () => step({}));
    const text = mermaidText(trace(steps), "t", "the end");
    expect(text.length).toBeLessThanOrEqual(50_000);
    expect(text.length).toBeGreaterThan(49_900);
    const lines = text.trimEnd().split("\n");
    const numbers = lines.flatMap((line) => /: (\d+)\. Ask {n: 1}$/.exec(line)?.[1] ?? []);
    const left = 2_000 - numbers.length;
    const half = Math.floor(numbers.length / 2);
    expect(numbers).toEqual(
      steps.flatMap((_, at) => (at < half || at >= half + left ? [String(at + 1)] : [])),
    );
    expect(text).toContain(
      `Note over p0,p2: ${left.toLocaleString("en")} steps left out here: Mermaid draws 50,000 ` +
        "characters at most. All are in trace.html and trace.json\n",
    );
    expect(lines.at(-1)).toBe("  Note over p0,p2: the end");
  });

  it("shows the messages in flight at the start", () => {
    const sent = [{ from: "a", to: "b", tag: "Ask", payload: {} }];
    expect(drawn(trace([], { sent }))[0]).toBe(
      "Note over p0,p2: initially in flight to b: Ask from a",
    );
  });
});

it("a sequence diagram names the nodes that are initially down", () => {
  expect(drawn(trace([], { down: ["b"] }))[0]).toBe("Note over p1: initially down");
});

it("a sequence diagram names the nodes that are initially partitioned", () => {
  expect(drawn(trace([], { apart: ["b", "c"] }))[0]).toBe(
    "Note over p0,p2: b, c initially partitioned from all others",
  );
});

describe("an action in a sequence diagram", () => {
  const shown: Readonly<Record<Step["action"], readonly string[]>> = {
    deliver: ["p0->>p1: 1. Ask {n: 1}"],
    discard: ["p0-xp1: 1. Ask {n: 1} (discarded)"],
    drop: ["p0-xp1: 1. Ask {n: 1} (dropped)"],
    duplicate: ["Note over p1: 1. a duplicate of Ask {n: 1} from a is in flight"],
    timer: ["Note over p1: 1. on expiry of Ask {n: 1}"],
    suspect: ["Note over p1: 1. on expiry of Ask {n: 1} (a false suspicion)"],
    request: ["Note over p1: 1. on request Ask {n: 1}"],
    crash: ["Note over p1: 1. crashes"],
    "power-loss": ["Note over p1: 1. loses power and its unsynced state"],
    restart: ["Note over p1: 1. restarts"],
    joint: ["Note over p1: 1. takes step Ask {n: 1} with c<br/>c: x: 0 -#62; 7"],
    partition: ["Note over p0,p2: 1. b, c partitioned from all others"],
    "one-way": ["Note over p0,p2: 1. messages are blocked from b, c to the others"],
    heal: ["Note over p0,p2: 1. all links are restored"],
    disconnect: ["Note over p1,p2: 1. b and c lose their connection"],
    elapse: ["Note over p0,p2: 1. t=2: 2 units of time pass"],
    stabilise: [
      "Note over p0,p2: 1. the network stabilises: from now on, messages arrive within the delay",
    ],
    drift: ["Note over p1: 1. has a fast clock, which gains 1 unit of time"],
    pause: ["Note over p1: 1. pauses"],
    resume: ["Note over p1: 1. resumes"],
    turn: ["p0-xp1: nothing (LIE: a loyal node would say Ask)"],
  };

  it.each(ACTION_KINDS)("is drawn if its kind is %s", (action) => {
    const truth = { tag: "Ask", payload: {} };
    const silence = { from: "a", message: null, rule: null, section: null, source: null };
    const one = step({
      action,
      ...(action === "joint" && { partners: [{ node: "c", state: { x: 7 } }] }),
      ...(action === "disconnect" && { partners: [{ node: "c", state: { x: 0 } }] }),
      ...(action === "elapse" && { node: null, duration: 2 }),
      ...(action === "drift" && { drift: 1 }),
      ...(/^(?:partition|one-way|heal|stabilise)$/.test(action) && {
        node: null,
        side: ["b", "c"],
      }),
      ...(action === "turn" && { reads: [{ ...silence, lie: true, truth }] }),
    });
    expect(drawn(trace([one])).slice(0, -1)).toEqual(shown[action]);
  });

  it("lists the messages that a crash in the middle of it left unsent", () => {
    const unsent = [{ to: "c", tag: "Tell", payload: { n: 2 } }];
    expect(drawn(trace([step({ state: { x: 1 }, unsent })]))).toEqual([
      "p0->>p1: 1. Ask {n: 1}",
      "Note over p1: x: 0 -#62; 1<br/>crashes before it sends Tell {n: 2} to c",
      "Note over p0,p2: violates p",
    ]);
  });

  it("abbreviates a long message", () => {
    const payload = { all: Array.from({ length: 99 }, (_, at) => at) };
    const [line = ""] = drawn(trace([step({ message: { tag: "Ask", payload } })]));
    expect(line).toMatch(/^p0->>p1: 1\. Ask \{all: \[0, 1, [^\]]*… \d+ more\]\}$/);
    expect(line.length).toBeLessThan(290);
  });
});

describe("a name with markup", () => {
  it.each([
    ["a;b", "a#59;b"],
    ["#quot;", "#35;quot#59;"],
    ["<script>", "#60;script#62;"],
    ["%%{init: {}}%%", "#37;#37;{init: {}}#37;#37;"],
    ["a->>b: c", "a-#62;#62;b: c"],
    ['"q"', "#34;q#34;"],
    ["x\nend", "x#92;u{a}end"],
    ["x\u2028\u202ey", "x#92;u{2028}#92;u{202e}y"],
    ["p0@{ a: 1 }", "p0#64;{ a: 1 }"],
    ["wrap: x", "wrap#58; x"],
    ["Größe … 大", "Größe … 大"],
  ])("is escaped: %j", (name, text) => {
    const message = { tag: name, payload: {} };
    const shown = mermaidText(
      trace([step({ node: name, message, state: 0 })], { initial: { a: 0, [name]: 0 } }),
      name,
      name,
    );
    expect(shown.split("\n")).toEqual([
      "sequenceDiagram",
      `  title ${text}`,
      "  participant p0 as a",
      `  participant p1 as ${text}`,
      expect.stringMatching(/^ {2}p0->>p1: 1\. /),
      `  Note over p0,p1: ${text}`,
      "",
    ]);
    expect(shown).not.toMatch(/(?<!#\d+);|#(?!\d+;)|%|<|>(?!>|p)/);
  });
});
