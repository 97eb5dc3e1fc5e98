/**
 * Lets a run die in V8's young generation. Getters of object literals, and function literals that
 * are assigned to properties, are pretenured: one of them makes its whole run survive each scavenge.
 */

/** Wraps a function literal on the right of an assignment. */
export const young = <T extends Function>(literal: T): T => literal;

const READ = Symbol("read");

function get(this: { [READ]: () => unknown }): unknown {
  return this[READ]();
}

/** Gives an object its only getter, with an accessor that all runs share. */
export const withGetter = <T, K extends keyof T>(key: K, read: () => T[K], rest: Omit<T, K>): T => {
  (rest as { [READ]?: unknown })[READ] = read;
  return Object.defineProperty(rest, key, { get, enumerable: true, configurable: true }) as T;
};
