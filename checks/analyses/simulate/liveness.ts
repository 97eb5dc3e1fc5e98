/**
 * Checks liveness properties on schedules. A schedule violates one if it reaches a state in which a
 * fair run can stay for ever while the goal is pending. Cycles are not looked for: that is left to
 * `check`.
 */
import { endingOf, endlessTrace } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { endOf } from "../../semantics/traces/replay.ts";
import { isFault } from "../../semantics/actions.ts";
import { pathText, type Path } from "../../engine/states/path.ts";
import { isAtRest, isSame, traitorsAct } from "../../engine/states/quiescence.ts";
import type { Moment, StateJudge } from "../../engine/evaluation/state-judge.ts";
import { StatePredicate } from "../../engine/evaluation/state-predicate.ts";
import { askedOf, readsHistory, type Claim } from "../../model/properties/claims.ts";
import type { Counterexample } from "../../results/report.ts";
import type { WalkedPath, Walker } from "./walker.ts";
import { withFewestLies } from "../../engine/states/shadows.ts";

/** The result for a run that stays in a state for ever; null if no fair run is known to. */
type Result = "holds" | "violated" | null;

export const isLiveness = (claim: Claim): boolean => askedOf(claim) === "run";

export class LivenessChecker {
  readonly claim: Claim;
  readonly #walker: Walker;
  readonly #judging: StateJudge;
  readonly #interpreter: Interpreter;
  readonly #goal: StatePredicate;
  /** The trigger of a `leadsTo`; null for other kinds. */
  readonly #trigger: StatePredicate | null;
  /** For states with a pending goal, whether the interpreter confirms the violation. */
  readonly #confirmed = new Map<string, boolean>();

  constructor(walker: Walker, judging: StateJudge, claim: Claim) {
    const { instance, claims, tables } = walker;
    const { name, property } = claim;
    const { observation } = property;
    this.claim = claim;
    this.#walker = walker;
    this.#judging = judging;
    this.#interpreter = new Interpreter(instance, readsHistory(instance, claims), tables.envelopes);
    this.#goal = new StatePredicate(tables, `property ${name}`, property);
    this.#trigger =
      property.kind === "leadsTo"
        ? new StatePredicate(tables, `property ${name}`, {
            observation,
            holds: (...seen) => property.due(...seen),
          })
        : null;
  }

  /** The result in each state of a path, the initial one first. */
  resultsAlong(path: WalkedPath): readonly Result[] {
    let isPending = false;
    return path.moments.map((moment, length) => {
      isPending = !this.#goal.holds(moment.columns) && (isPending || this.#isTriggered(moment));
      if (!this.#mayStay(moment)) return null;
      if (!isPending) return "holds";
      return this.#isConfirmed(this.#walker.prefixOf(path, length)) ? "violated" : null;
    });
  }

  /** The shortest prefix of a path that violates the property; null if none does. */
  violatingPrefix(path: WalkedPath): WalkedPath | null {
    const length = this.resultsAlong(path).indexOf("violated");
    return length < 0 ? null : this.#walker.prefixOf(path, length);
  }

  /**
   * The counterexample of a path that stays in its last state, repeats a cycle that ends there, or
   * can no longer reach the goal. Null if the path violates nothing; undefined if too many states
   * follow it to tell.
   */
  counterexampleOf(path: Path): Counterexample | null | undefined {
    const { claim } = this;
    // As a replay of the stored trace would see it: without the steps of traitors' shadows.
    const run = endOf(
      this.#interpreter,
      this.#walker.traceOf(withFewestLies(this.#walker.tables, path)),
    );
    const ending = endingOf(this.#interpreter, claim, run);
    if (ending === null || ending === undefined) return ending;
    const { claims } = this.#walker;
    const trace = endlessTrace(this.#interpreter, run, { claim, claims }, ending);
    return { ...trace, path: pathText(path) };
  }

  #isTriggered({ before, columns }: Moment): boolean {
    if (this.#trigger !== null) return this.#trigger.holds(columns);
    return this.claim.property.kind !== "eventually" || before === null;
  }

  /**
   * Whether nothing has to happen in a state. `alwaysPossible` knows no fairness, so for it nothing
   * but faults and lies may be able to happen.
   */
  #mayStay({ columns, moves }: Moment): boolean {
    const { tables } = this.#walker;
    if (this.#judging.isOutside(columns)) return false;
    if (this.claim.property.kind !== "alwaysPossible") {
      const fair = moves.filter(({ action }) => !tables.fairness.isCalledUnfair(action));
      return isAtRest(tables, columns, fair);
    }
    const isOfTraitor = traitorsAct(tables, columns);
    return moves.every(
      (move) => isFault(move.action) || isOfTraitor(move.action) || isSame(columns, move.columns),
    );
  }

  /** Asks the interpreter, which refuses a run that stays only because a limit is used up. */
  #isConfirmed(path: WalkedPath): boolean {
    const state = path.moments.at(-1)!.columns.join();
    const isConfirmed = this.#confirmed.get(state) ?? Boolean(this.counterexampleOf(path));
    this.#confirmed.set(state, isConfirmed);
    return isConfirmed;
  }
}
