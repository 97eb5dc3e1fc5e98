/** A computation that yields wherever it can pause, so that its caller can handle signals. */
export type Work<T = void> = Generator<void, T, void>;

export const memoised = <T>(compute: (key: number) => T): ((key: number) => T) => {
  const known = new Map<number, T>();
  return (key) => known.get(key) ?? known.set(key, compute(key)).get(key)!;
};
