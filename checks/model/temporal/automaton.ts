/**
 * Translates an LTL formula into a transition-based generalised Büchi automaton (Couvreur, 1999).
 *
 * A state of the automaton is a set of *obligations*: temporal subformulas that the rest of the run
 * must satisfy. Each has the form `p U q` or `p W q`, and expands to "q holds now, or else p holds
 * now and the obligation passes to the next state". A run is accepted unless it postpones some `U`
 * forever. For example, `<>q` is `true U q`: its state loops while postponing the obligation, and
 * moves to the empty set, which accepts everything, when q holds.
 */
import { distinctBy } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { grouped } from "../../base/text.ts";
import { type Ltl, ltlText, expandLeadsTo } from "./formula.ts";

/** The maximum number of temporal subformulas, so that a set of them fits into one bit mask. */
const MAX_OBLIGATIONS = 30;
const MAX_STATES = 256;
const MAX_TRANSITIONS = 10_000;

/**
 * One way to satisfy a formula: a condition on the current state, and what must hold afterwards.
 */
interface Term {
  /** A bit mask of the predicates that must be true in the current state. */
  readonly needs: number;
  /** A bit mask of the predicates that must be false in the current state. */
  readonly forbids: number;
  /** A bit mask of the temporal subformulas that must hold from the next state on. */
  readonly next: number;
}

export interface BuchiMove {
  readonly to: number;
  /**
   * A bit mask of the subformulas `p U q` that still wait for `q` after this transition. A run is
   * accepted only if no such subformula waits forever.
   */
  readonly postponed: number;
}

export class Buchi {
  /**
   * For each automaton state, the bit mask of the temporal subformulas that the rest of the run
   * must satisfy. The initial state 0 stands for the whole formula, and has -1 instead.
   */
  readonly #states = [-1];
  readonly #terms: (readonly (Term & BuchiMove)[])[] = [];
  readonly #obligations = new Obligations();
  readonly #moves = new Map<number, readonly BuchiMove[]>();

  /** @throws UsageError if the automaton is too large. */
  constructor(formula: Ltl) {
    const initial = this.#obligations.termsOf(formula, true);
    let transitions = 0;
    for (const set of this.#states) {
      const terms = set < 0 ? initial : this.#obligations.termsOfAll(set);
      transitions += terms.length;
      if (transitions > MAX_TRANSITIONS) throw tooLarge();

      this.#terms.push(
        terms.map((term) => ({
          ...term,
          to: this.#internState(term.next),
          postponed: term.next & this.conditions,
        })),
      );
    }
  }

  #internState(next: number): number {
    const set = this.#obligations.withoutImplied(next);
    if (!this.#states.includes(set)) this.#states.push(set);
    if (this.#states.length > MAX_STATES) throw tooLarge();
    return this.#states.indexOf(set);
  }

  get size(): number {
    return this.#states.length;
  }

  /** A bit mask of all acceptance conditions. */
  get conditions(): number {
    return this.#obligations.untils;
  }

  /** Whether every run from a state is accepted. */
  acceptsAll(state: number): boolean {
    return this.#states[state] === 0;
  }

  /**
   * Whether an automaton state requires a weak-until subformula, such as "always p", which may take
   * an infinite run to confirm.
   *
   * Only such states, and the state that requires nothing, can lie on an accepting cycle. The
   * reason is that a state's outermost subformula never returns once it is fulfilled, so on a cycle
   * it stays unfulfilled forever. That is accepted for a weak until, but not for a strong until
   * such as "eventually q".
   */
  isPending(state: number): boolean {
    return state > 0 && (this.#states[state]! & ~this.conditions) !== 0;
  }

  /**
   * Returns the transitions that an automaton state can take. A transition is omitted if another
   * transition demands less of the rest of the run. For example, a transition to the subformulas
   * {A} makes a transition to {A, B} redundant.
   * @param letter the bit mask of the predicates that are true in the model's current state.
   */
  moves(state: number, letter: number): readonly BuchiMove[] {
    return this.#moves.getOrInsertComputed(letter * this.size + state, () => {
      let kept: (Term & BuchiMove)[] = [];
      for (const term of this.#terms[state]!) {
        if ((letter & term.needs) !== term.needs || (letter & term.forbids) !== 0) continue;
        if (kept.some((other) => isWeaker(other, term))) continue;
        kept = [...kept.filter((other) => !isWeaker(term, other)), term];
      }
      return kept;
    });
  }
}

const isWeaker = (term: Term, other: Term): boolean => (term.next & ~other.next) === 0;

