/** Literals and clauses over atoms. */
import type { AtomLiteral, LemmaReason } from "../../lemma-proof.ts";
import type { AtomId } from "../../local-system.ts";

export const positiveLiteral = (atom: AtomId): AtomLiteral => 2 * atom;

export const negativeLiteral = (atom: AtomId): AtomLiteral => 2 * atom + 1;

/** If all premises are true at the end of a run, so is some conclusion. */
export interface LocalLemma {
  readonly premises: readonly AtomId[];
  readonly conclusions: readonly AtomId[];
  readonly reason: LemmaReason;
}

export const clauseOfLemma = ({ premises, conclusions }: LocalLemma): AtomLiteral[] => [
  ...new Set([...premises.map(negativeLiteral), ...conclusions.map(positiveLiteral)]),
];
