import {
  consensus,
  type ConsensusOptions,
  simulate,
  type WorldOptions,
} from "../../../../checks/sim.ts";

/** The command of a variant of `primary.mjs`. */
export const primary = (variant = "correct"): string[] => [
  process.execPath,
  "primary.mjs",
  variant,
];

/** A short search may leave a fault's budget unused, and would then be vacuous. */
export const FAULTLESS = { faults: { crash: 0, pause: 0, partition: 0, drop: 0, duplicate: 0 } };

export const searchProgram = (
  program: string[],
  options: Partial<ConsensusOptions> = {},
  search: WorldOptions = { runs: 10 },
) =>
  simulate(consensus({ program, electionTimeout: 100, duration: 500, tolerance: 0, ...options }), {
    stepTimeout: 120,
    ...search,
  });

export const shell = (script: string, ...words: string[]): string[] => [
  "sh",
  "-c",
  script,
  "sh",
  ...words,
];
