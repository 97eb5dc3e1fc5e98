/** Node's arguments for the tests, the fuzzer and the laws. Paths are relative to the root. */
export const NODE_FLAGS = [
  "--import",
  "./test/support/native-source.mjs",
  // In MiB: searches allocate heavily, and a larger young generation saves a few percent.
  "--max-semi-space-size=64",
];

/**
 * Vitest's options that let Node load the project's own code natively: see `native-source.mjs`.
 * Watch mode needs Vitest's own module system, which tracks the dependents of a change.
 */
export const NATIVE_SOURCE = process.argv.includes("run")
  ? {
      execArgv: ["--enable-source-maps", ...NODE_FLAGS],
      server: { deps: { external: [/\/(?:checks|impl|models)\/.*\.ts$/] } },
    }
  : {};
