/** The laws of `prove`: on threshold protocols, the solver agrees with the plain search. */
import { strict as assert } from "node:assert";
import { Deadline } from "../../checks/base/deadline.ts";
import type { PropertyGoal } from "../../checks/proofs/prove/abstraction.ts";
import { type Automaton, depthOf } from "../../checks/proofs/prove/automaton.ts";
import { openConfigurationAbstraction } from "../../checks/proofs/prove/configuration-abstraction.ts";
import type { Goal } from "../../checks/proofs/prove/encoding/goals.ts";
import { findPossibleSteps } from "../../checks/proofs/prove/activity/possible-steps.ts";
import { isSize } from "../../checks/proofs/prove/encoding/terms.ts";
import { Family } from "../../checks/proofs/prove/family.ts";
import { OutsideFragment } from "../../checks/proofs/prove/fragment.ts";
import { faultSizeText } from "../../checks/proofs/prove/sizes.ts";
import { Prover } from "../../checks/proofs/prove/prover.ts";
import { range } from "../../checks/base/collections.ts";
import { check } from "../../checks/analyses/check/check.ts";
import { prove } from "../../checks/index.ts";
import type { FaultSize, PropertyProof } from "../../checks/results/prove-report.ts";
import { and, eq, type Formula, ge, or } from "../../checks/proofs/solver/formula.ts";
import { always, atQuiescence, type Model } from "../../models/language/protocol.ts";
import { law, spread } from "./law.ts";
import type { Any } from "./table-models.ts";
import {
  type NodeState,
  randomThresholds,
  thresholdModelOf,
  thresholdParametersOf,
  type ThresholdSpec,
} from "./threshold-models.ts";

/** A larger search is cut short, and then only what it has reached counts. */
const MAX_STATES = 1500;

/** In the order in which `prove` looks for the least violation. */
const SIZES: readonly FaultSize[] = [2, 3, 4, 5].flatMap((n) =>
  range(3).flatMap((t) => range(t + 1).map((spare) => ({ n, t, f: t - spare }))),
);

const compareSizes = (a: FaultSize, b: FaultSize): number => a.n - b.n || a.t - b.t || b.f - a.f;

const CONDITIONS = ["n > t", "n > 2t", "n > 3t", "n >= 3", "f = t, t >= 1", "f = 0", "n = 2t + 1"];

/** The sizes at which the search violates a claim or meets a witness, and those at which none can. */
type Finding = Readonly<Record<"reached" | "excluded", FaultSize[]>>;

/** A state that the search has reached, as each loyal node's role, phase and whether it is up. */
interface Census {
  readonly size: FaultSize;
  readonly atRest: boolean;
  readonly nodes: readonly string[];
}

const standingOf = (role: string, state: object, up: boolean): string =>
  `${role} ${(state as NodeState).phase} ${up ? "up" : "down"}`;

/** Searches each small size, and skips those that would be cut short. */
const searched = async (spec: ThresholdSpec, { domain, model }: Family) => {
  const findings = new Map<string, Finding>();
  let mostLoyal = Infinity;
  for (const size of SIZES.filter((candidate) => Family.satisfies(candidate, domain))) {
    const loyal = size.n - (spec.faults === "traitors" ? size.f : 0);
    if (loyal > mostLoyal) continue;
    const report = await searchAt(spec, model, size);
    if (report.states > MAX_STATES / 5) mostLoyal = loyal - Number(report.stopped !== null);
    for (const { name, status } of report.properties) {
      const { reached, excluded } = findings.getOrInsertComputed(name, () => ({
        reached: [],
        excluded: [],
      }));
      if (status === "violated" || status === "met") reached.push(size);
      if (status === "holds" || status === "not-met") excluded.push(size);
    }
  }
  return findings;
};

const searchAt = async (spec: ThresholdSpec, model: Model, size: FaultSize) => {
  const parameters = thresholdParametersOf(spec, size);
  const report = await check(model, { parameters, goOn: true, maxStates: MAX_STATES });
  assert.equal(report.problem, null);
  return report;
};

