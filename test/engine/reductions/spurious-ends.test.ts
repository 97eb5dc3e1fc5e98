/** A message that is wrongly inferred to be dead must not make a state count as the end of a run. */
import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { check } from "../../../checks/index.ts";
import {
  always,
  atQuiescence,
  become,
  int,
  Schema as S,
  vocabulary,
} from "../../../models/language/protocol.ts";

const [STARTED, WAITING, READY, DONE, DETOUR, LAST] = [0, 1, 2, 3, 4, 12];

const { model, observe, to } = vocabulary({
  parameters: S.Struct({}),
  roles: {
    node: {
      state: S.Struct({ phase: int(0, LAST) }),
      receives: { Finish: {}, Ignored: {} },
      timers: { Prepare: {}, Wander: {} },
    },
  },
});
const phases = observe({ node: ({ phase }) => phase });

/** `Finish` looks dead until the search has seen `READY`. The detour keeps the search going. */
const lateReceiver = model({
  name: "late-receiver",
  source: "a test",
  population: () => ({ node: 1 }),
  initial: { node: () => [become({ phase: STARTED })] },
  rules: {
    node: {
      Prepare: ({ phase }, _, { self }) => {
        if (phase === STARTED) return become({ phase: WAITING }, to(self, "Finish"));
        return phase === WAITING ? become({ phase: READY }) : null;
      },
      Finish: ({ phase }) => (phase === READY ? become({ phase: DONE }) : null),
      Wander: ({ phase }, _, { self }) =>
        phase === STARTED || (phase >= DETOUR && phase < LAST)
          ? become({ phase: Math.max(phase + 1, DETOUR) }, to(self, "Ignored"))
          : null,
      Ignored: (node) => become(node),
    },
  },
  properties: {
    ends: atQuiescence(phases, ({ node }) => node[0] !== READY),
    bounded: always(phases, ({ node }) => node[0]! <= LAST),
  },
  scenarios: { only: { parameters: {}, reduce: true } },
  bugs: {
    harmless: {
      in: "only",
      breaks: "bounded",
      rules: { node: { Ignored: (node) => become({ ...node }) } },
    },
  },
});

it.for([
  ["decides the verdict", { goOn: true }],
  ["is not the target of the bug", { bug: "harmless" }],
] as const)(
  "a stopped search finds no spurious violation of a property that %s",
  async ([, options]) => {
    for (const limit of range(LAST)) {
      const { properties, reduced } = await check(lateReceiver, {
        ...options,
        maxStates: limit + 1,
      });
      expect(reduced).toContain("deadMessages");
      expect(properties).toMatchObject([{ name: "ends", status: "unknown" }, {}]);
    }
  },
);

it("a predicate that throws at a spurious end does not make the model invalid", async () => {
  const ends = atQuiescence(phases, ({ node }) => {
    if (node[0] === READY) throw new Error("no run ends here");
    return true;
  });
  const { verdict } = await check({ ...lateReceiver, properties: { ends }, bugs: {} });
  expect(verdict).toBe("holds-within-bounds");
});

it("a predicate that throws at a spuriously empty inbox does not make the model invalid", async () => {
  const starves = observe({ node: ({ phase }, { inboxEmpty }) => phase === READY && inboxEmpty });
  const fed = always(starves, ({ node }) => {
    if (node[0]) throw new Error("Finish is still in flight");
    return true;
  });
  const { verdict } = await check({ ...lateReceiver, properties: { fed }, bugs: {} });
  expect(verdict).toBe("holds-within-bounds");
});
