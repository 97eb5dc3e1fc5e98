/**
 * Keeps one byte of flags for each state, to narrow down where a liveness property can be violated.
 * Take P ~> Q, and a state in which Q is false. The flags say whether a run may be waiting for Q
 * there, because P has held, and whether it can cycle or stutter from there without reaching Q. In
 * most models no state has both kinds of flag, so no strongly connected components need be
 * computed.
 *
 * For <>[]P (`eventuallyAlways`), the states with P get flags too, since P may become false again.
 */
import type { FoundGraph } from "../search/search.ts";
import type { IsOver } from "../search/budget.ts";
import { FAULT, UNFAIR } from "../store/entries.ts";
import { View } from "../evaluation/view.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { propertyPredicatesOf } from "../../model/temporal/property.ts";
import type { FoundStates } from "../search/found.ts";
import type { Tables } from "../states/tables.ts";
import { sweep } from "./sweeps.ts";

/** The flags of a state. Only states in which a run must keep waiting (`unmet`) have any. */
export const LivenessMark = {
  /**
   * A run that waits for the property's goal must go on waiting in this state, since the goal is
   * false here. For "eventually always P", all states have this flag, since no single state ends
   * the wait.
   */
  unmet: 1,
  /** A run starts to wait for the goal in this state. For P ~> Q, that means that P holds. */
  triggered: 2,
  /** For P ~> Q: on some path, P held here or earlier, and Q has not held since. */
  obligated: 4,
  /** In the worklist: the `obligated` flag is not yet propagated to the state's successors. */
  queued: 8,
  /** A cycle is reachable from this state through states in which the goal is false. */
  reachesCycle: 16,
  /** No fair action changes this state, so a fair run may stutter in it forever. */
  canStutter: 32,
  /** Some successors are unexplored, because of the scenario's bounds or a search limit. */
  truncated: 64,
  /**
   * For "eventually always P": P holds in this state. A violating run must visit states where P is
   * false infinitely often.
   */
  holdsForNow: 128,
} as const;

/**
 * The memoised evaluator of each property's predicates, for each search. Liveness is checked
 * repeatedly while the state graph grows, and later checks reuse the predicates' earlier results.
 */
const views = new WeakMap<Tables, Map<CheckedProperty, View>>();

/**
 * Returns a memoised evaluator of a liveness property's predicates, which gives a bit mask for each
 * state. For "P leads to Q", bit 0 says that Q holds, and bit 1 that P holds. A temporal formula
 * has a bit for each named predicate.
 */
export const predicateView = (tables: Tables, property: CheckedProperty): View => {
  const { observation } = property.definition;
  const known = views.getOrInsertComputed(tables, () => new Map());
  return known.getOrInsertComputed(
    property,
    () => new View(tables, observation, propertyPredicatesOf(property)),
  );
};

export class LivenessMarks {
  /** Whether any state triggers the liveness property; if none does, it holds vacuously. */
  isEverTriggered = false;
  readonly #marks: Uint8Array;
  readonly #found: FoundStates;
  readonly #isSymmetric: boolean;
  /**
   * Whether an edge from a stored state to itself may be a real step, and so form a cycle. For
   * example, under symmetry reduction it may swap the states of two nodes. It may also be an
   * outcome of a choice.
   */
  readonly #countsSelfLoops: boolean;

  /**
   * @param isPendingAtStart if the search starts at the end of a trace, whether that trace
   * triggered the liveness property and has not met its goal since.
   */
  constructor({ found, tables }: FoundGraph, checked: CheckedProperty, isPendingAtStart?: boolean) {
    const { definition } = checked;
    this.#found = found;
    const { traitors, scenario } = tables.instance;
    this.#isSymmetric = tables.symmetry !== null;
    this.#countsSelfLoops =
      this.#isSymmetric || traitors > 0 || scenario.countsVotes === true || tables.steps.hasChoices;
    this.#marks = new Uint8Array(found.size);

    const view = predicateView(tables, checked);
    const triggers = (row: number, bits: number): boolean => {
      if (row < found.starts.length && (isPendingAtStart ?? definition.kind === "eventually"))
        return true;
      if (definition.kind === "eventually") return false;
      return definition.kind !== "leadsTo" || (bits & 2) !== 0;
    };
    found.eachHolding(view, found.size, (row, bits) => {
      const isTrigger = triggers(row, bits);
      this.isEverTriggered ||= isTrigger;
      const marks =
        LivenessMark.unmet | LivenessMark.reachesCycle | (isTrigger ? LivenessMark.triggered : 0);
      if ((bits & 1) === 0) this.#marks[row] = marks;
      else if (definition.kind === "eventuallyAlways")
        this.#marks[row] = marks | LivenessMark.holdsForNow;
    });

    for (const row of found.outside) this.#truncate(row);
    for (let row = found.expanded; row < found.size; row++) this.#truncate(row);
  }

