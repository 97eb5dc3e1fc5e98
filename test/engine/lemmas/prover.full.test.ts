import { describe, expect, it } from "vitest";
import { range } from "../../../checks/base/collections.ts";
import { Random } from "../../../checks/base/random.ts";
import { flawInProof } from "../../../checks/engine/lemmas/checker/check-proof.ts";
import type { AtomSource, LocalSystem } from "../../../checks/engine/lemmas/local-system.ts";
import { LemmaProver } from "../../../checks/engine/lemmas/prover/prover.ts";
import { runs } from "../../support/tiers.ts";
import { allOutcomes, ALWAYS, type Edge, graphOf, randomSystem } from "./small-systems.ts";

const ignore = () => {};

/** Gives up each property at its first candidate, and has the checker confirm the others. */
const decide = (system: LocalSystem, poll = ignore) => {
  const prover = new LemmaProver(system, poll);
  for (let next = prover.nextCandidate(); next !== null; next = prover.nextCandidate())
    prover.abandon(next.goal.property);
  const proved = system.goals
    .map(({ property }) => property!)
    .filter((name) => prover.isRefuted(name));
  expect(flawInProof(system, prover.proof(), ignore, proved)).toBeNull();
  return prover;
};

/** The gates are numbered after the emitted atoms. */
const systemOf = (nodes: Edge[][], goal: number[], gates: AtomSource[] = []): LocalSystem => {
  const atoms = [ALWAYS];
  nodes.forEach((edges, node) => {
    for (const atom of edges.flatMap((edge) => edge.slice(3)))
      atoms[atom] = { kind: "emitted", node };
  });
  return {
    atoms: [...atoms, ...gates],
    nodes: nodes.map((edges) => ({ graph: graphOf(edges), renaming: null })),
    symmetries: [],
    goals: [{ property: "p", atoms: goal }],
  };
};

/** Each node votes for one of two values, and the goal is a quorum for both. */
const election = (voters: number, count: number) =>
  systemOf(
    range(voters).map((node) => [1, 2].map((value): Edge => [1, 0, 2, 2 * node + value])),
    [2 * voters + 1, 2 * voters + 2],
    [1, 2].map((value) => ({
      kind: "gate",
      count,
      among: range(voters).map((node) => 2 * node + value),
    })),
  );

/** Each node chooses one of its atoms, and the goal is an atom of each clause. */
const choices = (nodes: number, options: number, clauses: readonly (readonly number[])[]) => {
  const gates = clauses.map((_, at) => nodes * options + 1 + at);
  return systemOf(
    range(nodes).map((node) =>
      range(options).map((at): Edge => [1, 0, 2, node * options + 1 + at]),
    ),
    [gates.at(-1)! + 1],
    [
      ...clauses.map((among): AtomSource => ({ kind: "gate", count: 1, among })),
      { kind: "gate", count: gates.length, among: gates },
    ],
  );
};

