/** Compares this machine's speed with the reference machine's, so that all costs have one unit. */

/** What `timeSearch` takes on two cores of 2.0 GHz, while tests keep both of them busy. */
const REFERENCE_SECONDS = 0.14;
const SAMPLE_INTERVAL_MS = 10_000;
const STATES = 100_003;

/**
 * The CPU seconds of a breadth-first search of a fixed graph. A search by the engine would not do,
 * since each optimisation of the engine would change the unit.
 */
const timeSearch = (): number => {
  const since = process.cpuUsage();
  const seen = new Set(["1"]);
  for (const state of seen)
    for (const factor of [2, 3, 5]) seen.add(String((Number(state) * factor + 1) % STATES));
  const { user, system } = process.cpuUsage(since);
  return (user + system) / 1e6;
};

/**
 * Samples the machine's speed while tests run, since their load changes it. Returns a function that
 * ends the sampling, and gives the factor from this machine's CPU seconds to the reference's.
 */
export const startCalibration = (): (() => number) => {
  const samples = [timeSearch()];
  const timer = setInterval(() => samples.push(timeSearch()), SAMPLE_INTERVAL_MS);
  return () => {
    clearInterval(timer);
    samples.push(timeSearch());
    return REFERENCE_SECONDS / samples.toSorted((a, b) => a - b)[samples.length >> 1]!;
  };
};
