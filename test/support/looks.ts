/** Options with which a check looks for liveness violations early, even in a tiny search. */
import type { InternalCheckOptions } from "../../checks/analyses/check/options.ts";

/** @param divisor each early check covers the number of expanded states divided by this. */
export const eagerLiveness = (divisor: number): InternalCheckOptions => ({
  tuning: { earlyLiveness: { minStoredStates: 1, minCoveredStates: 1, divisor } },
});
