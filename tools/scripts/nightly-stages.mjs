// The stages of `npm run nightly`, in their order.
import { NODE_FLAGS } from "../../test/support/node-flags.mjs";
import { TEST_PARTS } from "./test-parts.mjs";

/**
 * @typedef {object} Stage
 * @property {readonly string[]} args arguments for Node.
 * @property {readonly string[]} smoke extra arguments that make the stage finish within seconds,
 * and the same way every time.
 * @property {number} [parts] how many parts it needs so that each ends within an hour on two cores.
 * @property {(index: number, count: number) => readonly string[]} [shard] extra arguments that
 * select one of `count` equal parts, numbered from 1.
 */

const CHECK = ["dist/checks/cli/main.js", "check"];
const FEW_STATES = ["--max-states", "100", "--expect", "budget-exceeded"];
/** Random models for each family of the fuzzer, and for each law. */
const MODELS = { fuzz: 20_000, laws: 10_000 };
/** The runs of each of our consensus implementations. */
const SOAK_RUNS = 10_000;
/** The seeds of the fuzzer and the soak test follow this one, so that each night tries others. */
const SEED_OF_THE_DAY = Math.floor(Date.now() / 86_400_000) * 1_000;

const NIGHTLY_TESTS = ["node_modules/vitest/vitest.mjs", "run", "--mode", "nightly"];
/**
 * The tests that read the reports of the catalogue's nightly checks. They are one stage, so that
 * `cachedCheck` runs each of these searches once.
 */
const CATALOGUE = [
  "test/models/kit/catalogue",
  "test/analyses/check/coverage.full.test.ts",
  "test/analyses/simulate/follow.full.test.ts",
  "test/docs/printed-traces.full.test.ts",
  "test/pages/",
  "test/reports/test-file.full.test.ts",
  "test/reports/trace-formats.full.test.ts",
  "test/semantics/explanation/catalogue.full.test.ts",
];
/** The simulated store is slow enough for a stage of its own. */
const STORE = "test/impl/simulated/";

/** @param {string} path of a file, or of a folder with a slash at its end. */
const excluding = (path) => `--exclude=${path.endsWith("/") ? `${path}**` : path}`;

/** @param {number} index @param {number} count */
const byShard = (index, count) => [`--shard=${index}/${count}`];

/** @param {number} index @param {number} count */
const byFolder = (index, count) =>
  count === TEST_PARTS.length ? (TEST_PARTS[index - 1]?.paths ?? []) : byShard(index, count);

/** @type {Readonly<Record<string, Stage>>} */
export const STAGES = {
  catalogue: {
    args: [...NIGHTLY_TESTS, ...CATALOGUE],
    smoke: ["--testNamePattern", "^le-lann matches", "--maxWorkers=1"],
  },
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
    args: [...NIGHTLY_TESTS, ...[...CATALOGUE, STORE].map(excluding)],
    smoke: ["test/support/tiers.test.ts"],
    parts: TEST_PARTS.length,
    shard: byFolder,
  },
  store: {
    args: [...NIGHTLY_TESTS, STORE],
    smoke: ["--testNamePattern", "^has a known schedule"],
    parts: 5,
    // Its test file reads the part from the environment.
    shard: () => [],
  },
  browser: {
    args: [...NIGHTLY_TESTS, "--config", "test/browser/vitest.config.ts"],
    smoke: ["test/browser/world"],
  },
  fuzz: {
    args: [...NODE_FLAGS, "test/fuzz/main.ts"],
    smoke: ["--seed", "1", "--runs", "1"],
    parts: 5,
    shard: (index, count) => [
      "--seed",
      `${SEED_OF_THE_DAY + index}`,
      "--runs",
      `${Math.ceil(MODELS.fuzz / count)}`,
    ],
  },
  laws: {
    args: [...NODE_FLAGS, "test/laws/main.ts"],
    smoke: ["--seed", "1", "--models", "1", "reduce"],
    parts: 12,
    // Each shard takes its seed from the clock, and prints it.
    shard: (_, count) => ["--models", `${Math.ceil(MODELS.laws / count)}`],
  },
  mutants: {
    args: ["--import", "tsx", "test/mutants/main.ts"],
    smoke: ["--only", "every-row-is-new"],
    parts: 3,
    shard: byShard,
  },
  recheck: { args: [...NODE_FLAGS, "test/proofs/recheck/main.ts"], smoke: ["srikanth-toueg"] },
  consensus: {
    args: [...NODE_FLAGS, "--expose-gc", "tools/bench/consensus-soak.ts"],
    smoke: ["--seed", "1", "--runs", "1", "raft"],
    parts: 2,
    shard: (index, count) => [
      "--seed",
      `${SEED_OF_THE_DAY + index}`,
      "--runs",
      `${Math.ceil(SOAK_RUNS / count)}`,
    ],
  },
  bench: { args: ["--import", "tsx", "tools/bench/main.ts"], smoke: ["--smoke"] },
  package: { args: ["tools/scripts/try-package.mjs"], smoke: ["--pack-only"] },
};