describe("the prover of local lemmas", () => {
  it("states only clauses that hold in all runs, and refutes nearly all unreachable goals", () => {
    const kinds = new Set<string>();
    let [unreachable, refuted] = [0, 0];
    for (const seed of range(runs({ usual: 300, nightly: 20_000 }))) {
      const system = randomSystem(seed);
      const outcomes = allOutcomes(system);
      const prover = decide(system);
      const proof = prover.proof();
      const wrong = proof.steps.filter(({ clause }) =>
        outcomes.some((mask) =>
          clause.every((literal) => ((mask >> (literal >> 1)) & 1) === (literal & 1)),
        ),
      );
      expect(wrong, `seed ${seed}`).toEqual([]);
      for (const { kind } of proof.steps) kinds.add(kind);
      for (const { property, atoms } of system.goals) {
        const isReached = outcomes.some((mask) => atoms.every((atom) => mask & (1 << atom)));
        expect(isReached && prover.isRefuted(property), `seed ${seed}`).toBe(false);
        unreachable += Number(!isReached);
        refuted += Number(prover.isRefuted(property));
      }
    }
    expect(refuted / unreachable).toBeGreaterThan(0.97);
    expect([...kinds].toSorted().join(" ")).toBe(
      "cut exclusion gate image implication loop resolution",
    );
  });

  it("refutes messages that only justify each other", () => {
    expect(decide(systemOf([[[1, 2, 2, 1]], [[1, 1, 2, 2]]], [1])).isRefuted("p")).toBe(true);
  });

  it("refutes a loop through all variants of a message at once", () => {
    const variants = range(20).map((at) => 2 + at);
    const receiver = variants.map((atom): Edge => [1, atom, 2, 1]);
    const sender = variants.map((atom): Edge => [1, 1, 2, atom]);
    const { steps } = decide(systemOf([receiver, sender], [1])).proof();
    expect(steps.filter(({ kind }) => kind === "loop")).toHaveLength(1);
  });

  it("answers random 3-SAT with a solution or a checked proof", () => {
    const answers = range(runs({ usual: 12, nightly: 500 })).map((seed) => {
      const random = new Random(seed);
      const clauses = range(300).map(() => range(3).map(() => 1 + random.below(140)));
      const system = choices(70, 2, clauses);
      const prover = new LemmaProver(system, ignore);
      const atoms = prover.nextCandidate()?.atoms;
      if (atoms === undefined) return flawInProof(system, prover.proof(), ignore) ?? "refuted";
      const holds = (atom: number) => atoms.includes(atom);
      const isConsistent = range(70).every((node) => !holds(2 * node + 1) || !holds(2 * node + 2));
      return isConsistent && clauses.every((clause) => clause.some(holds)) ? "solved" : "wrong";
    });
    expect(new Set(answers)).toEqual(new Set(["solved", "refuted"]));
  });

  it("proves the pigeonhole principle, although it forgets learnt clauses on the way", () => {
    const pigeons = range(9).map((pigeon) => range(8).map((hole) => 9 * hole + 1 + pigeon));
    const prover = decide(choices(8, 9, pigeons));
    expect(prover.isRefuted("p")).toBe(true);
    expect(prover.counts.conflicts).toBeGreaterThan(5000);
  });

  it("refutes three atoms of which each two share a path", () => {
    const edges = range(3).map((at): Edge => [1, 0, 2, 1 + at, 1 + ((at + 1) % 3)]);
    expect(decide(systemOf([edges], [1, 2, 3])).isRefuted("p")).toBe(true);
    expect(decide(systemOf([edges], [1, 3])).isRefuted("p")).toBe(false);
  });

  it.each([4, 5, 11])("refutes two quorums of %i voters exactly if they intersect", (voters) => {
    for (const count of range(voters + 2))
      expect(decide(election(voters, count)).isRefuted("p")).toBe(2 * count > voters);
  });

  it("lists the minimal candidates, and does not take their end for a refutation", () => {
    const prover = new LemmaProver(election(2, 1), ignore);
    const found = range(2).map(() => prover.nextCandidate()?.atoms.join());
    expect(new Set(found)).toEqual(new Set(["0,1,4,5,6", "0,2,3,5,6"]));
    expect(prover.nextCandidate()).toBeNull();
    expect(prover.isRefuted("p")).toBe(false);
    expect(prover.proof().refutations).toEqual([null]);
  });

  it("refutes no goal by blocking another goal's candidates", () => {
    for (const seed of range(60)) {
      const system = randomSystem(seed);
      const prover = new LemmaProver(system, ignore);
      while (prover.nextCandidate() !== null);
      const { refutations } = prover.proof();
      const refuted = system.goals.filter((_, at) => refutations[at] !== null);
      for (const mask of allOutcomes(system))
        expect(refuted.some(({ atoms }) => atoms.every((atom) => mask & (1 << atom)))).toBe(false);
    }
  });

  it("finds the same proof each time", () => {
    expect(decide(election(7, 4)).proof()).toEqual(decide(election(7, 4)).proof());
  });

  it("can be cancelled in a proof that would take too long", () => {
    let polls = 0;
    const poll = () => {
      if (++polls > 400) throw new Error("cancelled");
    };
    expect(() => decide(election(41, 21), poll)).toThrow("cancelled");
  });
});
