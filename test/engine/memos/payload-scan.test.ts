/** Tests requests with many payloads, whose rejections get no memo entries. */
import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { check } from "../../../checks/index.ts";
import { always, become, int, Schema as S, vocabulary } from "../../../models/language/protocol.ts";
import { prngOf } from "../../fuzz/prng.ts";
import { expectSameWhenResumed } from "../checkpoint/resumed.ts";

interface Dial {
  readonly a: number;
  readonly b: number;
}
type Accepts = (dial: Dial, key: number, isFirst: boolean) => boolean;

const KEYS = 40;
const turned = ({ a, b }: Dial, key: number): Dial => ({ a: (a + key) % 7, b: (a + b) % 5 });

const { model, observe, rules } = vocabulary({
  parameters: S.Struct({ dials: int(1, 2) }),
  roles: {
    dial: {
      state: S.Struct({ a: int(0, 6), b: int(0, 4) }),
      requests: { Turn: { key: int(0, KEYS - 1) } },
    },
  },
});

const dials = (accepts: Accepts) =>
  model({
    name: "dials",
    population: ({ dials }) => ({ dial: dials }),
    initial: { dial: () => [become({ a: 0, b: 0 })] },
    rules: {
      dial: rules.dial({
        Turn: (dial, { key }, { self, nodes }) =>
          accepts(dial, key, self === nodes.dial[0]) ? become(turned(dial, key)) : null,
      }),
    },
    properties: { small: always(observe({ dial: ({ a }) => a }), ({ dial }) => dial[0]! < 7) },
    scenarios: {
      one: { parameters: { dials: 1 } },
      two: { parameters: { dials: 2 } },
      symmetric: { parameters: { dials: 2 }, symmetric: true },
    },
  });

const naiveCounts = (accepts: Accepts) => {
  const seen = new Map([["0,0", { a: 0, b: 0 }]]);
  let accepted = 0;
  for (const dial of seen.values())
    for (const key of range(KEYS).filter((key) => accepts(dial, key, true))) {
      const next = turned(dial, key);
      seen.set(`${next.a},${next.b}`, next);
      accepted++;
    }
  return { states: seen.size, generated: accepted + 1, declined: seen.size * KEYS - accepted };
};

const readsLate: Accepts = (dial, key) => (dial.a < 5 ? key === 1 : key === dial.b + 2);

it.for<[string, Accepts]>([
  ["nothing", (_, key) => key % 17 === 1],
  ["one field", ({ a }, key) => key === a + 1],
  ["a second field only in later states", readsLate],
  ["a copy of the state", (dial, key) => key === { ...dial }.b + 1],
  ["a clone of the state", (dial, key) => key === structuredClone(dial).b + 1],
  ["a clone, for some payloads", (dial, key) => key < 9 && key === structuredClone(dial).b + 1],
])("has the counts of a naive search if a rejection reads %s", async ([, accepts]) => {
  const { states, generated, rules } = await check(dials(accepts));
  expect({ states, generated, declined: rules[0]!.declined }).toEqual(naiveCounts(accepts));
});

it("reports a rule that throws for one payload in one state", async () => {
  const { problem } = await check(
    dials((dial, key) => {
      if (key === 33 && dial.a === 4 && dial.b === 1) throw new Error("jammed");
      return key === 1;
    }),
  );
  expect(problem?.message).toContain("jammed");
});

it("refuses a rule that rejects a payload only on its first call", async () => {
  let calls = 0;
  const { problem } = await check(dials((_, key) => key === 1 || (key === 33 && calls++ % 2 > 0)));
  expect(problem?.message).toContain("deterministic");
});

it.for([true, false])("notices a payload that only one node accepts; the first: %s", async (is) => {
  const lopsided = dials(
    ({ a, b }, key, isFirst) => key === 1 || (key === 33 && a === 6 && b === 0 && isFirst === is),
  );
  const { fallbacks, states } = await check(lopsided, { scenario: "symmetric" });
  expect(fallbacks).toMatchObject([{ reduction: "symmetric" }]);
  expect(states).toBe((await check(lopsided, { scenario: "two" })).states);
});

it.for(["two", "symmetric"])("gives the same report when %s is resumed", async (scenario) => {
  const { whole, resumes } = await expectSameWhenResumed(
    dials(readsLate),
    { scenario },
    prngOf(1, 1),
  );
  expect(whole.fallbacks).toBeUndefined();
  expect(resumes).toBeGreaterThan(0);
});

it("keeps symmetry if a rule throws only beyond its limit", async () => {
  const limited = dials(({ a }, key) => {
    if (a === 4) throw new Error("unreachable");
    return key === 1 && a !== 3 ? true : key === 2 && a === 2;
  });
  const scenarios = { only: { parameters: { dials: 2 }, symmetric: true, limits: { Turn: 3 } } };
  const report = await check({ ...limited, scenarios } as typeof limited);
  expect([report.verdict, report.fallbacks]).toEqual(["holds-within-bounds", undefined]);
});

// Only one dial is ever turned, and the search stores only one of the two states in which that is so.
it.for([true, false])("tries the payloads of a permuted state; the first: %s", async (is) => {
  const lopsided = dials(
    ({ a }, key, isFirst) => (key === 1 && a === 0) || (key === 33 && a === 1 && isFirst === is),
  );
  const scenarios = { only: { parameters: { dials: 2 }, symmetric: true, limits: { Turn: 1 } } };
  const { fallbacks } = await check({ ...lopsided, scenarios } as typeof lopsided);
  expect(fallbacks).toMatchObject([{ reduction: "symmetric" }]);
});
