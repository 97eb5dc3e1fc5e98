/** Makes V8 spend less memory, for a command whose own data are smaller than V8's reserves. */
import { setFlagsFromString } from "node:v8";

/** Applies to the whole process, until its end. `npm run bench -- --only histories` measures it. */
export const preferSmallMemory = (): void => {
  // The young generation grows by 30 MiB once a few MiB of new objects have survived.
  setFlagsFromString("--semi-space-growth-factor=1");
  // Each compiler thread keeps the memory that its largest function has needed.
  setFlagsFromString("--no-turbo-inlining");
  // Collects the old generation sooner.
  setFlagsFromString("--optimize-for-size");
};
