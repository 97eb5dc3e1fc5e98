/**
 * Evaluates predicates on all permutations of a state, which a symmetric search stores as one.
 * Observed values have no schema by which to rename nodes in them, so each cell is projected to the
 * list of what is observed of all its images.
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

/** In a symmetric search, its `holding` throws `NotReducible` if an orbit has different results. */
export const observedIn = (
  tables: Tables,
  observation: Observation,
  predicates: readonly Predicate[],
): ProjectedObservation => {
  const plain = projectObservation(tables, observation, predicates);
  if (tables.symmetry === null) return plain;
  const { permutations } = tables.symmetry;
  const columns = plain.projections.map(({ column }) => column);
  /** By permutation and projection, the projection to which its column moves. */
  const moves = permutations.map((to) => columns.map((from) => columns.indexOf(to[from] ?? from)));
  const orbits = columns.map((column, at) =>
    orbitsOf(
      tables.symmetry!,
      column,
      moves.map((to) => plain.projections[to[at]!]!),
    ),
  );
  const [asked, results] = [new ListInterner(), [] as number[]];
  const holdingUnder = (number: number, states: readonly (readonly number[])[]): number => {
    const images = states.map((ids) => {
      const image = [...ids];
      for (const [at, id] of ids.entries())
        image[moves[number]![at]!] = orbits[at]!.lists[id]![number]!;
      return image;
    });
    return (results[asked.intern(images.flat())] ??= plain.holding(...images));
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

/** @param targets by permutation, the projection of the column to which this one moves. */
const orbitsOf = (symmetry: Symmetry, column: number, targets: readonly Projection[]) => {
  const numbers = new ListInterner();
  /** By id of the projection, and by permutation: the id of what is observed of the image. */
  const lists: (readonly number[])[] = [];
  const projection = new Projection(column, (_, id) => {
    const seen = Array.from(symmetry.orbit(column, id), (image, at) => targets[at]!.idOf(image));
    const number = numbers.intern(seen);
    lists[number] ??= seen;
    return number;
  });
  return { projection, lists };
};
