import { availableParallelism } from "node:os";
import { join } from "node:path";
import { defineConfig } from "vitest/config";
import { WAIT_TIMEOUT_MS } from "./test/browser/timeouts.ts";
import { NATIVE_SOURCE } from "./test/support/node-flags.mjs";
import { TEST_TIMEOUT_MS } from "./test/support/processes.ts";
import { needsOnlyNode } from "./tools/queue/test-files.ts";
import { readBatch } from "./tools/queue/vitest/batch.ts";
import { BATCH_RUNNER, optionsOfBatch } from "./tools/queue/vitest/options.ts";

const HOUR_MS = 3_600_000;

const FULL_FILES = ["test/**/*.full.test.ts", "test/browser/*.browser.ts"];

/** `test:full` and `test:browser` pass `--exclude=GLOB`, which Vitest hides from projects. */
const EXCLUDED = process.argv.flatMap((argument) => /^--exclude=(.+)/.exec(argument)?.[1] ?? []);

/** `npm test`, `npm run verify` and `.ci/run` choose their files in `tools/queue`. */
const batch = readBatch();

/**
 * The files that need only Node are the project `fast`, and all others are `full`. Projects never
 * share a worker, so a test of `fast` cannot find a server that another test has started.
 * `--mode nightly` enlarges the tests: see `test/support/tiers.ts`.
 */
export default defineConfig(({ mode }) => {
  const shared = {
    // The worlds of `examples` must use the same copy of the simulator as the tests that run them.
    alias: { "strategos/sim": join(import.meta.dirname, "checks/sim.ts") },
    // Workers and signals behave in a forked process as they do for users.
    pool: "forks",
    isolate: false,
    ...NATIVE_SOURCE,
    ...(batch && { runner: BATCH_RUNNER }),
    setupFiles: ["test/support/announce-scripts.ts"],
    env: {
      // Output is compared without colours, whatever the terminal supports.
      FORCE_COLOR: "0",
      // A bundle of certificate authorities adds 0.1 s to each start of Node. Only a test that
      // installs packages needs the bundle, and restores it from the second variable.
      NODE_EXTRA_CA_CERTS: "",
      STRATEGOS_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] ?? "",
      STRATEGOS_TIER: mode === "nightly" ? "nightly" : "usual",
    },
    // Long enough to catch only hangs, even on a busy machine.
    testTimeout: mode === "nightly" ? HOUR_MS : TEST_TIMEOUT_MS,
    hookTimeout: TEST_TIMEOUT_MS,
    expect: { poll: { timeout: WAIT_TIMEOUT_MS } },
    // Concurrent tests start processes. More of them would starve the tests of the other workers.
    maxConcurrency: 2,
  };

  return {
    test: {
      projects: [
        {
          test: {
            ...shared,
            name: "fast",
            setupFiles: [...shared.setupFiles, "test/support/hide-programs.ts"],
            include: batch?.files.filter(needsOnlyNode) ?? ["test/**/*.test.ts"],
            exclude: [...FULL_FILES, ...EXCLUDED],
          },
        },
        {
          test: {
            ...shared,
            name: "full",
            include: batch?.files.filter((file) => !needsOnlyNode(file)) ?? FULL_FILES,
            exclude: EXCLUDED,
          },
        },
      ],
      globalSetup: "test/support/folders.ts",
      // Tests of clusters, queues and servers mostly wait, and one more worker uses that time.
      maxWorkers: availableParallelism() + 1,
      coverage: {
        include: ["models/**/*.ts", "checks/**/*.ts"],
        exclude: ["checks/pages/**", "checks/templates/**"],
        reporter: ["text-summary", "html"],
      },
      ...(batch && optionsOfBatch(batch)),
    },
  };
});
