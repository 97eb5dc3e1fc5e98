/** One measurement, with the exact counts that it has to give. */
export interface Case {
  readonly name: string;
  readonly explorer: "engine" | "plain" | "ceiling" | "spin";
  readonly model: "two-phase" | "paxos" | "raft" | "pbft" | "hub" | "chain" | "fan" | "locals";
  readonly scenario: string;
  readonly states: number;
  /** Initial states, and every enabled action of every state. Not compared if it is left out. */
  readonly generated?: number;
  readonly depth?: number;
  readonly when: When;
}

/**
 * `quick`, `smoke`: only with that option. `full`: only without both. `full, once`: measured in the
 * first round only, since it is not compared closely. `always`: both `quick` and `full`.
 */
type When = "always" | "quick" | "smoke" | "full" | "full, once";
