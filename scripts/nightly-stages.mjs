// The stages of `npm run nightly`, in their order.

/**
 * @typedef {object} Stage
 * @property {readonly string[]} args arguments for Node.
 * @property {readonly string[]} smoke extra arguments that make the stage finish within seconds,
 * and the same way every time.
 * @property {(index: number, count: number) => readonly string[]} [shard] extra arguments that
 * select one of `count` equal parts, numbered from 1. Only stages that take hours have it.
 */

const CHECK = ["dist/checks/cli/main.js", "check"];
const FEW_STATES = ["--max-states", "100", "--expect", "budget-exceeded"];
/** Runs TypeScript as the tests do, which is faster than with `tsx`. */
const AS_TESTS = ["--max-semi-space-size=64", "--import", "./test/support/native-source.mjs"];
/** Random models for each family of the fuzzer, and for each law. */
const MODELS = { fuzz: 20_000, laws: 10_000 };
/** The fuzzer's seeds follow this one, so that each night tries other models. */
const SEED_OF_THE_DAY = Math.floor(Date.now() / 86_400_000) * 1_000;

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
    shard: (index, count) => [`--shard=${index}/${count}`],
  },
  fuzz: {
    args: [...AS_TESTS, "test/fuzz/main.ts"],
    smoke: ["--seed", "1", "--runs", "1"],
    shard: (index, count) => [
      "--seed",
      `${SEED_OF_THE_DAY + index}`,
      "--runs",
      `${Math.ceil(MODELS.fuzz / count)}`,
    ],
  },
  laws: {
    args: [...AS_TESTS, "test/laws/main.ts"],
    smoke: ["--seed", "1", "--models", "1"],
    // Each shard takes its seed from the clock, and prints it.
    shard: (_, count) => ["--models", `${Math.ceil(MODELS.laws / count)}`],
  },
  mutants: {
    args: ["--import", "tsx", "test/mutants/main.ts"],
    smoke: ["--only", "every-wide-row-is-new"],
  },
  bench: { args: ["--import", "tsx", "bench/main.ts"], smoke: ["--smoke"] },
  package: { args: ["scripts/try-package.mjs"], smoke: ["--pack-only"] },
};
