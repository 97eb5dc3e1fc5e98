/** Judges claims and bounds on states that are not in a search store, as in random schedules. */
import type { Successor } from "../states/path.ts";
import { mayEndIn } from "../states/quiescence.ts";
import type { Tables } from "../states/tables.ts";
import { isViolation, type Claim } from "../../model/properties/claims.ts";
import { ClaimChecker } from "./claim-checker.ts";
import { InFlightLimits } from "./in-flight-limits.ts";
import { StatePredicate } from "./state-predicate.ts";

/** One state of a run, with the enabled actions and the state before. */
export interface Moment {
  /** The columns of the previous state; null at the start. */
  readonly before: readonly number[] | null;
  readonly columns: readonly number[];
  /** The successors by all enabled actions. */
  readonly moves: readonly Successor[];
}

/** Whether a state is outside the scenario's bounds, the end of a run, or neither. */
export type Standing = "outside" | "end" | "inside";

export class StateJudge {
  readonly #tables: Tables;
  readonly #checkers: readonly ClaimChecker[];
  readonly #within: StatePredicate | null;
  readonly #caps: InFlightLimits | null;

  constructor(tables: Tables, claims: readonly Claim[]) {
    const { within, caps } = tables.instance.scenario;
    this.#tables = tables;
    this.#within = within === undefined ? null : new StatePredicate(tables, "within", within);
    this.#caps = caps === undefined ? null : new InFlightLimits(tables, caps);
    this.#checkers = claims.map((claim) => new ClaimChecker(tables, claim));
  }

  /** Whether a state is outside the scenario's bounds. */
  isOutside(columns: readonly number[]): boolean {
    return (
      this.#caps?.holds((node) => columns[node]!) === false ||
      this.#within?.holds(columns) === false
    );
  }

  /** Claims that a state, or the step to it, violates; witnesses that it meets. */
  settled({ before, columns, moves }: Moment): readonly Claim[] {
    const isOutside = this.isOutside(columns);
    return this.#checkers
      .filter(
        (one) =>
          one.byState(columns, isOutside, () => mayEndIn(this.#tables, columns, moves)) ||
          (before !== null && one.byStep(before, columns)),
      )
      .map(({ claim }) => claim);
  }

  /** The first claim that decides the verdict and that a state violates; null if there is none. */
  violated(columns: readonly number[], standing: Standing): Claim | null {
    const first = this.#checkers.find(
      (one) =>
        one.claim.decides &&
        isViolation(one.claim) &&
        one.byState(columns, standing === "outside", () => standing === "end"),
    );
    return first?.claim ?? null;
  }

  /** The first claim that decides the verdict and that a step violates; null if there is none. */
  violatedByStep(before: readonly number[], after: readonly number[]): Claim | null {
    const first = this.#checkers.find(
      (one) => one.claim.decides && isViolation(one.claim) && one.byStep(before, after),
    );
    return first?.claim ?? null;
  }
}
