import { expect, it } from "vitest";
import { AHEAD } from "../../../checks/engine/expand/edge-reader.ts";
import {
  become,
  int,
  Schema as S,
  temporal,
  vocabulary,
} from "../../../models/language/protocol.ts";
import { expectSameOnThreads } from "../../support/threads.ts";

/** Each BFS level spans several blocks of a sweep, which then runs ahead on the last lane. */
const LANES = 2 * AHEAD;
const LENGTH = 4;

const { model, observe } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    runner: {
      state: S.Struct({ lane: int(0, LANES), steps: int(0, LENGTH) }),
      requests: { Start: { lane: int(1, LANES) }, Step: {} },
    },
  },
});
const falls = observe({ runner: ({ lane, steps }) => steps === (lane === 1 ? 2 : LENGTH) });

const lanes = model({
  name: "lanes",
  source: "a test",
  population: () => ({ runner: 1 }),
  initial: { runner: () => [become({ lane: 0, steps: 0 })] },
  rules: {
    runner: {
      Start: ({ steps }, { lane }) => (steps === 0 ? become({ lane, steps: 1 }) : null),
      Step: ({ lane, steps }) =>
        steps > 0 && steps < LENGTH ? become({ lane, steps: steps + 1 }) : null,
    },
  },
  properties: { upright: temporal(falls, "[]!fallen", { fallen: ({ runner }) => runner[0]! }) },
  scenarios: { only: { parameters: {} } },
});

it("a formula's finite counterexample is a shortest one, with and without threads", async () => {
  const { report } = await expectSameOnThreads(lanes, {});
  expect(report.counterexample).toMatchObject({ length: 2, minimal: true });
});
