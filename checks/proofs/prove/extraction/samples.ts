/**
 * Chooses the sample systems in which a model's functions are run again with real parameters, to
 * test that they behave the same at every size. A sample fixes n, t, and the indices of the acting
 * node and of the sender.
 */
import { distinctBy, range } from "../../../base/collections.ts";
import { sizeParametersOf } from "../../../model/instance/thresholds.ts";
import type { FaultSize } from "../../../results/prove-report.ts";
import { Family } from "../family.ts";
import type { NodePositions } from "./opaque-runner.ts";

export interface Sample extends Pick<FaultSize, "n" | "t">, NodePositions {}

/**
 * The systems in which every rule is tested: the smallest sizes, sizes with various remainders in
 * divisions such as n / 3, and a few large sizes. `self` and `from` are the indices of the acting
 * node and the sender; negative indices count from the end. They vary to expose a rule that treats
 * the first or last node specially, or that compares the two ids.
 */
export const USUAL_SAMPLES: readonly Sample[] = [
  { n: 2, t: 0, self: 0, from: 1 },
  { n: 3, t: 0, self: 1, from: 0 },
  { n: 3, t: 1, self: -1, from: 0 },
  { n: 4, t: 1, self: 0, from: -1 },
  { n: 5, t: 1, self: 1, from: 2 },
  { n: 6, t: 2, self: -1, from: 1 },
  { n: 7, t: 2, self: 2, from: 0 },
  { n: 8, t: 1, self: 3, from: -1 },
  { n: 9, t: 4, self: -2, from: 3 },
  { n: 13, t: 4, self: 0, from: 5 },
  { n: 22, t: 3, self: 10, from: -2 },
  { n: 50, t: 0, self: 20, from: 21 },
  { n: 101, t: 33, self: -1, from: 50 },
];

/**
 * Large systems in which to test a rule that cannot be executed symbolically. They expose a rule
 * that behaves differently above some size, even if that size is not a constant in its code.
 */
export const FAR_SAMPLES: readonly Sample[] = [
  { n: 1100, t: 366, self: 0, from: -1 },
  { n: 1101, t: 0, self: -1, from: -2 },
];

/**
 * A rule with a constant c in its code is also tested in systems of about c nodes, provided that c
 * is at most this value.
 */
export const MAX_BOUNDARY = 10_000;
/**
 * If a rule's code contains a constant, such as 50, the rule is tested with n or a node's index
 * near 50, in case its behaviour changes there. For constants up to this limit, it is also tested
 * with t, or a vote threshold such as 2t + 1, near the constant.
 */
const MAX_THRESHOLD_BOUNDARY = 1000;

/**
 * Returns the largest system in which a rule is tested. It exposes a rule that behaves differently
 * above a size that it computes, as in `n > 90 * 90`.
 */
export const largestSampleOf = (family: Family): Sample => lastNodesAt(family, MAX_BOUNDARY + 100);

/** Returns a system of `n` nodes in which the last two are the acting node and the sender. */
export const lastNodesAt = ({ minimum }: Family, n: number): Sample => ({
  n,
  t: minimum.t,
  self: -2,
  from: -1,
});

/**
 * Every size from 2 to 300 nodes, with the last two nodes as receiver and sender. These samples
 * expose a rule that treats one size specially, even if no constant in its code hints at that size.
 */
export const DENSE_SAMPLES: readonly Sample[] = range(299).map((step) => ({
  n: step + 2,
  t: Math.floor((step + 1) / 3),
  self: -2,
  from: -1,
}));

export const sizeOf = (family: Family, { n, t: tolerated }: Sample): FaultSize => {
  const { model, faults } = family;
  const t = sizeParametersOf(model).t === undefined ? 0 : tolerated;
  return family.withCrashes({ n, t, f: faults === "none" ? 0 : t }, n >> 2);
};

export const isInDomain = (family: Family, sample: Sample): boolean =>
  Family.satisfies(sizeOf(family, sample), family.domain);

/**
 * Returns sample systems in which n, t, a threshold or a node's index is close to `boundary`, a
 * constant at which a rule may change its behaviour.
 */
export const samplesAround = (family: Family, boundary: number): readonly Sample[] => {
  const near = range(5).map((step) => boundary - 2 + step);
  if (boundary > MAX_THRESHOLD_BOUNDARY)
    return [...near.map((n) => lastNodesAt(family, n)), largestSampleOf(family)];

  const nodes = Math.max(3 * boundary + 10, family.minimum.n);
  const candidates = range(nodes + 1)
    .flatMap((n) =>
      [family.minimum.t, Math.floor((n - 1) / 3)].map((t) => ({ n, t, self: -2, from: -1 })),
    )
    .filter((sample) => isInDomain(family, sample))
    .map((sample) => ({ sample, values: family.parametersAt(sizeOf(family, sample)) }));

  const reaching = [...family.sized].flatMap((name) =>
    near.flatMap((value) => candidates.find(({ values }) => values[name] === value)?.sample ?? []),
  );
  const positioned = near.map((position) => ({
    n: nodes,
    t: family.minimum.t,
    self: position - 1,
    from: position,
  }));
  return distinctBy([...reaching, ...positioned], (sample) => JSON.stringify(sample));
};
