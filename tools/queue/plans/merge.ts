/** The test files of `.ci/run`: the gate, which always runs whole, and then the rotation. */
import { GATE } from "../../../test/gate.ts";
import { MUTANTS } from "../../../test/mutants/catalogue.ts";
import { cheapestFirst, type Costs, secondsOf } from "../costs.ts";
import { changedFirst, shuffled } from "../order.ts";
import type { Queue } from "../run-tests.ts";
import { onlyNodeFirst } from "../test-files.ts";
import { quickFiles } from "./quick.ts";

/** In recorded CPU seconds, which include the overhead of recording footprints. */
export const GATE_BUDGET = 3_800;
/** A costlier file is left to the rotation, if its only claim to the gate is that it detects a mutant. */
const MAX_DETECTOR_SECONDS = 5;

/**
 * The gate has the files of `npm test`, those that `test/gate.ts` lists, the cheap ones that
 * detect a mutant, and those without a recorded cost.
 */
export const gateFiles = (all: readonly string[], costs: Costs): readonly string[] => {
  const detectors = MUTANTS.flatMap(({ tests }) => tests).filter(
    (file) => secondsOf([file], costs) <= MAX_DETECTOR_SECONDS,
  );
  const named = new Set([...quickFiles(all, costs), ...detectors]);
  const isInGate = (file: string): boolean =>
    named.has(file) || !costs.has(file) || GATE.some((path) => file.startsWith(path));
  // The costliest files start first, and those that need only Node adjoin the rotation's.
  return onlyNodeFirst(cheapestFirst(all.filter(isInGate), costs)).toReversed();
};

/**
 * The rotation has the files that need only Node, which are cheap, and then the others. Each kind
 * begins with its changed files, and the seed shuffles the rest.
 */
export const mergeQueue = (
  all: readonly string[],
  costs: Costs,
  { seed, changed }: { readonly seed: number; readonly changed: readonly string[] },
): Queue => {
  const gate = gateFiles(all, costs);
  const others = all.filter((file) => !gate.includes(file));
  return { required: gate, optional: onlyNodeFirst(changedFirst(shuffled(others, seed), changed)) };
};
