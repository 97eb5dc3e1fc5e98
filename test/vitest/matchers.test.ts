import { describe, expect, it } from "vitest";
import { check } from "../../checks/index.ts";
import "../../checks/vitest.ts";
import changRoberts from "../../models/elections/chang-roberts.ts";
import oralMessages from "../../models/traitors/oral-messages.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import twoPhase from "../reference/two-phase.ts";

const hasty = { bug: "decides-on-first-vote" };
const { rules } = twoPhaseCommit;
const broken = {
  ...twoPhaseCommit,
  rules: { ...rules, coordinator: { ...rules["coordinator"], Begin: () => Object(null).x.y } },
};

/** The failure message of an expectation; null if it passes. */
const failureOf = async (expectation: Promise<void>): Promise<string | null> => {
  try {
    await expectation;
    return null;
  } catch (error) {
    return error instanceof Error ? error.message : "no error";
  }
};

const headlineOf = async (expectation: Promise<void>): Promise<string | undefined> =>
  (await failureOf(expectation))?.split("\n")[0];

describe("toHold", () => {
  it("passes if every property holds within the bounds, and then fails when negated", async () => {
    await expect(twoPhaseCommit).toHold();
    await expect(twoPhaseCommit).toHold({ scenario: "messages-repeat" });
    expect(await headlineOf(expect(twoPhaseCommit).not.toHold())).toBe(
      "expected two-phase-commit not to hold: it holds within these bounds",
    );
  });

  it("fails if a property is violated, and then passes when negated", async () => {
    await expect(twoPhaseCommit).not.toHold(hasty);
    expect(await headlineOf(expect(twoPhaseCommit).toHold(hasty))).toBe(
      "expected two-phase-commit to hold: it violates atomicity after 5 steps",
    );
  });

  it("prints the result, the counterexample, and the command that replays it", async () => {
    const text = await failureOf(expect(twoPhaseCommit).toHold({ ...hasty, verbose: true }));
    expect(text?.split("\n\n")).toEqual([
      "expected two-phase-commit to hold: it violates atomicity after 5 steps",
      [
        "verdict   violated",
        "scenario  nobody-crashes, with the bug decides-on-first-vote",
        "bounds    participants = 3; messages in any order; no faults",
        "explored  300 states, 678 generated, depth 6",
      ].join("\n"),
      expect.stringMatching(/^counterexample: 5 steps\n[^]* on request Begin/),
      expect.stringMatching(/^violates atomicity .* involving coordinator and participant2:\n/),
      expect.stringMatching(/^properties, step by step:\n {2}atomicity +holds until step 4, /),
      expect.stringMatching(/^final states of the nodes:\n/),
      [
        "FAIL  two-phase-commit > nobody-crashes, with the bug decides-on-first-vote: it violates atomicity",
        "    after 5 steps",
        "  The test expects it to hold.",
        "  next  correct the model or the test; to see this result again:",
        `        ${await again(hasty, "two-phase-commit --bug decides-on-first-vote")}`,
      ].join("\n"),
    ]);
  });

  it("leaves out counts, timelines and causal pasts unless it is verbose", async () => {
    const text = await failureOf(expect(twoPhaseCommit).toHold(hasty));
    expect(text).toMatch(/^bounds [^]*^counterexample: [^]*^final states [^]*strategos replay /m);
    expect(text).not.toMatch(/explored|step by step|causal past/);
  });

  it("names the file of a model that is not in the catalogue, and the parameters", async () => {
    const options = { bug: "commits-when-one-is-prepared", parameters: { rms: 2 } };
    const text = await failureOf(expect(twoPhase).toHold(options));
    expect(text).toContain("test/reference/two-phase.ts ");
    expect(text).toMatch(/ --bug commits-when-one-is-prepared .*--param rms=2$/);
  });
});

/** The command that a failure should print: `replay` if the trace has a path, otherwise `check`. */
const again = async (options: { readonly bug: string }, words: string): Promise<string> => {
  const [model = "", ...choices] = words.split(" ");
  const path = (await check(twoPhaseCommit, options)).counterexample?.path ?? null;
  const command = path === null ? ["check", model] : ["replay", model, "--path", path];
  return ["npx strategos", ...command, ...choices].join(" ");
};

describe("toViolate", () => {
  it("passes if the given property is violated, or any if none is given", async () => {
    await expect(twoPhaseCommit).toViolate("atomicity", hasty);
    await expect(twoPhaseCommit).toViolate("atomicity", { ...hasty, within: 5 });
    await expect(twoPhaseCommit).toViolate(hasty);
    await expect(twoPhaseCommit).toViolate(undefined, { ...hasty, within: 5 });
    await expect(twoPhaseCommit).not.toViolate("nobody-blocked", hasty);
  });

  it("measures length in actions or, for synchronous models, in messages read", async () => {
    const tooLong = expect(twoPhaseCommit).toViolate("atomicity", { ...hasty, within: 4 });
    expect(await headlineOf(tooLong)).toBe(
      "expected two-phase-commit to violate atomicity within 4 steps: " +
        "it violates atomicity after 5 steps",
    );
    await expect(twoPhaseCommit).not.toViolate("atomicity", { ...hasty, within: 4 });
    await expect(oralMessages).toViolate("ic2", { within: 2 });
    expect(await headlineOf(expect(oralMessages).toViolate("ic2", { within: 1 }))).toBe(
      "expected oral-messages to violate ic2 within 1 message: it violates ic2 after 2 messages",
    );
  });

  it("names the property in the command that replays it", async () => {
    const text = await failureOf(expect(twoPhaseCommit).not.toViolate("atomicity", hasty));
    const last = text?.split("\n").at(-1);
    expect(last).toMatch(
      /^ {8}npx strategos replay .* --bug decides-on-first-vote --property atomicity$/,
    );
  });

  it("fails if the property holds, and passes when negated only in that case", async () => {
    await expect(changRoberts).not.toViolate();
    expect(await headlineOf(expect(twoPhaseCommit).toViolate("atomicity"))).toBe(
      "expected two-phase-commit to violate atomicity: it holds within these bounds",
    );
    expect(await headlineOf(expect(twoPhaseCommit).not.toViolate("atomicity", hasty))).toBe(
      "expected two-phase-commit not to violate atomicity: it violates atomicity after 5 steps",
    );
  });
});

