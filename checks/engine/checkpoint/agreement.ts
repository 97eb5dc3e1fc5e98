/**
 * Tests whether a restored search agrees with the model as this version of the checker runs it.
 * That detects what a digest of the sources cannot: a model that reads outside input, such as an
 * environment variable, or a change in the checker's semantics.
 */
import { attempt, InvalidModel } from "../../base/errors.ts";
import type { Search } from "../search/search.ts";
import { successors } from "../states/successors.ts";

/**
 * Recomputes the initial states, some rule calls and some successors of a restored search.
 * Describes the first difference from the checkpoint, or returns null. Only work that the saved
 * search has done is repeated, so no count changes.
 * @param samples the number of states to expand again.
 */
export const checkpointDisagreement = (search: Search, samples: number): string | null => {
  const { found, tables } = search;
  const { starts, size } = found;
  const isStart = (row: number): boolean => row < size && found.parentOf(row) < 0;
  const areSame = Iterator.from(starts).every(
    ({ columns }, row) => isStart(row) && found.rowOf(columns) === row,
  );
  if (!areSame || isStart(starts.length)) return "the initial states differ";

  const error = attempt(() => {
    for (const memo of [tables.steps, tables.joint, tables.history]) memo.rerunSample();
  });
  if (error instanceof InvalidModel) return `${error.rule} has another result`;

  const stride = Math.ceil((size - starts.length) / samples);
  for (let row = starts.length; row < size; row += stride) {
    const parent = found.parentOf(row);
    if (parent >= found.expanded) break;
    const next = new Set<number>();
    for (const { columns } of successors(tables, found.columns(parent)))
      next.add(found.rowOf(columns));
    if (next.has(-1) || !next.has(row))
      return `a state at depth ${found.levelOf(parent)} has other successors`;
  }
  return null;
};
