/** The interface of the reductions that infer a fact about messages while the search runs. */
import type { Tables } from "../../states/tables.ts";
import type { Pair } from "./fixpoint.ts";

/**
 * A claim about a message in a local state of its receiver, made from what the search has seen so
 * far. More knowledge can refute a claim, and never establishes one that was denied.
 */
export interface Inference {
  holds(local: number, envelope: number): boolean;
  /** Forgets the claims made so far, so that `holds` decides them from current knowledge. */
  refresh(): void;
}

/**
 * Returns a function that applies each generator of the symmetry group to a pair. A stored state
 * stands for its whole orbit, so a claim must hold for these images too.
 */
export const imagesIn = ({ symmetry, envelopes }: Tables) => {
  const generators = symmetry?.generators ?? [];
  return (local: number, envelope: number): readonly Pair[] =>
    generators.map((images) => [
      images.localOf(envelopes.receiver(envelope), local),
      images.envelopeOf(envelope),
    ]);
};
