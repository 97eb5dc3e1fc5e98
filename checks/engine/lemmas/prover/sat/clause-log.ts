/** Logs every stated or derived clause with its reason. The proof is extracted from this log. */
import type { AtomLiteral, LemmaProof, LemmaReason, LemmaStep } from "../../lemma-proof.ts";

/** The position of a clause's first literal in `ClauseLog.arena`. */
export type ClauseRef = number;

export const NO_CLAUSE: ClauseRef = 0;

/** Header fields are offsets from a `ClauseRef`. `UnitPropagator` owns `WATCHED` and `RESUME`. */
const LENGTH = -1;
/** The header field with the XOR of the two watched literals, so that either gives the other. */
export const WATCHED = -2;
/**
 * The offset of a field in a clause's header. It holds the position at which the solver last
 * stopped looking for a positive literal to watch, so that the next scan resumes there.
 */
export const RESUME = -3;
const REASON = -4;
const HEADER_SIZE = 4;

export class ClauseLog {
  /** For each clause: its header, and its literals, which may be reordered. */
  arena = new Int32Array(1024);
  #size = 0;
  readonly #reasons: (LemmaReason | null)[] = [];

  /** @param reason null for a clause that is only assumed, on which no proof may rely. */
  append(literals: readonly AtomLiteral[], reason: LemmaReason | null): ClauseRef {
    const clause = this.#size + HEADER_SIZE;
    this.#size = clause + literals.length;
    if (this.#size > this.arena.length) {
      const old = this.arena;
      this.arena = new Int32Array(2 * this.#size);
      this.arena.set(old);
    }
    this.arena[clause + REASON] = this.#reasons.push(reason) - 1;
    this.arena[clause + LENGTH] = literals.length;
    for (let at = 0; at < literals.length; at++) this.arena[clause + at] = literals[at]!;
    return clause;
  }

  /** The position after the clause's last literal. */
  end(clause: ClauseRef): number {
    return clause + this.arena[clause + LENGTH]!;
  }

  literals(clause: ClauseRef): AtomLiteral[] {
    const literals = [];
    for (let at = clause, end = this.end(clause); at < end; at++) literals.push(this.arena[at]!);
    return literals;
  }

  /** Trims the log to a proof: the refutations, and all clauses from which they are derived. */
  proofOf(refutations: readonly (ClauseRef | null)[], poll: () => void): LemmaProof {
    const used = new Set(refutations.filter((clause) => clause !== null));
    let visits = 0;
    for (const clause of used) {
      if (++visits % 1024 === 0) poll();
      const reason = this.#reason(clause);
      if (reason.kind === "image") used.add(reason.of);
      if (reason.kind === "resolution") for (const hint of reason.hints) used.add(hint);
    }

    const stepOfReason = new Int32Array(this.#reasons.length);
    const stepOf = (clause: ClauseRef) => stepOfReason[this.arena[clause + REASON]!]!;
    const steps = Array.from(Int32Array.from(used).toSorted(), (ref, step): LemmaStep => {
      if (step % 1024 === 1023) poll();
      stepOfReason[this.arena[ref + REASON]!] = step;
      const [reason, clause] = [this.#reason(ref), this.literals(ref)];
      if (reason.kind === "image") return { clause, ...reason, of: stepOf(reason.of) };
      if (reason.kind !== "resolution") return { clause, ...reason };
      return { clause, kind: "resolution", hints: reason.hints.map(stepOf) };
    });
    return { steps, refutations: refutations.map((ref) => (ref === null ? null : stepOf(ref))) };
  }

  #reason(clause: ClauseRef): LemmaReason {
    const reason = this.#reasons[this.arena[clause + REASON]!];
    if (!reason) throw new Error("a proof relies on a clause that was only assumed");
    return reason;
  }
}
