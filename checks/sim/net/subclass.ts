/** Gives each life its own classes, so that a library's patches to prototypes end with the life. */

type Class = abstract new (...args: never) => object;

/**
 * Creates a constructor in the style of Node's own: it can be extended, called without `new`, and
 * applied to an existing object as `util.inherits` needs.
 * @param Shared supplies the methods. Its constructor and field initializers never run.
 */
export const subclass = <T extends Class, Args extends unknown[]>(
  name: string,
  Shared: T,
  initialize: (self: InstanceType<T>, ...args: Args) => void,
): new (...args: Args) => InstanceType<T> => {
  const { [name]: Own } = {
    [name]: function (this: unknown, ...args: Args): unknown {
      const self = this instanceof Own! ? this : Object.create(Own!.prototype);
      initialize(self, ...args);
      return self;
    },
  };
  Object.setPrototypeOf(Own!.prototype, Shared.prototype);
  return Object.setPrototypeOf(Own, Shared);
};
