/**
 * Evaluates predicates on the whole orbit of a state, which symmetry reduction stores only once.
 * The values that predicates read have no schema by which to permute node ids, so each node's state
 * and inbox is mapped to the list of those values under all permutations.
 */
import type { Observation } from "../../../models/language/protocol.ts";
import type { Symmetry } from "../states/symmetry.ts";
import type { Tables } from "../states/tables.ts";
import { ListInterner } from "../../base/memory/list-interner.ts";
import { asymmetry } from "../../model/reductions.ts";
import {
  type Predicate,
  type ProjectedObservation,
  projectObservation,
  Projection,
} from "./projections.ts";

/** Under symmetry reduction, `holding` throws `NotReducible` if results differ within an orbit. */
export const observedIn = (
  tables: Tables,
  observation: Observation,
  predicates: readonly Predicate[],
): ProjectedObservation => {
  const plain = projectObservation(tables, observation, predicates);
  if (tables.symmetry === null) return plain;
  const { permutations } = tables.symmetry;
  const columns = plain.projections.map(({ column }) => column);
  /** For each node permutation, the position to which each observed part of the state moves. */
  const moves = permutations.map((to) => columns.map((from) => columns.indexOf(to[from] ?? from)));
  const orbits = columns.map((column, at) =>
    orbitsOf(
      tables.symmetry!,
      column,
      moves.map((to) => plain.projections[to[at]!]!),
    ),
  );
  const [inputs, results] = [new ListInterner(), [] as number[]];
  const holdingUnder = (number: number, states: readonly (readonly number[])[]): number => {
    const images = states.map((ids) => {
      const image = [...ids];
      for (const [at, id] of ids.entries())
        image[moves[number]![at]!] = orbits[at]!.lists[id]![number]!;
      return image;
    });
    return (results[inputs.intern(images.flat())] ??= plain.holding(...images));
  };
  const holding: ProjectedObservation["holding"] = (...states) => {
    const bits = holdingUnder(0, states);
    for (let number = 1; number < permutations.length; number++) {
      const differing = bits ^ holdingUnder(number, states);
      if (differing === 0) continue;
      const { name } = predicates[31 - Math.clz32(differing & -differing)]!;
      throw asymmetry(tables.instance, name, permutations[number]!);
    }
    return bits;
  };
  return { projections: orbits.map(({ projection }) => projection), holding };
};

/**
 * @param targets for each node permutation, the function that gives the value which predicates read
 * from the state component that `column` is moved to.
 */
const orbitsOf = (symmetry: Symmetry, column: number, targets: readonly Projection[]) => {
  const numbers = new ListInterner();
  /**
   * The interned lists. Each has, for every node permutation, the id of the value that predicates
   * read in the permuted state.
   */
  const lists: (readonly number[])[] = [];
  const projection = new Projection(column, (_, id) => {
    const seen = Array.from(symmetry.orbit(column, id), (image, at) => targets[at]!.idOf(image));
    const number = numbers.intern(seen);
    lists[number] ??= seen;
    return number;
  });
  return { projection, lists };
};
