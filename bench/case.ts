/** A benchmark case, with the exact state counts that it must produce. */
export interface Case {
  readonly name: string;
  readonly explorer: "engine" | "plain" | "ceiling" | "spin";
  readonly model: "two-phase" | "paxos" | "raft" | "pbft" | "hub" | "chain" | "fan" | "locals";
  readonly scenario: string;
  readonly states: number;
  /** The expected number of initial states plus transitions. Not checked if omitted. */
  readonly generated?: number;
  readonly depth?: number;
  readonly when: When;
}

/**
 * Selects the modes that run a case. `quick`, `smoke`: only with that flag. `full`: only without
 * either flag. `full, once`: like `full`, but not repeated, since it needs less precision.
 * `always`: both `quick` and `full`.
 */
type When = "always" | "quick" | "smoke" | "full" | "full, once";