/** The last new census that the search reaches at a size, and all in which it comes to rest. */
const censusesAt = async (
  spec: ThresholdSpec,
  model: Model,
  size: FaultSize,
): Promise<readonly Census[]> => {
  const observation: Any = Object.fromEntries(
    Object.keys(spec.roles).map((role) => [
      role,
      (state: object, { up }: Any) => standingOf(role, state, up),
    ]),
  );
  const textOf = (seen: Any): string => Object.values<string[]>(seen).flat().toSorted().join();
  const found = new Set<string>();
  const notes = always(observation, (seen) => found.add(textOf(seen)).size > 0);
  await searchAt(spec, { ...model, properties: { notes } }, size);
  const texts = [...found];
  const properties = Object.fromEntries(
    texts.map((text, at) => [`p${at}`, atQuiescence(observation, (seen) => textOf(seen) !== text)]),
  );
  const ends = (await searchAt(spec, { ...model, properties }, size)).properties;
  return [
    { size, atRest: false, nodes: texts.at(-1)!.split(",") },
    ...texts.flatMap((text, at) =>
      ends[at]!.status === "violated" ? [{ size, atRest: true, nodes: text.split(",") }] : [],
    ),
  ];
};

/** Two and three nodes that follow the rules, with a fault if there can be one. */
const censusSizesOf = ({ faults }: ThresholdSpec): readonly FaultSize[] => {
  const t = Number(faults !== "none");
  return [2, 3].map((loyal) => ({ n: loyal + Number(faults === "traitors"), t, f: t }));
};

const unlessRefused = <T>(work: Promise<T>): Promise<T | null> =>
  work.catch((error: unknown) => {
    if (error instanceof OutsideFragment) return null;
    throw error;
  });

/** Exactly the numbers of a census, which far fewer runs reach than the goal of a property. */
const goalAt = ({ locations, family }: Automaton, { nodes, atRest }: Census): Goal => {
  const occupants = locations.flatMap((location) =>
    (family.mayCrash ? [true, false] : [true]).map((up) => ({ location, up })),
  );
  const classes = Map.groupBy(occupants, ({ location: { role, state }, up }) =>
    standingOf(role.name, state, up),
  );
  const target: Goal["target"] = (count) =>
    and(
      [...Map.groupBy(nodes, (state) => state)].map(([standing, { length }]) =>
        eq(count(classes.get(standing) ?? []), length),
      ),
    );
  const name = `${nodes.join(", ")}${atRest ? ", at rest," : ""}`;
  const kind = atRest ? "atQuiescence" : "always";
  return {
    name,
    kind,
    target,
    due: null,
    splits: [],
    needsQuiescence: atRest,
    isSettledAtEnd: true,
  };
};

/** The rules confirm a run of the under-approximation. Returns whether it has one at these sizes. */
const hasRealRun = async (prover: Prover, goal: PropertyGoal, sizes: Formula): Promise<boolean> => {
  const run = await prover.findRun(goal, and(prover.family.domain, sizes), "");
  if (run === null) return false;
  const text = `the rules reject a run to ${goal.name} at ${faultSizeText(run.size)}`;
  assert.ok(await run.confirm(), text);
  return true;
};

/** Whatever state the search has reached, a step that the prover calls possible leads to it. */
const expectPossible = async (
  { abstraction, solver }: Prover,
  size: FaultSize,
  censuses: readonly Census[],
) => {
  const steps = await findPossibleSteps(abstraction.describeSteps(), isSize(size), solver);
  const standings = new Set(
    steps.flatMap(({ role, to }) => [true, false].map((up) => standingOf(role.name, to.state, up))),
  );
  for (const standing of censuses.flatMap(({ nodes }) => nodes))
    assert.ok(standings.has(standing), `the search reaches ${standing}, but no possible step does`);
};

