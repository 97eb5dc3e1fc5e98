/** The images of clauses under a system's symmetries. */
import { fmix32 } from "../../../base/random.ts";
import type { AtomLiteral } from "../lemma-proof.ts";
import type { AtomRenaming } from "../local-system.ts";
import type { ClauseLog, ClauseRef } from "./sat/clause-log.ts";

/**
 * The most clauses that are added for an orbit, which can have n! of them. The prover derives an
 * omitted clause itself if it needs it.
 */
const MAX_ORBIT = 1000;

/** A hash of 52 bits that ignores the order of the literals. */
const hashOf = (literals: readonly AtomLiteral[]): number => {
  let low = 0;
  let high = 0;
  for (const literal of literals) {
    low = (low + fmix32(literal + 1)) | 0;
    high = (high + fmix32(~literal)) | 0;
  }
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
};

/**
 * A set of clauses with their symmetric images, keyed by hash. A collision is sound: it only loses
 * an image.
 */
export class ClauseOrbits {
  readonly #log: ClauseLog;
  readonly #symmetries: readonly AtomRenaming[];
  readonly #known = new Map<number, ClauseRef>();

  constructor(log: ClauseLog, symmetries: readonly AtomRenaming[]) {
    this.#log = log;
    this.#symmetries = symmetries;
  }

  /** Returns the known clause with these literals, or null. */
  find(literals: readonly AtomLiteral[]): ClauseRef | null {
    const clause = this.#known.get(hashOf(literals));
    if (clause === undefined) return null;
    return this.#log.literals(clause).every((literal) => literals.includes(literal))
      ? clause
      : null;
  }

  /** Adds a clause's orbit, and returns the new clauses in it. */
  add(clause: ClauseRef): ClauseRef[] {
    const original = this.#log.literals(clause);
    if (this.find(original) !== null) return [];
    this.#known.set(hashOf(original), clause);
    const orbit = [clause];
    for (const of of orbit) {
      if (orbit.length >= MAX_ORBIT) break;
      const literals = this.#log.literals(of);
      this.#symmetries.forEach((renaming, symmetry) => {
        // The prover's selector variable is no atom, and maps to itself.
        const image = literals.map(
          (literal) => 2 * (renaming[literal >> 1] ?? literal >> 1) + (literal & 1),
        );
        const hash = hashOf(image);
        if (this.#known.has(hash)) return;
        orbit.push(this.#log.append(image, { kind: "image", of, symmetry }));
        this.#known.set(hash, orbit.at(-1)!);
      });
    }
    return orbit;
  }
}
