/** Builds a predicate's truth table, and covers its violations greedily by prime implicants. */
import { range } from "../../../base/collections.ts";
import type { ValueCube } from "./goal-context.ts";

const [HOLDS, VIOLATES, COVERED] = [0, 1, 2];

export const tupleCount = (sizes: readonly number[]): number => sizes.reduce((a, b) => a * b, 1);

/**
 * Returns cubes whose union is exactly the set of violating tuples.
 * @param sizes the number of values of each input.
 */
export const cubesByTable = (
  sizes: readonly number[],
  violates: (tuple: readonly number[]) => boolean,
  poll: () => void,
): readonly ValueCube[] => {
  const strides = sizes.map((_, at) => tupleCount(sizes.slice(0, at)));
  const tupleAt = (row: number) => sizes.map((size, at) => Math.floor(row / strides[at]!) % size);
  const table = new Uint8Array(tupleCount(sizes)).map((_, row) =>
    violates(tupleAt(row)) ? VIOLATES : HOLDS,
  );

  const widened = (start: number): ValueCube => {
    const tuple = tupleAt(start);
    const cube: (readonly number[] | null)[] = tuple.map((value) => [value]);
    let rows = [start];
    // Make inputs "don't care" before widening the rest, so that a goal mentions few nodes.
    for (const mustDrop of [true, false])
      for (const [at, size] of sizes.entries()) {
        if (cube[at] === null) continue;
        const shiftTo = (value: number): number => (value - tuple[at]!) * strides[at]!;
        const values = range(size).filter((value) =>
          rows.every((row) => table[row + shiftTo(value)] !== HOLDS),
        );
        if (mustDrop && values.length < size) continue;
        cube[at] = values.length === size ? null : values;
        const wider: number[] = [];
        for (const shift of values.map(shiftTo)) for (const row of rows) wider.push(row + shift);
        rows = wider;
      }
    for (const row of rows) table[row] = COVERED;
    return cube;
  };

  const cubes: ValueCube[] = [];
  for (let row = table.indexOf(VIOLATES); row >= 0; row = table.indexOf(VIOLATES, row)) {
    poll();
    cubes.push(widened(row));
  }
  return cubes;
};
