/** Turns the violation that a guided or unguided run found into a shrunk and replayed counterexample. */
import { ddmin } from "../../../base/ddmin.ts";
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { isPastDeadline, withDeadline } from "../../../base/replay-deadline.ts";
import { StateChecker } from "../../../engine/evaluation/state-checker.ts";
import { counterexampleAlong } from "../../../engine/liveness/counterexample.ts";
import { replayerOf } from "../../../engine/states/path-replayer.ts";
import { type NumberedAction, pathFrom, pathArgument } from "../../../engine/states/path.ts";
import type { Tables } from "../../../engine/states/tables.ts";
import { FAULT, UNFAIR } from "../../../engine/store/entries.ts";
import { type CheckedProperty, propertyScope } from "../../../model/properties/checked-property.ts";
import { kindOf } from "../../../semantics/actions.ts";
import type { PlainPath } from "../../../semantics/traces/counterexample.ts";
import { counterexampleOf } from "../../../semantics/traces/replayer.ts";
import type { ExplainedViolation } from "../coverage.ts";
import { explainActions } from "../explain-run.ts";
import { isLivenessProperty } from "../liveness.ts";
import { explainRounds } from "../shrink.ts";
import { nearestInTime, withMergedElapses } from "../timing.ts";
import { PathWalker, type WalkedMove } from "../walker.ts";
import type { Explorer } from "./explorer.ts";
import type { GoalSearch } from "./goal-search.ts";
import type { ViolationAt } from "./run.ts";
import type { ViolatingPath } from "./search.ts";

/**
 * Shrinks the violating path that a search found, and replays it to build a counterexample.
 * @param confirm may reject the shrunk path of an asynchronous model by throwing.
 * @throws Error if the replayed run does not violate the property, which is an engine bug.
 */
export const explainViolatingPath = (
  explorer: Explorer,
  found: ViolatingPath,
  confirm?: (tables: Tables, property: CheckedProperty, path: PlainPath, loop?: number) => void,
): ExplainedViolation => {
  const { tables, properties } = explorer;
  if (tables.instance.inRounds) return explainSynchronous(explorer, found);

  const [initial = 0] = found.numbers;
  const { property, moves, ...lasso } = new Shrinker(explorer, found).shrink();
  const run = { ...lasso, path: pathFrom(explorer.starts.at(initial)!, initial, moves) };
  if (tables.instance.traitors > 0 && !isLivenessProperty(property))
    return explainActions(tables, properties, property, run.path, (shrunk) =>
      confirm?.(tables, property, shrunk),
    );

  confirm?.(tables, property, run.path, run.loop);
  if (isLivenessProperty(property)) {
    const bounds = new StateChecker(tables, []);
    const mayExpand = (columns: readonly number[]): boolean => !bounds.isOutside(columns);
    const explored = { tables, has: () => true, mayExpand };
    const trace = counterexampleAlong(explored, properties, property, run);
    return { property: property.name, counterexample: { ...trace, minimal: false } };
  }

  const { traceOf, snapshots } = replayerOf(tables, properties);
  const options = { property, properties, minimal: false };
  const trace = counterexampleOf({ traceOf, snapshots }, run.path, options);
  return {
    property: property.name,
    counterexample: { ...trace, path: pathArgument(tables.instance, run.path) },
  };
};

const explainSynchronous = (
  { tables, properties }: Explorer,
  found: ViolatingPath,
): ExplainedViolation => {
  const walker = new PathWalker(tables.instance, properties);
  const property = properties.find(({ name }) => name === found.property)!;
  const [initial = 0, ...numbers] = found.numbers;
  const picks = numbers.map((number) => (possible: readonly WalkedMove[]) => possible[number]!);
  const path = walker.walk(initial, picks, () => false);
  return explainRounds(walker, path, property);
};

/**
 * An action of a run. Its index changes when shrinking removes earlier steps, so it is recognised
 * by its node (`actor`), its integer encoding (`code`), its outcome and the id of its rule.
 */
interface Move extends NumberedAction {
  readonly actor: number;
  readonly code: number;
  readonly rule: number;
}

interface ViolatingRun extends ViolationAt {
  readonly moves: readonly Move[];
}

/** Shrinking stops trying further candidates once it has computed this many successor states. */
const MAX_WORK = 400_000;

/**
 * Shrinks a violating run of an asynchronous model. Candidates are replayed on the engine's
 * memoised transitions, which is fast enough to go beyond delta debugging: it also removes any pair
 * or range of actions, and merges steps in which time passes.
 */
class Shrinker {
  readonly #explorer: Explorer;
  readonly #initial: number;
  /** The search for the property's goal, if the violated property is an `alwaysPossible`. */
  readonly #goalSearch: GoalSearch | undefined;
  #best: ViolatingRun;
  #steps = 0;

