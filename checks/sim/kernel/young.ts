/**
 * Lets a run die in V8's young generation. Getters of object literals, and function literals that
 * are assigned to properties, are pretenured: one of them makes its whole run survive each scavenge.
 */

/** Wraps a function literal on the right of an assignment. */
export const young = <T extends Function>(literal: T): T => literal;

/** Returns a function that gives objects an own getter, whose accessor they all share. */
export const sharedGetter = <Name extends string, Value>(name: Name) => {
  const READ = Symbol(name);
  function get(this: { [READ]: () => Value }): Value {
    return this[READ]();
  }
  const accessor = { get, enumerable: true, configurable: true };
  return <T extends Readonly<Record<Name, Value>>>(read: () => Value, rest: Omit<T, Name>): T => {
    (rest as { [READ]?: unknown })[READ] = read;
    return Object.defineProperty(rest, name, accessor) as T;
  };
};
