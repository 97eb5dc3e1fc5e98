/**
 * Tests the checks of whether a subset of a history's operations can be linearized, against brute
 * force over all its supersets.
 */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { writesIn } from "../../../checks/histories/linearizability/conflicts/sources.ts";
import {
  Subsets,
  withoutLongGaps,
} from "../../../checks/histories/linearizability/conflicts/subsets.ts";
import { orderSearch } from "../../../checks/histories/linearizability/dispatch.ts";
import { HAVOC } from "../../../checks/histories/linearizability/havoc.ts";
import {
  type HistorySpec,
  type Operation,
} from "../../../checks/histories/linearizability/history.ts";
import { byKey } from "../../../checks/histories/linearizability/values.ts";
import { runs } from "../../support/tiers.ts";
import {
  holdsByBruteForce,
  type Kind,
  KINDS,
  normalOf,
  ORDERS,
  specOf,
  subsetsOf,
} from "./orders.ts";
import { historyOf } from "./random.ts";
import { inTurn } from "./simulated.ts";

type Operations = readonly Operation[];

/**
 * Tests a property on random single-key histories in normal form, and subsets that keep all pending
 * operations. `holds` is brute force.
 */
const forSubsets = (
  object: Kind,
  spec: HistorySpec,
  assertion: (all: Operations, some: Operations, holds: (some: Operations) => boolean) => void,
) =>
  fc.assert(
    fc.property(
      historyOf(object, { most: 6, clients: 3 }),
      fc.array(fc.boolean(), { minLength: 12, maxLength: 12 }),
      (history, chosen) => {
        const keyed = history.map((operation) => ({ ...operation, key: "k" }));
        const { all, originalsOf } = normalOf(keyed, spec);
        fc.pre(byKey(all).length === 1);
        assertion(
          all,
          all.filter(({ end }, index) => chosen[index] || end === null),
          (some) => holdsByBruteForce(originalsOf(some), spec),
        );
      },
    ),
    { numRuns: runs({ usual: 1_500, nightly: 50_000 }) },
  );

describe.each(KINDS)("a subset of a %s history", (object) => {
  it.each(ORDERS)(
    "is %s together with its supporting operations if the whole history is",
    async (guarantee) => {
      const spec = specOf(object, guarantee);
      let smaller = 0;
      await forSubsets(object, spec, (all, some, holds) => {
        if (!holds(all)) return;
        const supported = new Subsets(all, spec).withSupport(
          some.filter(({ end }) => end !== null),
        );
        if (supported.length > 0 && supported.length < all.length) smaller++;
        expect(holds(supported)).toBe(true);
      });
      // Every operation of a mutex supports every other.
      if (object !== "mutex") expect(smaller).toBeGreaterThan(40);
    },
  );

  it.each(ORDERS)(
    "is %s with optional operations if and only if some superset is",
    async (guarantee) => {
      const spec = specOf(object, guarantee);
      await forSubsets(object, spec, (all, some, holds) => {
        const isOptional = (one: Operation) => !some.includes(one);
        expect(orderSearch(all, spec, isOptional).advance(1e6)).toBe(
          subsetsOf(all.filter(isOptional)).some((more) => holds([...some, ...more])),
        );
      });
    },
  );

  it("stays linearizable when its gaps are replaced by havoc operations", async () => {
    const spec = specOf(object, "linearizable");
    let gaps = 0;
    await forSubsets(object, spec, (all, some) => {
      const isOptional = (one: Operation) => !some.includes(one);
      if (!orderSearch(all, spec, isOptional).advance(1e6)) return;
      const few = withoutLongGaps(some, all.filter(isOptional), 0);
      if (few.some(({ call }) => call === HAVOC)) gaps++;
      expect(orderSearch([...some, ...few], spec, isOptional).advance(1e6)).toBe(true);
    });
    expect(gaps).toBeGreaterThan(10);
  });
});

it("finds the appends of all substrings of a read, regardless of earlier reads", async () => {
  const texts = fc.array(fc.stringMatching(/^[ab]{1,3}$/), { minLength: 1 });
  await fc.assert(
    fc.property(texts, texts, (appended, parts) => {
      const appends = inTurn(
        appended.map((value) => [{ do: "append", value }]),
        { key: "k", since: 0 },
      );
      const writesOf = writesIn(appends);
      for (const read of [...parts.map((_, at) => parts.slice(0, at).join("")), ...parts])
        expect(new Set(writesOf(read).flat())).toEqual(
          new Set(appends.filter((_, at) => read.includes(appended[at]!))),
        );
    }),
  );
});
