/** If the state limit is reached while expanding a state, the counts exclude that state. */
import { describe, expect, it } from "vitest";
import { become, int, Schema as S, vocabulary } from "../../../models/language/protocol.ts";
import { check } from "../../../checks/index.ts";
import { binary } from "../../support/toys.ts";

const upTo = (last: number): readonly number[] => Array.from({ length: last }, (_, at) => at + 1);

describe("a state limit that is reached while expanding a state", () => {
  it("discards that state's transition counts, whichever successor hits the limit", async () => {
    const counts = await Promise.all(
      upTo(70).map(async (maxStates) => (await check(binary(), { maxStates })).generated),
    );
    // The state graph is a binary tree: state r has successors 2r + 1 and 2r + 2. The count of
    // generated states includes the initial state.
    expect(counts).toEqual(upTo(70).map((maxStates) => 1 + 2 * Math.floor((maxStates - 1) / 2)));
  });

  it("reports rules as unfired if they fired only in that state or later", async () => {
    const fired = await Promise.all(
      upTo(70).map(async (maxStates) => {
        const { rules } = await check(binary(20), { maxStates });
        return rules.filter((rule) => rule.fired).map(({ rule }) => rule);
      }),
    );
    const climbs = ["climber.Left", "climber.Right"];
    // The rule Ring fires in state 20, whose last successor is state 42.
    const expected = (maxStates: number): readonly string[] =>
      maxStates < 3 ? [] : maxStates < 43 ? climbs : [...climbs, "climber.Ring"];
    expect(fired).toEqual(upTo(70).map(expected));
  });

  it("counts only earlier states' transitions, even if some of its successors were stored", async () => {
    const { model, rules } = vocabulary({
      parameters: S.Struct({}),
      roles: {
        dial: {
          state: S.Struct({ at: int(0, 4_000) }),
          requests: { Turn: { to: int(1, 4_000) } },
        },
      },
    });
    const isOpen = (at: number, to: number): boolean =>
      (at === 0 && to <= 2) || (at === 1 && to >= 3 && to <= 4) || (at === 2 && to >= 5);
    const dial = model({
      name: "dial",
      source: "a safe",
      population: () => ({ dial: 1 }),
      initial: { dial: () => [become({ at: 0 })] },
      rules: {
        dial: rules.dial({
          Turn: ({ at }, { to }) => (isOpen(at, to) ? become({ at: to }) : null),
        }),
      },
      properties: {},
      scenarios: { only: { parameters: {} } },
    });
    for (const maxStates of [6, 1_000, 1_025, 1_026, 1_027, 1_028, 1_029, 1_030, 2_500, 4_000])
      expect(await check(dial, { maxStates })).toMatchObject({
        states: maxStates,
        generated: 1 + 2 + 2,
      });
  });
});
