/** Evaluates one property on single states and transitions, which need not be stored. */
import { isStuck } from "../states/deadlock.ts";
import type { Tables } from "../states/tables.ts";
import { KINDS } from "../../model/kinds.ts";
import { askedOf, type Claim } from "../../model/properties/claims.ts";
import { StatePredicate } from "./state-predicate.ts";
import { isRetransmitting } from "../states/quiescence.ts";

export class ClaimChecker {
  readonly claim: Claim;
  readonly #tables: Tables;
  readonly #predicate: StatePredicate;

  constructor(tables: Tables, claim: Claim) {
    this.claim = claim;
    this.#tables = tables;
    this.#predicate = new StatePredicate(tables, `property ${claim.name}`, claim.property);
  }

  /** Whether this is an action property (`alwaysStep`), evaluated on transitions. */
  get isOfSteps(): boolean {
    return askedOf(this.claim) === "step";
  }

  /**
   * Whether a state violates the property or, for a witness, meets it.
   * @param isOutside whether the state is outside the scenario's bounds.
   * @param isQuiescent whether only faults could still change the state.
   */
  byState(columns: readonly number[], isOutside: boolean, isAtRest: () => boolean): boolean {
    const { asked, isWitness } = KINDS[this.claim.property.kind];
    switch (asked) {
      case "state":
        if (isWitness) return !isOutside && this.#predicate.holds(columns);
        return !this.#predicate.holds(columns);
      // Test quiescence first: a predicate on final states may throw on other states.
      case "final":
        return (
          !isOutside &&
          isAtRest() &&
          !this.#predicate.holds(columns) &&
          !isRetransmitting(this.#tables, columns)
        );
      case "deadlock":
        return !isOutside && isStuck(this.#tables, columns) && !this.#predicate.holds(columns);
      case "step":
      case "run":
        return false;
    }
  }

  /** Whether a transition violates the property. */
  byStep(before: readonly number[], after: readonly number[]): boolean {
    return this.isOfSteps && !this.#predicate.holds(before, after);
  }
}