const encodings = law({
  name: "proof-encodings",
  statement: "the solver allows all that the search reaches, and its runs are real",
  // Runs are also replayed with a number of nodes that may be beyond a search.
  draw: (prng) => ({ ...randomThresholds(prng), nodes: 3 + prng.below(5) }),
  test: async (spec) => {
    const family = new Family(thresholdModelOf(spec), {});
    const prover = await unlessRefused(
      Prover.open(family, openConfigurationAbstraction, family.domain, {}, new Deadline()),
    );
    if (prover === null) return ["refused"];
    const findings = await searched(spec, family);
    const censuses: Census[] = [];
    for (const size of censusSizesOf(spec)) {
      const found = await censusesAt(spec, family.model, size);
      await expectPossible(prover, size, found);
      censuses.push(...found);
    }
    const goals = [...prover.violationGoals, ...prover.witnesses];
    const labels: string[] = [spec.inRounds ? "rounds" : spec.faults];
    const automaton = prover.abstraction.automaton as Automaton;
    if (depthOf(automaton) === Infinity) labels.push("cycle");
    const large = and(eq("n", spec.nodes), ge("f", Number(spec.faults !== "none")));
    for (const goal of goals) {
      const finding = findings.get(goal.name)!;
      const isMissed = await hasRealRun(prover, goal, or(finding.excluded.map(isSize)));
      assert.ok(!isMissed, `the search misses a run to ${goal.name}`);
      if (finding.reached.length === 0) continue;
      labels.push(goal.kind, (await hasRealRun(prover, goal, large)) ? "replayed" : "no run");
    }
    const reached = [
      ...goals.flatMap((goal) =>
        spread(findings.get(goal.name)!.reached, 2).map((size) => ({ goal, size })),
      ),
      ...spread(censuses, 14).map((census) => ({
        goal: goalAt(automaton, census),
        size: census.size,
      })),
    ];
    // The abstraction looks its goals up by name.
    for (const { goal } of reached)
      (prover.goals as Map<string, PropertyGoal>).set(goal.name, goal);
    do {
      for (const { goal, size } of reached)
        assert.ok(
          await prover.findCandidateSize([goal], isSize(size), ""),
          `the search reaches ${goal.name} at ${faultSizeText(size)}, but the solver excludes it`,
        );
    } while (prover.refine());
    return labels;
  },
  covers: [
    ["none", "traitors", "crash", "crashMidStep", "rounds", "cycle", "replayed"],
    ["always", "sometimes", "atQuiescence", "leadsTo", "eventually", "eventuallyAlways"],
  ].flat(),
  quickModels: 30,
  cost: 20,
});

/** The sizes at which the search contradicts a result. */
const contradictions = (
  { status, sizes, reason }: PropertyProof,
  { reached, excluded }: Finding,
): readonly FaultSize[] => {
  const isNamed = (size: FaultSize): boolean =>
    sizes.some((other) => compareSizes(other, size) === 0);
  if (status === "unknown") return [];
  if (status === "proved" || status === "not-met")
    return sizes.length === 0 ? reached : reached.filter(isNamed);
  // A reason says why a smaller size may fail too.
  const isLeast = status === "violated" && reason === null;
  const smaller = reached.filter((size) => isLeast && compareSizes(size, sizes[0]!) < 0);
  return [...excluded.filter(isNamed), ...smaller];
};

const verdicts = law({
  name: "proof-verdicts",
  statement: "prove agrees with the search at each size, and names the least violation",
  draw: (prng) => {
    const spec = randomThresholds(prng);
    const assume = prng.pick(spec.faults === "none" ? ["n >= 2", "n >= 3"] : CONDITIONS);
    return { ...spec, properties: spec.properties.slice(0, 3), assume };
  },
  test: async (spec) => {
    const family = new Family(thresholdModelOf(spec), {});
    const report = await unlessRefused(prove(family.model, { assume: spec.assume, timeout: 30 }));
    if (report === null) return ["refused"];
    const findings = await searched(spec, family);
    const condition = family.condition(spec.assume);
    return report.properties.map((proof) => {
      const { reached, excluded } = findings.get(proof.name)!;
      const inside = reached.filter((size) => Family.satisfies(size, condition));
      const wrong = contradictions(proof, { reached: inside, excluded }).map(faultSizeText);
      assert.ok(wrong.length === 0, `${proof.name} is not ${proof.status}: see ${wrong[0]}`);
      return proof.status;
    });
  },
  covers: ["proved", "violated", "met", "not-met"],
  quickModels: 25,
  cost: 20,
});

export const OF_PROOFS = [encodings, verdicts];
