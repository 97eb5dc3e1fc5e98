import * as fc from "fast-check";

/** Returns the first generated value that fails a predicate, after fast-check has shrunk it. */
export const shrunk = async <T>(
  values: fc.Arbitrary<T>,
  holds: (value: T) => boolean,
): Promise<T> => {
  const found = Promise.withResolvers<T>();
  const report: fc.Plugin<[T]> = () => ({
    onAllRunsComplete: ({ counterexample }) =>
      counterexample === null
        ? found.reject(new Error("the predicate holds for every generated value"))
        : found.resolve(counterexample[0]),
  });
  const options = { seed: 1, numRuns: 1_000, noDefaultPlugins: true, plugins: [report] };
  await Promise.all([fc.assert(fc.property(values, holds), options), found.promise]);
  return found.promise;
};
