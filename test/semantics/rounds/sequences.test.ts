/** A run in which a traitor repeats or reorders its messages works wherever runs are used. */
import { describe, expect, it } from "vitest";
import { Game } from "../../../checks/analyses/play/game.ts";
import { whyOutdated } from "../../../checks/engine/checkpoint/format-changes.ts";
import { check, checkAll, follow, replay } from "../../../checks/index.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import type { CheckpointLog } from "../../../checks/results/checkpoints.ts";
import { always, type Model, type Scenario } from "../../../models/language/protocol.ts";
import { calls, heard } from "../round-toys.ts";

const never = (...log: readonly string[]) => ({
  never: always(heard, ({ listener }) => listener.every((other) => other.join() !== log.join())),
});
const TWICE = { notes: [[1]], listeners: 2, traitors: 1, copies: 2 };
/** Listeners accept only one note, so repetition matters here although order does not. */
const REPEATED = calls({
  ...TWICE,
  takes: (_, note, round) => note === 1 && round === 1,
  properties: never("speaker:1", "speaker:1"),
});
const REORDERED = calls({
  notes: [[0, 1]],
  listeners: 2,
  traitors: 1,
  isMarked: true,
  properties: never("speaker:1", "speaker:0"),
});
const OVERTAKEN = { notes: [[0], [1]], properties: never("speaker2:1", "speaker1:0") };

describe.each([
  ["a repeated message", REPEATED, 1],
  ["two true messages in the wrong order", REORDERED, 1],
  ["loyal messages in any order", calls({ ...OVERTAKEN, inboxOrder: "any" }), 0],
])("a counterexample with %s", (_, model, lies) => {
  it("has the fewest lies, and marks them", async () => {
    const { counterexample } = await check(model);
    expect(counterexample).toMatchObject({ lies, length: 2, minimal: true });
    // The first search must find it, and not a later one that verifies the order of inboxes.
    expect(counterexample!.relaxed).toBeUndefined();
    expect(
      counterexample!.steps.flatMap(({ reads }) => reads).filter(({ lie }) => lie),
    ).toHaveLength(lies);
  });

  it("replays from its document, from its path, and in the playground", async () => {
    const report = await check(model);
    const trace = report.counterexample!;
    expect(replay(model, JSON.parse(JSON.stringify(report))).outcome).toBe("violates");
    expect(follow(model, trace.path!)).toMatchObject({ outcome: "violates", trace: { lies } });

    const game = new Game(model, {});
    let position = game.play([]);
    for (let left = trace.steps.length + 1; left > 0 && position.end === null; left--)
      position = game.play([...position.moves, position.run.nextMoveIn(trace)!]);
    expect(position.end?.trace.lies).toBe(lies);
  });
});

it("a state that only repetition takes outside its schema is reported with its run", async () => {
  const { verdict, problem } = await check(calls({ ...TWICE, copies: 7 }));
  expect(verdict).toBe("invalid-model");
  expect(problem!.trace!.steps.at(-1)!.reads).toHaveLength(7);
});

describe("a pass that needs the fixed order of an inbox", () => {
  it.each(["search", "abstraction"] as const)(
    "says so after the method %s, if the scenario accepts it",
    async (method) => {
      expect(
        await check(calls({ ...OVERTAKEN, accepts: ["inbox-order"] }), { method }),
      ).toMatchObject({
        verdict: "holds-within-bounds",
        assumed: [{ kind: "inbox-order", verification: { kind: "other-inbox-order" } }],
      });
    },
  );

  it("fails if the states of a node are few enough to test whether its messages commute", async () => {
    const model = calls({ ...OVERTAKEN, takes: (before) => before.length < 2 });
    expect(await check(model, { method: "search" })).toMatchObject({
      verdict: "violated",
      counterexample: { relaxed: [{ kind: "inbox-order" }] },
    });
  });

  it("has no assumption if the scenario states that order", async () => {
    const { verdict, assumed } = await check(calls({ ...OVERTAKEN, inboxOrder: "fixed" }));
    expect([verdict, assumed]).toEqual(["holds-within-bounds", undefined]);
  });
});

it.each([{}, { roundsVersion: 1 }, { roundsVersion: 2 }])(
  "a pinned count that depends on repetition is enforced, with %o",
  async (version) => {
    const pinned = async (states: number) => {
      const expect: Scenario["expect"] = { verdict: "holds-within-bounds", states, ...version };
      const model: Model = calls({
        ...TWICE,
        copies: 2,
        takes: (_, note, round) => note === 1 && round === 1,
        expect,
      });
      return (await checkAll(model)).results[0]!;
    };

    const { ok, differences, states } = await pinned(1);
    expect([ok, differences]).toEqual([false, [`states: expected 1, actual ${states}`]]);
    expect((await pinned(states)).differences).toEqual([]);
  },
);

describe("what was stored before traitors could repeat themselves", () => {
  it("replaces a checkpoint of format 4, whose states may lack successors", () => {
    const outdated = (format: number, model: Model) =>
      whyOutdated({ format } as CheckpointLog, instanceOf(model, {})) !== null;
    expect([outdated(4, REPEATED), outdated(6, REPEATED)]).toEqual([true, false]);
  });

  it("replaces a checkpoint of format 5 too, whose runs end at their first quiet round", () => {
    const log = { format: 5 } as CheckpointLog;
    expect(whyOutdated(log, instanceOf(calls(OVERTAKEN), {}))).toMatch(/no rule fires/);
  });
});
