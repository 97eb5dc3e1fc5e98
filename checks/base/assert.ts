/**
 * Checks an invariant of the checker itself. A typed array gives `undefined` for a wrong index, and
 * stores that as 0, so a broken invariant could otherwise end in a wrong verdict.
 * @param invariant what must be true, as a sentence.
 */
export function assert(holds: boolean, invariant: string): asserts holds {
  if (!holds) throw new Error(`an invariant of the checker is violated: ${invariant}`);
}