const tooLarge = (): UsageError =>
  new UsageError(
    `its automaton is too large: the limits are ${MAX_OBLIGATIONS} temporal operators, ` +
      `${MAX_STATES} states and ${grouped(MAX_TRANSITIONS)} transitions; split it into several properties`,
  );

const TRUE_TERM: Term = { needs: 0, forbids: 0, next: 0 };

/**
 * Computes the AND of two formulas in disjunctive normal form: (a or b) and c gives (a and c) or (b
 * and c). Contradictory and duplicate terms are dropped.
 */
const conjoin = (leftTerms: readonly Term[], rightTerms: readonly Term[]): readonly Term[] => {
  if (leftTerms.length * rightTerms.length > MAX_TRANSITIONS) throw tooLarge();
  const terms = leftTerms.flatMap((term) =>
    rightTerms.map((other) => ({
      needs: term.needs | other.needs,
      forbids: term.forbids | other.forbids,
      next: term.next | other.next,
    })),
  );
  return distinctBy(
    terms.filter(({ needs, forbids }) => (needs & forbids) === 0),
    ({ needs, forbids, next }) => `${needs} ${forbids} ${next}`,
  );
};

/**
 * Assigns a bit to each temporal subformula, and expands formulas into terms: what must hold in the
 * current state, and which subformulas must hold from the next state on.
 */
class Obligations {
  /** A bit mask of the strong-until subformulas `p U q`, whose `q` must eventually hold. */
  untils = 0;
  readonly #known = new Map<string, { bit: number; terms: readonly Term[]; implies: number }>();

  /**
   * Expands a formula into a disjunction of terms.
   * @param isTrue false to expand the negation of the formula instead.
   */
  termsOf(formula: Ltl, isTrue: boolean): readonly Term[] {
    if (formula.op === "atom")
      return [{ ...TRUE_TERM, [isTrue ? "needs" : "forbids"]: formula.bit }];
    if ("of" in formula) {
      if (formula.op === "!") return this.termsOf(formula.of, !isTrue);
      const operand = this.termsOf(formula.of, isTrue);
      return (formula.op === "<>") === isTrue
        ? this.#until(keyOf(formula, isTrue), [TRUE_TERM], operand, true)
        : this.#until(keyOf(formula, isTrue), operand, [], false, keyOf(formula.of, isTrue));
    }

    const { op } = formula;
    if (op === "~>") return this.termsOf(expandLeadsTo(formula.left, formula.right), isTrue);
    const left = this.termsOf(formula.left, op === "=>" ? !isTrue : isTrue);
    const right = this.termsOf(formula.right, isTrue);
    if (op !== "U" && op !== "W")
      return (op === "&&") === isTrue ? conjoin(left, right) : [...left, ...right];

    // !(p U q) is !q W (!p && !q), and !(p W q) is !q U (!p && !q).
    return isTrue
      ? this.#until(keyOf(formula, isTrue), left, right, op === "U")
      : this.#until(keyOf(formula, isTrue), right, conjoin(left, right), op === "W");
  }

  /**
   * Registers `p U q` (if `isStrong`) or `p W q`, and returns its expansion: either `q` holds, or
   * `p` holds and the whole formula holds again in the next state.
   * @param implied the key of a subformula that this formula implies, as `[]p` implies `p`.
   */
  #until(key: string, p: readonly Term[], q: readonly Term[], isStrong: boolean, implied = "") {
    return this.#known.getOrInsertComputed(key, () => {
      if (this.#known.size === MAX_OBLIGATIONS) throw tooLarge();
      const bit = 1 << this.#known.size;
      if (isStrong) this.untils |= bit;
      const implies = this.#known.get(implied)?.bit ?? 0;
      return { bit, terms: [...q, ...conjoin(p, [{ ...TRUE_TERM, next: bit }])], implies };
    }).terms;
  }

  termsOfAll(set: number): readonly Term[] {
    return this.#membersOf(set).reduce((all, { terms }) => conjoin(all, terms), [
      TRUE_TERM,
    ] as readonly Term[]);
  }

  /**
   * Removes from a set of subformulas those that another member implies. For example, `[]<>p`
   * implies `<>p`, so a conjunction of n such formulas needs one automaton state instead of 2^n.
   */
  withoutImplied(set: number): number {
    return this.#membersOf(set).reduce((rest, { implies }) => rest & ~implies, set);
  }

  #membersOf(set: number) {
    return [...this.#known.values()].filter(({ bit }) => (set & bit) !== 0);
  }
}

const keyOf = (formula: Ltl, isTrue: boolean): string => `${isTrue} ${ltlText(formula)}`;
