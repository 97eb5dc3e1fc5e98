/** Finds where nothing but time passes in a run. */
import type { ActionKind } from "../../results/trace.ts";

/** The maximal stretches of consecutive elapses, each from its first index to just past its last. */
export const stretchesOfTime = (
  kinds: readonly ActionKind[],
): readonly (readonly [from: number, to: number])[] => {
  const stretches: [number, number][] = [];
  for (const [at, kind] of kinds.entries()) {
    if (kind !== "elapse") continue;
    if (kinds[at - 1] === "elapse") stretches.at(-1)![1] = at + 1;
    else stretches.push([at, at + 1]);
  }
  return stretches;
};
