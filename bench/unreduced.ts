/**
 * The catalogue's models as the Promela files in `spin/` have them: without symmetry reduction,
 * pruning of obsolete messages or history variable.
 */
import multiPaxos from "../models/consensus/multi-paxos.ts";
import raft from "../models/consensus/raft.ts";
import type { Model, Scenario } from "../models/language/protocol.ts";

/**
 * @param properties those to check; none may read the history variable
 * @param limits for each new scenario, the limits that differ from those of `scenario`
 */
const unreduced = (
  original: Model,
  scenario: string,
  properties: readonly string[],
  limits: Readonly<Record<string, Scenario["limits"]>>,
): Model => {
  const { obsolete: _, ...model } = original;
  const { symmetric: __, expect: ___, outOfReach: ____, ...bounds } = model.scenarios[scenario]!;
  const scenarios = Object.entries(limits).map(([name, own]) => [
    name,
    { ...bounds, limits: { ...bounds.limits, ...own } },
  ]);
  return {
    ...model,
    properties: Object.fromEntries(properties.map((name) => [name, model.properties[name]!])),
    scenarios: Object.fromEntries(scenarios),
    bugs: {},
  };
};

export const unreducedRaft: Model = unreduced(raft, "two-terms", ["log-matching", "votes-once"], {
  "one-term": { ElectionTimeout: 1 },
  "two-terms": {},
});

export const unreducedMultiPaxos: Model = unreduced(
  multiPaxos,
  "two-ballots",
  ["same-order", "exactly-once"],
  { "one-ballot": { LeaderTimeout: 1 }, "two-ballots": {} },
);