  #truncate(row: number): void {
    if (this.has(row, LivenessMark.unmet))
      this.#marks[row] = (this.#marks[row]! & ~LivenessMark.reachesCycle) | LivenessMark.truncated;
  }

  /** Whether a state has all the given liveness flags; false for an unstored state (index -1). */
  has(row: number, marks: number): boolean {
    return row >= 0 && (this.#marks[row]! & marks) === marks;
  }

  /** Whether any state has at least one of the given liveness flags. */
  hasAny(marks: number): boolean {
    for (let row = 0; row < this.#marks.length; row++)
      if ((this.#marks[row]! & marks) !== 0) return true;
    return false;
  }

  /** Returns the first state that has all the given flags and satisfies the predicate, or -1. */
  find(marks: number, predicate: (row: number) => boolean = () => true): number {
    for (const row of this.rowsWith(marks)) if (predicate(row)) return row;
    return -1;
  }

  *rowsWith(marks: number): Generator<number> {
    for (let row = 0; row < this.#marks.length; row++) if (this.has(row, marks)) yield row;
  }

  mark(row: number, mark: number): void {
    this.#marks[row]! |= mark;
  }

  /**
   * Finds the states from which a run can loop forever without meeting the liveness goal. At first,
   * all expanded states that miss the goal have the flag `reachesCycle`. This clears it on each
   * state that has no successor with the flag, until nothing changes. Also sets the flags
   * `canStutter` and `truncated`.
   */
  async trimAcyclic(isOver: IsOver): Promise<void> {
    const marks = this.#marks;
    await sweep(this.#found, "down", isOver, {
      shouldVisit: (row) => (marks[row]! & LivenessMark.reachesCycle) !== 0,
      visit: (row, { to, flags, begin, end }) => {
        let canStutter = true;
        let reachesCycle = false;
        for (let at = begin; at < end; at++) {
          const next = to[at]!;
          if (next === row && !this.#countsSelfLoops) continue;
          // Under symmetry reduction, a self-loop may be a real step to a permutation of the same
          // state, so it counts as a change.
          const changes = next !== row || this.#isSymmetric;
          if (changes && (flags[at]! & (FAULT | UNFAIR)) === 0) canStutter = false;
          if (next < 0) this.mark(row, LivenessMark.truncated);
          else if ((marks[next]! & LivenessMark.reachesCycle) !== 0) reachesCycle = true;
        }

        if (canStutter) this.mark(row, LivenessMark.canStutter);
        if (!reachesCycle) marks[row]! &= ~LivenessMark.reachesCycle;
        return !reachesCycle;
      },
    });
  }

  /** For P ~> Q, flags as `obligated` every state reachable from a P state while Q stays false. */
  async propagateObligations(isOver: IsOver): Promise<void> {
    const marks = this.#marks;
    for (const row of this.rowsWith(LivenessMark.triggered))
      this.mark(row, LivenessMark.obligated | LivenessMark.queued);

    await sweep(this.#found, "up", isOver, {
      shouldVisit: (row) => (marks[row]! & LivenessMark.queued) !== 0,
      visit: (row, { to, begin, end }) => {
        marks[row]! &= ~LivenessMark.queued;
        let hasPropagated = false;
        for (let at = begin; at < end; at++) {
          const next = to[at]!;
          if (!this.has(next, LivenessMark.unmet) || this.has(next, LivenessMark.obligated))
            continue;
          this.mark(next, LivenessMark.obligated | LivenessMark.queued);
          hasPropagated = true;
        }
        return hasPropagated;
      },
    });
  }
}
