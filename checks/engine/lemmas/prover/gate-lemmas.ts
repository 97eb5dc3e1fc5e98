/** Encodes threshold gates as clauses. A large gate's clauses are added lazily, once violated. */
import { choose, subsetsOfSize } from "../../../base/combinatorics.ts";
import { type AtomId, type AtomSource, TRUE_ATOM } from "../local-system.ts";
import type { LocalLemma } from "./sat/literals.ts";

const MAX_CLAUSES = 130;

const subsetsIfFew = (among: readonly AtomId[], size: number): readonly (readonly AtomId[])[] => {
  if (size <= 0) return [[]];
  if (size === 1) return among.map((atom) => [atom]);
  if (size === among.length) return [among];
  return choose(among.length, size) <= MAX_CLAUSES ? subsetsOfSize(among, size) : [];
};

/** The lemmas that define the small gates. */
export function* gateDefinitions(atoms: readonly AtomSource[]): Generator<LocalLemma> {
  for (const [gate, source] of atoms.entries()) {
    if (gate === TRUE_ATOM || source.kind !== "gate") continue;
    const { among, count } = source;
    const reason = { kind: "gate", gate } as const;
    for (const conclusions of subsetsIfFew(among, among.length - count + 1))
      yield { premises: [gate], conclusions, reason };
    for (const premises of subsetsIfFew(among, count))
      yield { premises, conclusions: [gate], reason };
  }
}

/**
 * Returns false inputs of a gate, of which at least one must be true for the gate to be true.
 * Returns null if enough inputs are true already, or if the atom is no gate.
 */
export const missingInputs = (source: AtomSource, isTrue: Uint8Array): AtomId[] | null => {
  if (source.kind !== "gate") return null;
  const missing = source.among.filter((atom) => isTrue[atom] === 0);
  const size = Math.max(0, source.among.length - source.count + 1);
  return missing.length < size ? null : missing.slice(0, size);
};
