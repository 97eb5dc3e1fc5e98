import { expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { Random } from "../../../checks/base/random.ts";
import { flawInProof } from "../../../checks/engine/lemmas/checker/check-proof.ts";
import type { LemmaStep } from "../../../checks/engine/lemmas/lemma-proof.ts";
import { LemmaProver } from "../../../checks/engine/lemmas/prover/prover.ts";
import { runs } from "../../support/tiers.ts";
import { allOutcomes, ALWAYS, graphOf, randomSystem } from "./small-systems.ts";

const poll = (): void => {};
const SEEDS = range(runs({ usual: 60, nightly: 2_000 }));

it("accepts the prover's proofs, but not for a goal that they leave open", () => {
  const verdicts = SEEDS.flatMap((seed) => {
    const system = randomSystem(seed);
    const prover = new LemmaProver(system, poll);
    for (let found; (found = prover.nextCandidate()) !== null;) prover.abandon(found.goal.property);
    const proof = prover.proof();
    const borrowed = proof.refutations.find((step) => step !== null) ?? null;
    const claimed = { ...proof, refutations: proof.refutations.map((step) => step ?? borrowed) };
    return system.goals.map(({ property }) => {
      const isAccepted = flawInProof(system, claimed, poll, [property!]) === null;
      expect(isAccepted, `${property} of seed ${seed}`).toBe(prover.isRefuted(property));
      return isAccepted;
    });
  });
  expect(new Set(verdicts).size).toBe(2);
});

it("always requires that no rule fails", () => {
  const system = { ...randomSystem(1), goals: [{ property: null, atoms: [1] }] };
  expect(flawInProof(system, { steps: [], refutations: [null] }, poll, [])).toBe(
    "goal 0 (a failing rule) is not refuted",
  );
});

it("propagates only unit clauses", () => {
  // Atom 1 implies atom 2, but a run may make neither true.
  const emitted = { kind: "emitted", node: 0 } as const;
  const nodes = [{ graph: graphOf([[1, 0, 2, 1, 2]]), renaming: null }];
  const system = { atoms: [ALWAYS, emitted, emitted], nodes, symmetries: [], goals: [] };
  const steps: readonly LemmaStep[] = [
    { kind: "implication", clause: [3, 4] },
    { kind: "implication", clause: [2, 3] },
    { kind: "resolution", clause: [4], hints: [1, 0] },
  ];
  expect(flawInProof(system, { steps, refutations: [] }, poll)).toBe(
    "step 2 (resolution) does not follow",
  );
});

/** A step of each kind for one random clause. A reference may be to the step itself. */
const randomSteps = (random: Random, earlier: number): readonly LemmaStep[] => {
  const atoms = (count: number) => range(count).map(() => random.below(17));
  const [premises, conclusions] = [atoms(random.below(3)), atoms(random.below(3))];
  const clause = [
    ...new Set([...premises.map((a) => 2 * a + 1), ...conclusions.map((a) => 2 * a)]),
  ];
  const members = [...premises.slice(random.below(2)), ...atoms(1)].map((atom) => ({
    atom,
    given: atoms(random.below(2)),
  }));
  const step = () => random.below(earlier + 1);
  return [
    ...(["true", "implication", "exclusion", "cut"] as const).map((kind) => ({ kind, clause })),
    { kind: "gate", gate: 13 + random.below(4), clause },
    { kind: "loop", members, clause },
    { kind: "image", of: step(), symmetry: 0, clause },
    { kind: "resolution", hints: range(2).map(step), clause },
  ];
};

it("accepts an arbitrary step only if its clause is true of every run", () => {
  const kinds = new Set<string>();
  for (const seed of SEEDS) {
    const system = { ...randomSystem(seed), goals: [] };
    const [outcomes, random] = [allOutcomes(system), new Random(seed, 1)];
    const earlier: LemmaStep[] = [];
    for (const step of range(80).flatMap(() => randomSteps(random, 2))) {
      if (flawInProof(system, { steps: [...earlier, step], refutations: [] }, poll) !== null)
        continue;
      const isTrueOf = (run: number) =>
        step.clause.some((literal) => ((run >> (literal >> 1)) & 1) !== (literal & 1));
      expect(outcomes.every(isTrueOf), `seed ${seed}: ${JSON.stringify(step)}`).toBe(true);
      kinds.add(step.kind);
      if (earlier.length < 2) earlier.push(step);
    }
  }
  expect(kinds.size).toBe(8);
});
