import type { ModelName } from "./models.ts";

/** A benchmark case, with the exact state counts that it must produce. */
export interface Case {
  readonly name: string;
  /** `baseline` is the engine of an earlier revision. */
  readonly explorer: "engine" | "baseline" | "plain" | "ceiling" | "spin";
  readonly model: ModelName;
  readonly scenario: string;
  /** Options of `check`. With `maxStates`, the search must end at that limit. */
  readonly options?: {
    readonly parameters?: Readonly<Record<string, number>>;
    readonly maxStates?: number;
    readonly reduce?: true;
  };
  /** Overrides the scenario's `symmetric`. */
  readonly symmetric?: boolean;
  /** The model that SPIN explores instead. */
  readonly promela?: PromelaModel;
  /** Omitted where the number of states is itself what is measured. */
  readonly states?: number;
  /** The expected number of initial states plus transitions. Not checked if omitted. */
  readonly generated?: number;
  readonly depth?: number;
  readonly when: When;
}

/** A Promela file in `spin/`, and the size N for which it is compiled. */
export interface PromelaModel {
  readonly name: string;
  readonly size?: number;
}

/**
 * Selects the modes that run a case. `quick`, `smoke`: only with that flag. `full`: only without
 * either flag. `full, once`: like `full`, but not repeated, since it is slow or needs less
 * precision. `always`: both `quick` and `full`.
 */
type When = "always" | "quick" | "smoke" | "full" | "full, once";