  constructor(explorer: Explorer, { property, numbers: [initial = 0, ...numbers] }: ViolatingPath) {
    explorer.forgetStates();
    this.#explorer = explorer;
    this.#initial = initial;
    this.#goalSearch = explorer.goalSearches.find((search) => search.property.name === property);
    const played = withDeadline(null, () => this.#play(numbers, (number) => number));
    if (played === null) throw new Error(`the run found for "${property}" does not violate it`);
    this.#best = played;
  }

  /** Shrinks the run until no candidate is shorter or the work limit is reached, and returns it. */
  shrink(): ViolatingRun {
    for (let before = Infinity; this.#best.moves.length < before;) {
      before = this.#best.moves.length;
      for (const isLoose of [false, true])
        ddmin(this.#best.moves, (moves) =>
          this.#hasWorkLeft && this.#tryCandidate(moves, isLoose) ? this.#best.moves : null,
        );
      while (this.#tryMergingElapses());
      for (const moves of withoutPairsAndRanges(this.#best.moves))
        if (!this.#hasWorkLeft || this.#tryCandidate(moves, true)) break;
    }

    // A counterexample to `alwaysPossible` must end with the step that made the goal unreachable.
    // So drop the last step for as long as the goal is unreachable without it too.
    while (this.#goalSearch && this.#tryCandidate(this.#best.moves.slice(0, -1), false));
    return this.#best;
  }

  #tryMergingElapses(): boolean {
    for (const moves of withMergedElapses(this.#best.moves))
      if (this.#hasWorkLeft && this.#tryCandidate(moves, false)) return true;
    return false;
  }

  get #hasWorkLeft(): boolean {
    return this.#steps + (this.#goalSearch?.work ?? 0) < MAX_WORK && !isPastDeadline();
  }

  /**
   * Replays a candidate, and keeps it as the best run if it is shorter and violates the same
   * property. Returns whether it was kept.
   * @param isLoose whether to repair the candidate. A disabled action is then replaced by an action
   * of the same rule and node. If the property is about how a run ends, as liveness and deadlock
   * are, the candidate is also extended by fair actions.
   */
  #tryCandidate(moves: readonly Move[], isLoose: boolean): boolean {
    const { property, moves: best } = this.#best;
    const shouldComplete = isLoose && !["state", "step"].includes(propertyScope(property));
    const played = attempt(() =>
      this.#play(
        moves,
        (move) => this.#numberOf(move, isLoose),
        shouldComplete ? best.length - 1 : 0,
      ),
    );
    if (played instanceof InvalidModel || played?.property !== property) return false;
    if (played.moves.length >= best.length) return false;
    this.#best = played;
    return true;
  }

  /**
   * Replays the wanted actions up to the first violation, and skips those that are not enabled.
   * Returns null if nothing is violated.
   * @param numberOf returns the index of a wanted action among the enabled actions, or -1.
   * @param length the run is afterwards extended by fair actions, up to this many steps in total.
   */
  #play<T>(wanted: readonly T[], numberOf: (step: T) => number, length = 0): ViolatingRun | null {
    const { run } = this.#explorer;
    const { actions } = run;
    const moves: Move[] = [];
    const take = (number: number): boolean => {
      this.#steps++;
      if (run.violation !== null || number < 0 || !run.tryAction(number)) return false;
      const actor = actions.actor(number);
      const code = actions.code(number);
      moves.push({
        action: actions.action(number),
        number,
        actor,
        code,
        rule: actions.rule(number),
      });
      run.advance();
      return true;
    };

    run.resume(this.#explorer.startAt(this.#initial));
    for (const step of wanted) take(numberOf(step));
    while (run.length < length && take(actions.firstWithout(FAULT | UNFAIR)));
    if (run.violation !== null) return { ...run.violation, moves };

    const search = this.#goalSearch;
    if (search?.checkPremise(run.state) !== true) return null;
    return search.searchFrom(run.state) === "unreachable"
      ? { property: search.property, moves }
      : null;
  }

  /**
   * Returns the index of a recorded action among the currently enabled actions, or -1.
   * @param isLoose whether another action of the same kind, rule and node may take its place.
   */
  #numberOf({ action, actor, code, rule }: Move, isLoose: boolean): number {
    const { actions } = this.#explorer.run;
    const { instance, envelopes } = this.#explorer.tables;
    if (instance.time !== null) {
      const enabled = Array.from({ length: actions.count }, (_, at) => actions.action(at));
      const nearest = nearestInTime(envelopes, action, enabled);
      if (nearest >= 0) return nearest;
    }

    let similar = -1;
    for (let number = 0; number < actions.count; number++) {
      if (actions.actor(number) !== actor) continue;
      if (actions.code(number) === code && actions.action(number).choice === action.choice)
        return number;
      if (!isLoose || similar >= 0 || actions.rule(number) !== rule) continue;
      if (kindOf(actions.code(number)) === kindOf(code) && actions.changes(number))
        similar = number;
    }
    return similar;
  }
}

/**
 * Yields shrink candidates: the run without each pair of its actions, such as a crash and its
 * restart, and without each contiguous range of actions, such as a cycle.
 */
function* withoutPairsAndRanges(moves: readonly Move[]): Generator<readonly Move[]> {
  for (let last = moves.length - 1; last > 0; last--)
    for (let first = last - 1; first >= 0; first--) {
      yield moves.toSpliced(last, 1).toSpliced(first, 1);
      if (first < last - 1) yield moves.toSpliced(first, last - first + 1);
    }
}