describe("toReach", () => {
  it("passes if the witness is met within the given length", async () => {
    await expect(twoPhaseCommit).toReach("commits");
    await expect(twoPhaseCommit).toReach("commits", { within: 13 });
    await expect(twoPhaseCommit).not.toReach("commits", { scenario: "nobody-crashes", within: 12 });
  });

  it("prints the trace to a witness that must not be met", async () => {
    const text = await failureOf(expect(twoPhaseCommit).not.toReach("commits", { within: 13 }));
    const parts = text?.split("\n\n") ?? [];
    expect(parts[0]).toBe(
      "expected two-phase-commit not to reach commits within 13 steps: " +
        "it is reached after 13 steps",
    );
    expect(parts[1]).toMatch(/^scenario {2}nobody-crashes\n/);
    expect(parts[2]).toMatch(/^witness: 13 steps\n/);
    expect(text).not.toContain("violate");
  });

  it("fails if the witness is unreachable", async () => {
    const stuck = { ...twoPhaseCommit.scenarios["nobody-crashes"]!, limits: { Begin: 0 } };
    const idle = { ...twoPhaseCommit, scenarios: { stuck } };
    await expect(idle).not.toReach("commits");
    expect(await headlineOf(expect(idle).toReach("commits"))).toBe(
      "expected two-phase-commit to reach commits: it is unreachable within these bounds",
    );
  });

  it("accepts only sometimes properties of the model", async () => {
    await expect(expect(twoPhaseCommit).not.toReach("atomicity")).rejects.toThrow(
      "atomicity of two-phase-commit is always, not a witness (known: commits, ",
    );
  });
});

describe("an inconclusive check fails", () => {
  const limited = { maxStates: 5 };
  const deserted = { parameters: { nodes: 3, traitors: 2 } };
  const cases = [
    {
      name: "if a limit stops the search",
      run: (not: boolean) => {
        const subject = expect(twoPhaseCommit);
        return [
          (not ? subject.not : subject).toHold(limited),
          (not ? subject.not : subject).toViolate("atomicity", limited),
          (not ? subject.not : subject).toViolate({ ...limited, within: 99 }),
          (not ? subject.not : subject).toReach("commits", limited),
        ];
      },
      message: /: unknown, since maxStates \(5\) ended the search \(\d+ states, \d+ levels\)\n/,
    },
    {
      name: "if it is vacuous",
      run: (not: boolean) => {
        const subject = expect(oralMessages);
        return [
          (not ? subject.not : subject).toHold(deserted),
          (not ? subject.not : subject).toViolate("ic1", deserted),
        ];
      },
      message: /: the check is vacuous: fewer than two nodes are loyal\n/,
    },
    {
      name: "if the model is invalid",
      run: (not: boolean) => {
        const subject = expect(broken);
        return [
          (not ? subject.not : subject).toHold(),
          (not ? subject.not : subject).toViolate(),
          (not ? subject.not : subject).toReach("commits"),
        ];
      },
      message: /: the model is invalid: .*coordinator\.Begin: .*\n/,
    },
  ];

  it.each(cases)("$name, whether negated or not", async ({ run, message }) => {
    const texts = await Promise.all([...run(false), ...run(true)].map(failureOf));
    expect(texts).toEqual(texts.map(() => expect.stringMatching(message)));
  });

  it("and names the limit in the command that reproduces it", async () => {
    const text = await failureOf(expect(twoPhaseCommit).toHold(limited));
    expect(text).toMatch(
      /\nINCOMPLETE [^]*\n +npx strategos check two-phase-commit --max-states 5$/,
    );
  });
});

describe("misuse fails, whether negated or not", () => {
  const subject = expect(twoPhaseCommit);
  // JavaScript users can write calls that the TypeScript compiler would reject.
  const ofThree = expect(3) as unknown as { readonly toHold: () => Promise<void> };

  it.each([
    ["toHold", () => subject.toHold({ scenario: "x" }), 'unknown scenario "x"'],
    ["not.toHold", () => expect(twoPhaseCommit).not.toHold({ bug: "x" }), 'unknown bug "x"'],
    ["toViolate", () => subject.toViolate("x"), 'unknown property "x" of two-phase-commit'],
    ["not.toViolate", () => expect(twoPhaseCommit).not.toViolate("x"), 'unknown property "x"'],
    ["not.toReach", () => expect(twoPhaseCommit).not.toReach("x"), 'unknown property "x"'],
    ["within", () => subject.toViolate({ within: -1 }), "within: expected a whole number of at le"],
    ["a number", () => ofThree.toHold(), "toHold expects a model, as returned by model({ ... })"],
  ])("%s", async (_, run, message) => {
    await expect(run()).rejects.toThrow(message);
  });
});
