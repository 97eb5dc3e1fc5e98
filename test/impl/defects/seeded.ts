/** Defects that only running shows. Both the simulator and `cluster --chaos` must find each. */
import type { Mutation } from "./defect.ts";

/** `part` is the file in `impl`, and `breaks` the simulated world's properties that may show it. */
export const SEEDED_DEFECTS: readonly (Mutation & { part: string; breaks: RegExp })[] = [
  {
    name: "an answer before the sync",
    part: "runtime/storage/log.ts",
    find: "this.#enqueue({ records, synced });",
    replace: "this.#enqueue({ records, synced: () => {} }); synced();",
    breaks: /same entries|linearizable/,
  },
  {
    name: "a missing folder sync",
    part: "runtime/storage/log.ts",
    find: "return this.#options.disk.syncFolder(this.#options.folder);",
    replace: "",
    breaks: /same entries|linearizable|uncaught/,
  },
  {
    name: "a repeated forwarded write",
    part: "services/replica-state.ts",
    find: " || this.#batches.has(batch)",
    replace: "",
    breaks: /applied twice/,
  },
];
