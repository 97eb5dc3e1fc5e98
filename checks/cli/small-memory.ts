/** Tunes V8 for a small memory footprint, for commands whose live data is small. */
import { statSync } from "node:fs";
import { setFlagsFromString } from "node:v8";
import { orNull } from "../base/values.ts";

/** Above this many bytes of input, a small heap saves little of the total, and costs much time. */
const SMALL_INPUT = 2 ** 21;

/**
 * Sets V8 flags for the whole process; others if the arguments name a large input.
 * `npm run bench -- --only histories` measures the effect.
 */
export const preferSmallMemory = (args: readonly string[]): void => {
  // Each JIT thread retains the memory of its largest compilation, which inlining inflates. On
  // histories, inlining also costs more time than it saves.
  setFlagsFromString("--no-turbo-inlining");
  // A large input needs the whole young generation anyway, and each step towards it costs a GC.
  if (args.reduce((sum, word) => sum + bytesOf(word), 0) > SMALL_INPUT)
    return setFlagsFromString("--semi-space-growth-factor=16");
  // By default, V8's young generation grows by 30 MiB once a few MiB of objects have survived.
  setFlagsFromString("--semi-space-growth-factor=1");
  // Makes V8 collect the old generation sooner.
  setFlagsFromString("--optimize-for-size");
};

/** By default, V8 lets a heap grow to four times its live data before it collects again. */
export const limitHeapGrowth = (): void => setFlagsFromString("--heap-growing-percent=80");

/** The size of the input that an argument names; infinite if only reading it would tell. */
const bytesOf = (word: string): number => {
  if (word === "-" || word.endsWith(".gz")) return Infinity;
  const stats = orNull(() => statSync(word));
  // An option, its value, or a mistake that the command will report.
  if (stats === null) return 0;
  return stats.isFile() ? stats.size : Infinity;
};
