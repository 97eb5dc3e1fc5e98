/** A helper that both a rule and a property of `lock.ts` call. */
export const isInside = (phase: string): boolean => phase !== "idle" && phase === "inside";
