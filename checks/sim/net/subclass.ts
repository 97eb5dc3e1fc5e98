/** Gives each life its own classes, so that a library's patches to prototypes end with the life. */

type Class = abstract new (...args: never) => object;

/** The key under which a server or an agent keeps its life. */
export const LIFE = Symbol("life");

const isInstance = Function.prototype[Symbol.hasInstance];

/**
 * Creates a constructor in the style of Node's own: it can be extended, called without `new`, and
 * applied to an existing object as `util.inherits` needs.
 * @param Real the class that it stands for. Instances of that pass `instanceof`, since Node creates
 *   some itself, and since its classes inherit from each other.
 * @param Shared supplies the methods. Its constructor and field initializers never run.
 */
export const subclass = <T extends Class, Args extends unknown[]>(
  Real: Class,
  Shared: T,
  initialize: (self: InstanceType<T>, ...args: Args) => void,
): new (...args: Args) => InstanceType<T> => {
  function Own(this: unknown, ...args: Args): unknown {
    const self = this instanceof Real ? this : Object.create(Own.prototype);
    initialize(self, ...args);
    return self;
  }
  function hasInstance(this: unknown, value: unknown): boolean {
    return isInstance.call(this === Own ? Real : this, value);
  }
  Object.setPrototypeOf(Own.prototype, Shared.prototype);
  Object.defineProperty(Own, "name", { value: Real.name });
  Object.defineProperty(Own, Symbol.hasInstance, { value: hasInstance });
  return Object.setPrototypeOf(Own, Shared);
};
