/** Runs a few short random schedules, for analyses that need some of a model's reachable steps. */
import { attempt } from "../../base/errors.ts";
import { Random } from "../../base/random.ts";
import { type Tables, tablesWithSampledLies } from "../../engine/states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import { drawSchedule } from "./draw.ts";
import { PathWalker } from "./walker.ts";

const MAX_STEPS = 100;
/** With traitors, the schedules end once this many distinct steps of nodes are memoised. */
const MAX_MEMOISED = 3_000;

/** Returns the tables that have memoised the steps of the schedules. */
export const sampleSchedules = (
  instance: Instance,
  { seed, runs, steps }: Readonly<Record<"seed" | "runs" | "steps", number>>,
  isOver: () => boolean,
): Tables => {
  // Without rounds, a simulation never lists forgeries, so there may be far too many to list here.
  const drawsLies = instance.traitors > 0 && !instance.inRounds;
  const walker = new PathWalker(
    instance,
    [],
    drawsLies ? tablesWithSampledLies(instance) : undefined,
  );
  const isDone = (): boolean => isOver() || (drawsLies && walker.tables.steps.size > MAX_MEMOISED);
  for (let run = 1; run <= runs && !isDone(); run++) {
    const drawing = { random: new Random(seed, run), steps: Math.min(steps, MAX_STEPS) };
    // Errors are ignored: these runs must not change a verdict.
    attempt(() => drawSchedule(walker, drawing, isDone));
  }
  return walker.tables;
};
