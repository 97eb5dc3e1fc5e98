/** Derives clauses from the implication graph of an assignment. */
import type { AtomLiteral } from "../../lemma-proof.ts";
import { type ClauseLog, type ClauseRef, NO_CLAUSE } from "./clause-log.ts";
import type { UnitPropagator } from "./propagator.ts";

/** How many antecedents deep the minimisation of a learnt clause looks. */
const MAX_DEPTH = 30;

export class ConflictAnalysis {
  /** By variable: in how many conflicts it has taken part while true. */
  readonly activity: Float32Array;
  readonly #log: ClauseLog;
  readonly #state: UnitPropagator;
  /** By variable: `#epoch` if the current walk has seen it; `-#epoch` if it is not redundant. */
  readonly #marks: Int32Array;
  #epoch = 0;

  constructor(log: ClauseLog, state: UnitPropagator) {
    this.activity = new Float32Array(state.levels.length);
    this.#log = log;
    this.#state = state;
    this.#marks = new Int32Array(state.levels.length);
  }

  /**
   * Returns the minimised first-UIP clause, sorted by descending decision level, and bumps the
   * variables that took part in the conflict.
   */
  analyse(conflict: ClauseRef): AtomLiteral[] {
    const { trail, levels, antecedents, level, queue } = this.#state;
    const { arena } = this.#log;
    const epoch = ++this.#epoch;
    const seen: number[] = [];
    const earlier: AtomLiteral[] = [];
    let [clause, position, unresolved] = [conflict, trail.length, 0];
    do {
      for (let at = clause, end = this.#log.end(clause); at < end; at++) {
        const variable = arena[at]! >> 1;
        if (this.#marks[variable] === epoch || levels[variable] === 0) continue;
        this.#marks[variable] = epoch;
        seen.push(variable);
        this.activity[variable]! += arena[at]! & 1;
        if (levels[variable] === level) unresolved++;
        else earlier.push(arena[at]!);
      }
      do position--;
      while (this.#marks[trail[position]! >> 1] !== epoch);
      clause = antecedents[trail[position]! >> 1]!;
    } while (--unresolved > 0);

    queue.bump(seen);
    const needed = earlier.filter((literal) => !this.#isRedundant(literal >> 1, 0));
    return [trail[position]! ^ 1, ...needed.toSorted((a, b) => levels[b >> 1]! - levels[a >> 1]!)];
  }

  /**
   * Resolves `start` with antecedents until only the `kept` literals and negated decisions remain,
   * and logs the resolvent. All literals of `start` over other variables than `kept` must be false.
   */
  resolve(start: ClauseRef, kept: readonly AtomLiteral[]): ClauseRef {
    const { arena } = this.#log;
    const epoch = ++this.#epoch;
    const literals = [...kept];
    for (const literal of kept) this.#marks[literal >> 1] = epoch;

    // In depth-first post-order, each hint follows the hints that make it a unit clause.
    const hints: ClauseRef[] = [];
    const clauses = [start];
    const cursors = [start];
    while (clauses.length > 0) {
      const end = this.#log.end(clauses[clauses.length - 1]!);
      let at = cursors.pop()!;
      while (at < end && this.#marks[arena[at]! >> 1] === epoch) at++;
      if (at === end) {
        hints.push(clauses.pop()!);
        continue;
      }
      this.#marks[arena[at]! >> 1] = epoch;
      cursors.push(at + 1);
      const antecedent = this.#state.antecedents[arena[at]! >> 1]!;
      if (antecedent === NO_CLAUSE) literals.push(arena[at]!);
      else {
        clauses.push(antecedent);
        cursors.push(antecedent);
      }
    }
    return this.#log.append(literals, { kind: "resolution", hints });
  }

  /** Whether the variables of the learnt clause imply this variable, which is then redundant. */
  #isRedundant(variable: number, depth: number): boolean {
    const clause = this.#state.antecedents[variable]!;
    if (clause === NO_CLAUSE || depth > MAX_DEPTH) return false;
    for (let at = clause, end = this.#log.end(clause); at < end; at++) {
      const cause = this.#log.arena[at]! >> 1;
      const mark = this.#marks[cause];
      if (cause === variable || mark === this.#epoch || this.#state.levels[cause] === 0) continue;
      const isRedundant = mark !== -this.#epoch && this.#isRedundant(cause, depth + 1);
      this.#marks[cause] = isRedundant ? this.#epoch : -this.#epoch;
      if (!isRedundant) return false;
    }
    return true;
  }
}
