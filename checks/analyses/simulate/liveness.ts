/**
 * Checks liveness properties on the paths of a `PathWalker`: replayed paths, the schedules of
 * `scheduleArbitrary`, and shrink candidates in rounds. A path violates a property if it reaches a
 * state in which a fair run can stutter forever while the goal is pending.
 */
import type { Within } from "../../../models/language/protocol.ts";
import { areEqual } from "../../base/collections.ts";
import { endingOf, livenessTrace } from "../../semantics/traces/lasso-check.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { withFewestLies } from "../../semantics/traces/fewest-lies.ts";
import { endOf } from "../../semantics/traces/replay.ts";
import { roundLivenessTrace } from "../../semantics/traces/round-liveness.ts";
import { isFault } from "../../semantics/actions.ts";
import { strategyOf } from "../../engine/states/path-replayer.ts";
import { pathArgument } from "../../engine/states/path.ts";
import { isQuiescent, traitorActionTest } from "../../engine/states/quiescence.ts";
import type { RunState } from "../../engine/evaluation/state-checker.ts";
import { StatePredicate } from "../../engine/evaluation/state-predicate.ts";
import {
  propertyScope,
  readsHistory,
  type CheckedProperty,
} from "../../model/properties/checked-property.ts";
import { letterOf, propertyPredicatesOf } from "../../model/temporal/property.ts";
import type { Counterexample } from "../../results/report.ts";
import { FormulaMonitor } from "./formula-monitor.ts";
import type { WalkedPath, PathWalker } from "./walker.ts";

/**
 * Whether a liveness property would hold if the run stayed in its current state forever. Null if
 * staying there is not known to be fair, as when a message must still be delivered.
 */
type Result = "holds" | "violated" | null;

export const isLivenessProperty = (property: CheckedProperty): boolean =>
  propertyScope(property) === "run";

/** Returns the trigger of a liveness property, such as P in "P leads to Q"; null if it has none. */
export const triggerPredicateOf = ({ definition }: CheckedProperty): Within | null =>
  "due" in definition
    ? { observation: definition.observation, holds: (...seen) => definition.due(...seen) }
    : null;

export class LivenessChecker {
  readonly property: CheckedProperty;
  readonly #walker: PathWalker;
  readonly #interpreter: Interpreter;
  /**
   * The property's predicates: its goal, followed by its trigger if it has one. For a temporal
   * formula, they include every predicate that the formula names.
   */
  readonly #tests: readonly StatePredicate[];
  /**
   * A run that stops before its goal is replayed in the interpreter, to confirm that it violates
   * the liveness property. This caches the answer by the run's last state.
   */
  readonly #confirmed = new Map<string, boolean>();

  constructor(walker: PathWalker, checked: CheckedProperty) {
    const { instance, properties, tables } = walker;
    this.property = checked;
    this.#walker = walker;
    const keepsHistory = readsHistory(instance, properties);
    this.#interpreter = new Interpreter(instance, keepsHistory, tables.envelopes);
    const { observation } = checked.definition;
    this.#tests = propertyPredicatesOf(checked).map(
      ({ name, holds }) => new StatePredicate(tables, name, { observation, holds }),
    );
  }

  /**
   * For each state of a path, from the initial state on, returns whether a run that stutters there
   * forever satisfies the liveness property.
   */
  resultsAlong(path: WalkedPath): readonly Result[] {
    const { definition } = this.property;
    if (definition.kind === "temporal")
      return this.#formulaResultsAlong(FormulaMonitor.of(definition), path);

    let isPending = false;
    return path.moments.map((moment, length) => {
      isPending =
        !this.#tests[0]!.holds(moment.columns) && (isPending || this.#isTriggered(moment));
      if (!this.#mayStutter(moment)) return null;
      if (!isPending) return "holds";
      return this.#confirmViolation(this.#walker.prefixOf(path, length)) ? "violated" : null;
    });
  }

  #formulaResultsAlong(initial: FormulaMonitor, path: WalkedPath): readonly Result[] {
    let monitor = initial;
    return path.moments.map((moment, length) => {
      const letter = letterOf(this.#tests.map((test) => test.holds(moment.columns)));
      monitor = monitor.after(letter, length);
      if (monitor.isViolated) return "violated";
      if (!this.#mayStutter(moment)) return null;
      if (!monitor.isViolatedByStuttering) return "holds";
      // Replay the run so far, to confirm that stopping here violates the temporal formula. The
      // answer depends on earlier states too, so it cannot be cached by the current state.
      return this.#replay(this.#walker.prefixOf(path, length)) ? "violated" : null;
    });
  }

  /** The shortest prefix of a path that violates the property; null if none does. */
  violatingPrefix(path: WalkedPath): WalkedPath | null {
    const length = this.resultsAlong(path).indexOf("violated");
    return length < 0 ? null : this.#walker.prefixOf(path, length);
  }

  /**
   * Returns the liveness counterexample for a path that stutters in its last state, repeats a cycle
   * that ends there, or can no longer reach the goal. Returns null if there is no violation, and
   * undefined if that is undecided.
   */
  counterexampleOf(path: WalkedPath): Counterexample | null | undefined {
    const explain = this.#replay(path);
    return explain && { ...explain(), path: pathArgument(this.#walker.instance, path) };
  }

  /** If the interpreter confirms a violation, returns the function that builds its trace. */
  #replay(path: WalkedPath): (() => Counterexample) | null | undefined {
    const { instance, tables, properties, checker } = this.#walker;
    const selection = { property: this.property, properties };
    if (instance.inRounds) {
      const trace = roundLivenessTrace(instance, strategyOf(tables, path), selection);
      return trace && (() => trace);
    }

    // The engine's path includes the steps of an honest copy of each traitor, which serves only to
    // tell lies from true messages. Converting the path to a trace drops those steps. The trace is
    // then replayed, as by the command `replay`.
    const run = endOf(this.#interpreter, this.#walker.traceOf(path));
    const loop = checker.isOutside(path.moments.at(-1)!.columns) ? null : undefined;
    const ending = endingOf(this.#interpreter, this.property, run, loop);
    const labelled = () => withFewestLies(this.#interpreter, run);
    return ending && (() => livenessTrace(this.#interpreter, labelled(), selection, ending));
  }

  #isTriggered({ before, columns }: RunState): boolean {
    const [, trigger] = this.#tests;
    if (trigger !== undefined) return trigger.holds(columns);
    return this.property.definition.kind !== "eventually" || before === null;
  }

  /**
   * Whether a run may stay in this state forever, because fairness forces no further step. An
   * `alwaysPossible` property ignores fairness. For such a property, the result is true if only
   * faults and traitors can still change the state.
   */
  #mayStutter({ columns, moves }: RunState): boolean {
    const { tables, checker } = this.#walker;
    if (checker.isOutside(columns)) return false;
    if (tables.instance.inRounds) return moves.length === 0;
    if (this.property.definition.kind !== "alwaysPossible") {
      const fair = moves.filter(({ action }) => !tables.fairness.isListedUnfair(action));
      return isQuiescent(tables, columns, fair);
    }

    const isOfTraitor = traitorActionTest(tables, columns);
    return moves.every(
      (move) => isFault(move.action) || isOfTraitor(move.action) || areEqual(columns, move.columns),
    );
  }

  /**
   * Whether the interpreter confirms that a path violates the liveness property. It does not if the
   * run stops only because a bound of the scenario is used up.
   */
  #confirmViolation(path: WalkedPath): boolean {
    const state = path.moments.at(-1)!.columns.join();
    return this.#confirmed.getOrInsertComputed(state, () => Boolean(this.#replay(path)));
  }
}
