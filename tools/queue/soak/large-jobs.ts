/** The large checks of the soak: searches, tests and tools that take minutes each. */
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { checksOfModel } from "../../../checks/analyses/suite/model-checks.ts";
import { interleaved } from "../../../checks/analyses/suite/shards.ts";
import { cached, range, reachableFrom } from "../../../checks/base/collections.ts";
import { catalogue } from "../../../models/index.ts";
import { NODE_FLAGS } from "../../../test/support/node-flags.mjs";
import type { Job } from "../job.ts";
import { shuffled } from "../order.ts";
import { allTestFiles } from "../test-files.ts";

const CACHE = "test/support/cached-check.ts";
const TIERS = "test/support/tiers.ts";
/** This file takes five hours at its nightly size, and reads from the environment which part to run. */
const STORE = { file: "test/impl/simulated/store.full.test.ts", parts: 5 };
const CONSENSUS_SOAK = `${NODE_FLAGS.join(" ")} --expose-gc tools/bench/consensus-soak.ts`;
const CONSENSUS_RUNS = 500;

const atNightlySize = (file: string, ...args: readonly string[]): readonly string[] => {
  const task = file.endsWith(".browser.ts") ? "test:browser" : "test:full";
  return ["npm", "run", task, "--", file, "--mode", "nightly", "--bail", "1", ...args];
};

/** One job for each scenario and bug that is marked `nightly`, with all the tests that name it. */
const pinnedChecks = (): readonly Job[] =>
  catalogue
    .flatMap((model) => checksOfModel(model).filter(({ isNightly }) => isNightly))
    .map(({ name: { model, scenario, bug } }) => {
      const check = bug === null ? `scenario ${scenario}` : `bug ${bug}`;
      return {
        name: `the ${check} of ${model}`,
        command: atNightlySize("test/models/kit/catalogue", "-t", `^${model} .* ${check}([ ,]|$)`),
      };
    });

/** The files of `test` that a file imports. The cache of checks only refuses nightly checks, so it is left out. */
const importsOf = cached((file: string): readonly string[] =>
  [...readFileSync(file, "utf8").matchAll(/ from "(\.[^"]+\.ts)";$/gm)]
    .map(([, path]) => join(dirname(file), path!))
    .filter((path) => path.startsWith("test/") && path !== CACHE && existsSync(path)),
);

/** One job for each test file that has a larger size: see `test/support/tiers.ts`. */
const enlargedTests = (seed: number): readonly Job[] => [
  ...allTestFiles()
    .filter((file) => file !== STORE.file && reachableFrom([file], importsOf).has(TIERS))
    .map((file) => ({
      name: `${file}, at its nightly size`,
      command: ["env", `STRATEGOS_SEED=${seed}`, ...atNightlySize(file)],
    })),
  ...range(STORE.parts)
    .map((at) => `${at + 1}/${STORE.parts}`)
    .map((part) => ({
      name: `${STORE.file}, part ${part} at its nightly size`,
      command: ["env", `STRATEGOS_PART=${part}`, ...atNightlySize(STORE.file)],
    })),
];

const toolRuns = (seed: number): readonly Job[] =>
  [
    "node dist/checks/cli/main.js check test/reference/two-phase.ts --scenario rms-9",
    "node dist/checks/cli/main.js check test/reference/paxos.ts --scenario clients-3",
    ...catalogue
      .filter(({ resilience, proof }) => (resilience ?? proof) !== undefined)
      .map(({ name }) => `npm run recheck -- ${name}`),
    ...["raft", "multi-paxos", "zab", "pbft"].map(
      (name) => `node ${CONSENSUS_SOAK} ${name} --seed ${seed} --runs ${CONSENSUS_RUNS}`,
    ),
    "npm run bench -- --smoke",
  ].map((line) => ({ name: line, command: line.split(" ") }));

export const largeJobs = (seed: number): readonly Job[] =>
  interleaved(
    [pinnedChecks(), enlargedTests(seed), toolRuns(seed)].map((jobs) =>
      shuffled(jobs, seed, ({ name }) => name),
    ),
  );
