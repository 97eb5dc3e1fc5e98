// The stages of `npm run nightly`, in their order.

/**
 * @typedef {object} Stage
 * @property {readonly string[]} args arguments for Node.
 * @property {readonly string[]} smoke extra arguments that make the stage finish within seconds.
 */

const CHECK = ["dist/checks/cli/main.js", "check"];
const FEW_STATES = ["--max-states", "100", "--expect", "budget-exceeded"];

/** @type {Readonly<Record<string, Stage>>} */
export const STAGES = {
  catalogue: { args: [...CHECK, "--all", "--nightly"], smoke: ["le-lann"] },
  "two-phase": {
    args: [...CHECK, "test/reference/two-phase.ts", "--scenario", "rms-9"],
    smoke: FEW_STATES,
  },
  paxos: {
    args: [...CHECK, "test/reference/paxos.ts", "--scenario", "clients-3"],
    smoke: FEW_STATES,
  },
  // The normal tests with larger sizes (test/support/tiers.ts).
  tests: {
    args: ["node_modules/vitest/vitest.mjs", "run", "--mode", "nightly"],
    smoke: ["test/support/tiers.test.ts"],
  },
  fuzz: {
    args: ["--import", "tsx", "test/fuzz/main.ts", "--runs", "20000"],
    smoke: ["--runs", "1"],
  },
  laws: { args: ["--import", "tsx", "test/laws/main.ts"], smoke: ["--models", "1"] },
  mutants: {
    args: ["--import", "tsx", "test/mutants/main.ts"],
    smoke: ["--only", "every-wide-row-is-new"],
  },
  bench: { args: ["--import", "tsx", "bench/main.ts"], smoke: ["--smoke"] },
  package: { args: ["scripts/try-package.mjs"], smoke: ["--pack-only"] },
};
