/** Seeded randomness. Each life has its own generator. */
import type { Patches } from "../kernel/patch.ts";

export const patchRandomness = (patches: Patches): void => {
  patches.method(Math, "random", (life) => life.random.next());
};
