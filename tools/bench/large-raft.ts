/** Raft with five servers, at the sizes that the benchmarks of lemmas add to the catalogue's. */
import type { Model } from "../../models/language/protocol.ts";

/** @param raft the catalogue's model, from the sources or from a build. */
export const largeRaft = (raft: Model): Model => {
  const { method: _, ...five } = raft.scenarios["five-by-lemmas"]!;
  const threeTerms = (commands: number) => ({
    ...five,
    limits: { ...five.limits, ElectionTimeout: 3, Command: commands },
  });
  return {
    ...raft,
    scenarios: {
      restarts: { ...five, faults: { crash: Infinity, restart: Infinity } },
      "three-terms": { ...threeTerms(1), outOfReach: ["commits-for-another"] },
      "three-terms-two-commands": threeTerms(2),
    },
    bugs: {},
  };
};
