/** Checks a leader election for split brain: how many nodes can lead in a partitioned network. */
import { type Election, type Model, sometimes } from "../../../models/language/protocol.ts";
import { subsetsOfSize } from "../../base/combinatorics.ts";
import type { PartitionedElection, PartitionResult } from "../../results/compare-report.ts";
import { predecessorsOf } from "../../semantics/explanation/causality.ts";
import { finalClocks } from "../../semantics/explanation/causal-past.ts";
import type { Counterexample } from "../../results/report.ts";
import { toJsonRecord } from "../../model/schema/to-json.ts";
import { type RunCheck, findWitness } from "./run-check.ts";

/** The number of nodes on each side of a partition. */
type Sides = readonly [number, number];

/** The partitions to try: majority against minority for 3, 4 and 5 nodes, and an even split. */
export const SIDES: readonly Sides[] = [
  [2, 1],
  [2, 2],
  [3, 1],
  [3, 2],
];

/**
 * @param runCheck the model checker, or a cache of its reports.
 * @param cutOff which nodes form the smaller side: the last, or any, of which the worst case counts.
 */
export const checkSplitBrain = async (
  model: Model,
  election: Election,
  runCheck: RunCheck,
  cutOff: "last" | "any" = "last",
): Promise<PartitionedElection> => {
  const divisions: PartitionResult[] = [];
  for (const sides of SIDES) {
    const results: PartitionResult[] = [];
    for (const parts of placementsOf(election, sides).slice(0, cutOff === "last" ? 1 : undefined))
      if (results.at(-1)?.leaders !== 2)
        results.push(await checkPartition(model, election, parts, runCheck));
    divisions.push(results.toSorted((a, b) => severityOf(b) - severityOf(a))[0]!);
  }
  const { because, setting } = election;
  return { model: election.model, because, ...(setting !== undefined && { setting }), divisions };
};

/** An unfinished search may hide two leaders. */
const severityOf = ({ leaders }: PartitionResult): number => leaders ?? 1.5;

const checkPartition = async (
  model: Model,
  election: Election,
  parts: Parts,
  runCheck: RunCheck,
): Promise<PartitionResult> => {
  const sides = [parts[0].size, parts[1].size] as const;
  const partitioned = partitionedModel(model, election, parts);
  const { parameters, limits = {} } = election.among(sides[0] + sides[1]);
  const setup = {
    sides,
    parameters: toJsonRecord(parameters),
    limits: limits as PartitionResult["limits"],
  };
  let result: PartitionResult = { ...setup, leaders: 0, run: null, states: 0 };
  for (const leaders of [1, 2] as const) {
    const { status, witness, states } = await findWitness(runCheck, partitioned, NAMES[leaders]);
    if (status === "unknown") return { ...setup, leaders: null, run: null, states };
    if (witness === null) return { ...result, states };
    const run = election.cutFrom ? withPartition(witness, parts[1]) : witness;
    result = { ...setup, leaders, run, states };
  }
  return result;
};

/**
 * Annotates a trace with the partition, for a model that encodes connectivity in node state. Its
 * atomic multi-node steps list all nodes as participants, so unreachable ones are removed.
 */
const withPartition = (run: Counterexample, far: ReadonlySet<string>): Counterexample => {
  const steps = run.steps.map((step) => ({
    ...step,
    partners: step.partners.filter(({ node }) => far.has(node) === far.has(step.node ?? "")),
  }));
  const cut = { ...run, apart: [...far], steps };
  return { ...cut, why: run.why && { ...run.why, heard: finalClocks(cut, predecessorsOf(cut)) } };
};

/** The nodes on each side of a partition. */
type Parts = readonly [ReadonlySet<string>, ReadonlySet<string>];

/** All ways to divide the nodes into sides of these sizes. The first cuts off the last nodes. */
const placementsOf = ({ leads }: Election, [one, other]: Sides): readonly Parts[] => {
  const [role = ""] = Object.keys(leads);
  const nodes = Array.from({ length: one + other }, (_, at) => `${role}${at + 1}`);
  return subsetsOfSize(nodes, one)
    .filter((near) => one !== other || near.includes(nodes[0]!))
    .map((near) => [new Set(near), new Set(nodes.filter((node) => !near.includes(node)))]);
};

export const scenarioNameOf = (sides: Sides): string => sides.join("-and-");

const NAMES = { 1: "one-leads", 2: "two-lead" } as const;

/** A variant of the election model with a partition that exists from the start and never heals. */
const partitionedModel = (model: Model, election: Election, parts: Parts): Model => {
  const { leads, among, cutFrom } = election;
  const [role = ""] = Object.keys(leads);
  const [one, other] = [parts[0].size, parts[1].size];
  const atLeast = (leaders: number) =>
    sometimes(leads, (seen) => seen[role]!.filter(Boolean).length >= leaders);
  const scenario = among(one + other);
  return {
    ...model,
    ...(cutFrom && { initial: partitionInStates(model, role, parts, cutFrom) }),
    properties: { [NAMES[1]]: atLeast(1), [NAMES[2]]: atLeast(2) },
    scenarios: {
      [scenarioNameOf([one, other])]: cutFrom ? scenario : { ...scenario, apart: [...parts[1]] },
    },
    bugs: {},
  };
};

/** Encodes a partition in the initial states, for a model whose nodes store their connectivity. */
const partitionInStates = (
  { initial }: Model,
  role: string,
  [near, far]: Parts,
  cutFrom: NonNullable<Election["cutFrom"]>,
): Model["initial"] => ({
  ...initial,
  [role]: (context) =>
    initial[role]!(context).map(({ state, sends }) => ({
      state: { ...state, ...cutFrom(near.has(context.self) ? far : near) },
      sends,
    })),
});
