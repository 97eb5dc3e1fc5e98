import { describe, expect, it } from "vitest";
import { culpritsOf } from "../../../checks/semantics/explanation/culprits.ts";
import type { Snapshot } from "../../../checks/model/properties/evaluate.ts";
import { always, alwaysStep, sometimes, type Property } from "../../../models/language/protocol.ts";
import { counted } from "../../support/toys.ts";
import { checkedProperty, snapshot } from "./snapshots.ts";

const culprits = (
  property: Property,
  now: Snapshot,
  before?: Snapshot,
): readonly (string | null)[] => {
  const snapshots = before === undefined ? [now] : [before, now];
  return culpritsOf(checkedProperty(property), snapshots).nodes.map(({ node }) => node?.id ?? null);
};

const is = (wanted: number) => (count: number) => count === wanted;

describe("the nodes blamed for a violation", () => {
  it("are the first nodes in each of two mutually exclusive states", () => {
    const apart = always(counted, ({ counter }) => !(counter.some(is(1)) && counter.some(is(2))));
    expect(culprits(apart, snapshot([0, 1, 2, 2]))).toEqual(["counter2", "counter3"]);
  });

  it("also depend on the nodes whose earlier states would have satisfied the property", () => {
    const none = always(counted, ({ counter }) => {
      const [first, ...others] = counter;
      return !(first === 2 && others.every(is(1)));
    });
    const snapshots = [snapshot([0, 1, 0]), snapshot([2, 1, 0]), snapshot([2, 1, 1])];
    const { nodes, needed } = culpritsOf(checkedProperty(none), snapshots);
    expect(nodes.map(({ node }) => node?.id)).toEqual(["counter1"]);
    expect(needed.map(({ node }) => node?.id)).toEqual(["counter1", "counter3"]);
  });

  it("are a single node if one node suffices to violate the property", () => {
    const all = always(counted, ({ counter }) => counter.every(is(0)));
    expect(culprits(all, snapshot([1, 0, 3]))).toEqual(["counter1"]);
  });

  it("are all nodes if the property requires some node to be in a state, and none is", () => {
    const any = always(counted, ({ counter }) => counter.some(is(1)));
    expect(culprits(any, snapshot([0, 2]))).toEqual(["counter1", "counter2"]);
  });

  it("include the nodes without which the predicate throws", () => {
    const least = always(counted, ({ counter }) => counter.reduce((a, b) => Math.min(a, b)) > 0);
    expect(culprits(least, snapshot([0, 0, 2]))).toEqual(["counter1"]);
    const third = always(counted, ({ counter }) => counter[2]!.toFixed() !== "2");
    expect(culprits(third, snapshot([0, 0, 2]))).toEqual(["counter1", "counter2", "counter3"]);
  });

  it("include the nodes that the predicate selects by index", () => {
    const picking: readonly ((counter: readonly number[]) => number | undefined)[] = [
      (counter) => counter[1],
      (counter) => counter.at(1),
      ([, second]) => second,
    ];
    for (const pick of picking) {
      const done = always(counted, ({ counter }) => pick(counter) === 3);
      expect(culprits(done, snapshot([0, 1, 2]))).toEqual(["counter1", "counter2"]);
    }
  });

  it("are also found for alwaysStep properties", () => {
    const rises = alwaysStep(counted, (before, after) =>
      before.counter.every((count, at) => count <= after.counter[at]!),
    );
    expect(culprits(rises, snapshot([4, 1, 5]), snapshot([4, 3, 4]))).toEqual(["counter2"]);
  });

  it("are one node if one satisfies a witness, and all nodes if all are needed", () => {
    const one = sometimes(counted, ({ counter }) => counter.some(is(1)));
    expect(culprits(one, snapshot([0, 1, 1]))).toEqual(["counter2"]);
    const all = sometimes(counted, ({ counter }) => counter.every(is(1)));
    expect(culprits(all, snapshot([1, 1, 1]))).toEqual(["counter1", "counter2", "counter3"]);
  });

  it("are never traitors", () => {
    const all = always(counted, ({ counter }) => counter.every(is(0)));
    const isLoyal = (node: number): boolean => node !== 0;
    expect(culprits(all, { ...snapshot([1, 0, 3]), isLoyal })).toEqual(["counter3"]);
  });

  it("are none if the history variable alone violates the property", () => {
    const observation = { ...counted, history: ({ total }: { total: number }) => total };
    const low: Property = {
      ...always(observation, ({ history }) => history < 3),
    };
    const now = { ...snapshot([1, 2]), history: { total: 3 } };
    expect(
      culpritsOf(checkedProperty(low), [now]).nodes.map(({ node, value }) => [node, value]),
    ).toEqual([[null, 3]]);
  });

  it("are found with a few predicate calls per node", () => {
    let calls = 0;
    const counting = always(counted, ({ counter }) => {
      calls++;
      return counter.every(is(0));
    });
    culprits(counting, snapshot([1, 0, 3]));
    // Every predicate call is made twice, as a purity check. To find the nodes responsible for the
    // violation, the predicate is re-evaluated with each node removed, and with it reset to an
    // earlier state.
    expect(calls).toBe(2 * 3 * 3);
  });
});
