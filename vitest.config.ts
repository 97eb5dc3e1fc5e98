import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { TEST_TIMEOUT_MS } from "./test/support/processes.ts";

/** For the project's own code: see `test/support/native-source.mjs`. */
const asNodeImportsIt = {
  execArgv: [
    "--enable-source-maps",
    "--import",
    "./test/support/native-source.mjs",
    // In MiB: searches leave much garbage, and fewer collections of more save some percent.
    "--max-semi-space-size=64",
  ],
  server: { deps: { external: [/\/(?:checks|impl|models)\/.*\.ts$/] } },
};

export default defineConfig({
  test: {
    include: ["test/**/*.test.ts"],
    globalSetup: "test/support/folders.ts",
    // Workers and signals behave in a forked process as they do for users.
    pool: "forks",
    maxWorkers: availableParallelism(),
    isolate: false,
    // Whoever watches needs Vitest's own module system, which knows what a change concerns.
    ...(process.argv.includes("run") && asNodeImportsIt),
    // Texts are compared as they are in a pipe, whatever the terminal of the tests asks for.
    env: { FORCE_COLOR: "0" },
    // Ends what hangs, and nothing that is slow: a machine may be busy with other things.
    testTimeout: TEST_TIMEOUT_MS,
    hookTimeout: TEST_TIMEOUT_MS,
    coverage: { include: ["models/**/*.ts", "checks/**/*.ts"], reporter: ["text-summary", "html"] },
  },
});
