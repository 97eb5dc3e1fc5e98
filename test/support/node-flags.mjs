/**
 * Tests run the same functions on thousands of different models. At its default threshold, TurboFan
 * recompiles them again and again, which takes a quarter of all CPU time. Later versions of Node do
 * not have this flag.
 */
const OPTIMISE_LATE = process.version.startsWith("v20.") ? ["--interrupt-budget=1000000"] : [];

/** Node's arguments for the tests, the fuzzer and the laws. Paths are relative to the root. */
export const NODE_FLAGS = [
  "--import",
  "./test/support/native-source.mjs",
  // In MiB: searches allocate heavily, and a larger young generation saves a few percent.
  "--max-semi-space-size=64",
  ...OPTIMISE_LATE,
];
