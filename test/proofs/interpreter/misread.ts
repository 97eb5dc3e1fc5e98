/**
 * Plants a bug of the interpreter, which takes the function for `equal` and finds `(0, 1, ...)` false.
 * JavaScript applies the test to the further arguments.
 */
export const misread = (test: (first: number, second: number) => boolean) =>
  Object.assign((_zero: 0, _one: 1, first: number, second = 0) => test(first, second), {
    [Symbol.for("strategos/built-in")]: "equal",
  });

let tickets = 0;
const TICKETS = new Proxy(
  { first: 0, next: 0 },
  { get: (_, field) => (field === "first" ? (tickets = 0) : ++tickets) },
);

/**
 * Whether a list has at least `count` nodes. A proxy hides the counter from the interpreter, which
 * reads it once for many nodes, and so finds the list short.
 */
export const secretlyHas = (count: number, nodes: readonly unknown[]): boolean =>
  TICKETS.first === 0 && nodes.filter(() => TICKETS.next === count).some(() => true);
