/** Judges one claim on single states and transitions, which need not be in the search store. */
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

  /** Whether the claim is about transitions, not states. */
  get isOfSteps(): boolean {
    return askedOf(this.claim) === "step";
  }

  /**
   * Whether a state violates the claim, or meets it if it is a witness.
   * @param isOutside whether the state is outside the scenario's bounds.
   * @param isAtRest whether only faults could still change the state.
   */
  byState(columns: readonly number[], isOutside: boolean, isAtRest: () => boolean): boolean {
    const { asked, isWitness } = KINDS[this.claim.property.kind];
    switch (asked) {
      case "state":
        if (isWitness) return !isOutside && this.#predicate.holds(columns);
        return !this.#predicate.holds(columns);
      // A predicate for final states may throw in others, so `isAtRest` comes first.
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

  /** Whether a transition violates the claim. */
  byStep(before: readonly number[], after: readonly number[]): boolean {
    return this.isOfSteps && !this.#predicate.holds(before, after);
  }
}
