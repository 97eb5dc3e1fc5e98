/**
 * The four protocols of the comparison with SPIN. Each has the smallest bounds that we found at
 * which SPIN takes over 10 s, and tiny ones for tests. This file imports no model, so that it can vary
 * those of any revision.
 */
import type { Model, Scenario } from "../../models/language/protocol.ts";

interface Bounds {
  /** These two are also the macros of the Promela file. */
  readonly parameters?: Readonly<Record<string, number | boolean>>;
  readonly limits: Readonly<Record<string, number>>;
}

/** Bounds with their counts without reductions, which both tools must find. */
export interface Size extends Bounds {
  readonly states: number;
  readonly generated: number;
}

export interface Protocol {
  /** The name of the catalogue's model in `folder`, and of its Promela file in `spin`. */
  readonly name: string;
  readonly folder: string;
  /** The catalogue's scenario that gives the reductions, and whatever else is not stated here. */
  readonly scenario: string;
  readonly network?: Scenario["network"];
  /** The invariants that both tools check. */
  readonly properties: readonly string[];
  readonly full: Size;
  readonly tiny: Size;
}

export const PROTOCOLS: readonly Protocol[] = [
  {
    name: "raft",
    folder: "consensus",
    scenario: "three-terms",
    properties: [
      "election-safety",
      "log-matching",
      "leader-completeness",
      "state-machine-safety",
      "votes-once",
    ],
    full: {
      parameters: { servers: 3 },
      limits: { ElectionTimeout: 3, Command: 2, Replicate: 3 },
      states: 9_673_514,
      generated: 38_960_503,
    },
    tiny: {
      parameters: { servers: 3 },
      limits: { ElectionTimeout: 2, Command: 1, Replicate: 2 },
      states: 21_325,
      generated: 80_455,
    },
  },
  {
    name: "multi-paxos",
    folder: "consensus",
    scenario: "two-ballots",
    properties: ["agreement", "chosen-for-good", "same-order", "exactly-once"],
    full: {
      parameters: { commands: 1, told: false },
      limits: { LeaderTimeout: 2, Submit: 3 },
      states: 9_366_958,
      generated: 39_097_747,
    },
    tiny: {
      parameters: { commands: 2, told: true },
      limits: { LeaderTimeout: 2, Submit: 1 },
      states: 19_729,
      generated: 47_848,
    },
  },
  {
    name: "zab",
    folder: "consensus",
    scenario: "broken-link-two-epochs",
    properties: [
      "agreement",
      "integrity",
      "primary-order",
      "primary-integrity",
      "committed-survives",
      "one-leader",
      "commits-in-order",
    ],
    full: {
      limits: { Lead: 2, Timeout: 2, Write: 2, LinkBroken: 1 },
      states: 5_712_418,
      generated: 18_842_149,
    },
    tiny: {
      limits: { Lead: 1, Timeout: 1, Write: 1, LinkBroken: 1 },
      states: 35_155,
      generated: 96_586,
    },
  },
  {
    // SPIN has no counted votes, and without them one traitor puts even a single view beyond these
    // sizes. A second request, without which agreement cannot fail, multiplies them.
    name: "pbft",
    folder: "traitors",
    scenario: "two-views",
    network: "set",
    properties: ["agreement"],
    full: {
      parameters: { traitors: 0, requests: 1 },
      limits: { Timeout: 4 },
      states: 7_255_495,
      generated: 51_517_814,
    },
    tiny: {
      parameters: { traitors: 0, requests: 1 },
      limits: { Timeout: 0 },
      states: 49_410,
      generated: 345_326,
    },
  },
];

/** Checks of five nodes, which SPIN does not finish. The benchmark of lemmas stops it. */
export const FIVE_NODES: readonly (Omit<Protocol, "full"> & { readonly full: Bounds })[] = [
  {
    name: "paxos",
    folder: "consensus",
    scenario: "duel",
    properties: ["agreement"],
    full: { parameters: { nodes: 5, ballots: 4 }, limits: {} },
    tiny: {
      parameters: { nodes: 5, ballots: 2 },
      limits: {},
      states: 525_185,
      generated: 2_685_091,
    },
  },
  {
    ...PROTOCOLS[0]!,
    scenario: "replicates",
    // The Promela model holds only five AppendEntries, so SPIN searches a part of the scenario.
    full: { parameters: { servers: 5 }, limits: { ElectionTimeout: 2, Command: 2, Replicate: 5 } },
    tiny: {
      parameters: { servers: 5 },
      limits: { ElectionTimeout: 1, Command: 1, Replicate: 2 },
      states: 14_541,
      generated: 88_481,
    },
  },
];

/**
 * The bounds may switch a rule off, and a check of all scenarios fails if a rule never fires. So the
 * model gets a second scenario, which is not checked.
 */
const scenariosOf = (scenario: Model["scenarios"][string]): Model["scenarios"] => ({
  scenario,
  unchecked: scenario,
});

/** The catalogue's model with only these bounds and invariants, and with its own reductions. */
export const bounded = (model: Model, protocol: Protocol, size: Bounds): Model => {
  const { expect: _, ...own } = model.scenarios[protocol.scenario]!;
  const scenario = {
    ...own,
    ...(protocol.network && { network: protocol.network }),
    parameters: { ...own.parameters, ...size.parameters },
    limits: { ...own.limits, ...size.limits },
  };
  const properties = protocol.properties.map((name) => [name, model.properties[name]!]);
  return {
    ...model,
    properties: Object.fromEntries(properties),
    scenarios: scenariosOf(scenario),
    bugs: {},
  };
};

/** The same without symmetry, counted votes and obsolete messages: it has SPIN's states. */
export const unreduced = (model: Model, protocol: Protocol, size: Bounds): Model => {
  const { obsolete: _, scenarios, ...rest } = bounded(model, protocol, size);
  const { symmetric: __, countsVotes: ___, ...scenario } = scenarios["scenario"]!;
  return { ...rest, scenarios: scenariosOf(scenario) };
};
