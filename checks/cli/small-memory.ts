/** Tunes V8 for a small memory footprint, for commands whose data is smaller than V8's overhead. */
import { setFlagsFromString } from "node:v8";

/** Sets V8 flags for the whole process. `npm run bench -- --only histories` measures the effect. */
export const preferSmallMemory = (): void => {
  // By default, V8's young generation grows by 30 MiB once a few MiB of objects have survived.
  setFlagsFromString("--semi-space-growth-factor=1");
  // Each JIT thread retains the memory of its largest compilation, which inlining inflates.
  setFlagsFromString("--no-turbo-inlining");
  // Makes V8 collect the old generation sooner.
  setFlagsFromString("--optimize-for-size");
};
