/**
 * The product of the state graph with a Büchi automaton, in which `formula.ts` looks for accepted
 * runs. A *vertex* pairs a state of the model (a row) with a state of the automaton, which is about
 * to read the predicates that hold in that row. A vertex takes one byte of flags. Edges are not
 * stored, but regenerated from the state graph.
 */
import { cached, range } from "../../base/collections.ts";
import type { Buchi, BuchiMove } from "../../model/temporal/automaton.ts";
import type { FoundGraph } from "../search/search.ts";
import type { IsOver } from "../search/budget.ts";
import { FAULT, UNFAIR } from "../store/entries.ts";
import { type ClassifiedStep, type FairGraph, stepsFrom } from "./fair-graph.ts";
import { sweep } from "./sweeps.ts";

/** Flags a vertex of the product that is reachable from an initial vertex. */
const REACHED = 1;
/**
 * Flags a reached vertex of the Büchi product whose successors are still to be explored. It also
 * flags each state of the model that has such a vertex.
 */
const QUEUED = 2;
/**
 * Flags a pair (model state, Büchi state) from which an accepting cycle may be reachable.
 * `trimAcyclic` clears the flag on pairs that lead to no cycle.
 */
const REACHES_CYCLE = 4;
/**
 * Flags a state of the model that no fair action changes, so that a fair run may stay there
 * forever.
 */
const CAN_STUTTER = 8;
/** Flags a state of the model with successors that a bound or a limit has left unexplored. */
const TRUNCATED = 16;

export class BuchiProduct implements FairGraph {
  readonly size: number;
  readonly isWeak: boolean;
  /**
   * Set once a finite run is found such that the Büchi automaton accepts all its continuations: for
   * "eventually p", a run that reaches p. No cycle is needed then, so the exploration stops.
   */
  acceptsPrefix = false;
  readonly #search: FoundGraph;
  readonly #automaton: Buchi;
  readonly #letters: Uint16Array;
  readonly #marks: Uint8Array;
  readonly #rowMarks: Uint8Array;
  /**
   * Whether an edge from a stored state to itself may be a real step. With symmetry reduction, such
   * an edge may swap the states of two nodes. With traitors, it may deliver a message to or from a
   * traitor, which counts for fairness. So does an outcome of a choice.
   */
  readonly #countsSelfLoops: boolean;

  /** @param letters for each state, a bit mask of the predicates that hold. */
  constructor(search: FoundGraph, automaton: Buchi, letters: Uint16Array) {
    const { found, tables } = search;
    this.size = found.size * automaton.size;
    this.isWeak = tables.fairness.isWeak;
    this.#search = search;
    this.#automaton = automaton;
    this.#letters = letters;
    this.#marks = new Uint8Array(this.size);
    this.#rowMarks = new Uint8Array(found.size).fill(TRUNCATED, found.expanded);
    for (const row of found.outside) this.#rowMarks[row] = TRUNCATED;
    this.#countsSelfLoops =
      tables.symmetry !== null || tables.instance.traitors > 0 || tables.steps.hasChoices;
  }

  vertexOf(row: number, state: number): number {
    return row * this.#automaton.size + state;
  }

  readonly rowOf = (vertex: number): number => Math.floor(vertex / this.#automaton.size);

  #movesAt(vertex: number): readonly BuchiMove[] {
    return this.#automaton.moves(vertex % this.#automaton.size, this.#letters[this.rowOf(vertex)]!);
  }

  /** Whether the automaton has a transition for the model's state, so that a run can go on. */
  readonly hasMoves = (vertex: number): boolean => this.#movesAt(vertex).length > 0;

  /**
   * Whether the Büchi automaton accepts every continuation from `vertex`, a pair (model state,
   * automaton state). For "eventually p", that is so once p holds.
   */
  readonly acceptsAll = (vertex: number): boolean =>
    this.#movesAt(vertex).some(({ to }) => this.#automaton.acceptsAll(to));

  /**
   * Whether the Büchi automaton accepts if the model stays in one state forever from `vertex` on. A
   * vertex is a pair (model state, automaton state). The automaton accepts if, on the predicates of
   * that model state, it has a transition that leaves no "eventually" unfulfilled.
   */
  acceptsStuttering(vertex: number): boolean {
    return this.#movesAt(vertex).some(({ postponed }) => postponed === 0);
  }

  /**
   * Whether, at this pair (model state, Büchi state), the automaton still requires something like
   * "always p". For example, a violation of "eventually q" requires "always not q". Only an
   * infinite run can confirm that, so a run that a bound or limit cuts off here stays undecided.
   */
  isPending(vertex: number): boolean {
    return this.#movesAt(vertex).some(({ to }) => this.#automaton.isPending(to));
  }

  canStutter(vertex: number): boolean {
    return (this.#rowMarks[this.rowOf(vertex)]! & CAN_STUTTER) !== 0;
  }

  isTruncated(vertex: number): boolean {
    return (this.#rowMarks[this.rowOf(vertex)]! & TRUNCATED) !== 0;
  }

  /** Returns the first reachable pair (model state, Büchi state) that passes a test, or -1. */
  find(passes: (vertex: number) => boolean): number {
    return this.#marks.findIndex((marks, vertex) => marks !== 0 && passes(vertex));
  }

  #has(vertex: number, mark: number): boolean {
    return (this.#marks[vertex]! & mark) !== 0;
  }

  /**
   * Flags all pairs (model state, Büchi state) that are reachable from the pairs `starts`. Dead
   * ends, where the automaton has no transition for the model's state, are left out.
   */
  async explore(starts: readonly number[], isOver: IsOver): Promise<void> {
    const marks = this.#marks;
    const rowMarks = this.#rowMarks;
    for (const vertex of starts) this.#markReached(vertex);
    await sweep(this.#search.found, "up", isOver, {
      shouldVisit: (row) => (rowMarks[row]! & QUEUED) !== 0 && !this.acceptsPrefix,
      visit: (row, edges) => {
        const { to, flags, begin, end } = edges;
        let canStutter = (rowMarks[row]! & TRUNCATED) === 0;
        for (let at = begin; at < end; at++) {
          if (to[at]! < 0) rowMarks[row]! |= TRUNCATED;
          if (to[at] !== row && (flags[at]! & (FAULT | UNFAIR)) === 0) canStutter = false;
        }
        rowMarks[row] = (rowMarks[row]! & ~QUEUED) | (canStutter ? CAN_STUTTER : 0);

        let hasReached = false;
        for (let vertex = this.vertexOf(row, 0); vertex < this.vertexOf(row + 1, 0); vertex++) {
          if (!this.#has(vertex, QUEUED)) continue;
          marks[vertex]! &= ~QUEUED;
          for (const next of this.#successors(vertex, edges))
            if (this.#markReached(next)) hasReached = true;
        }
        return hasReached;
      },
    });
  }

  #markReached(vertex: number): boolean {
    if (this.#has(vertex, REACHED) || !this.hasMoves(vertex)) return false;

    const mayCycle = this.#automaton.isPending(vertex % this.#automaton.size);
    this.#marks[vertex] = REACHED | QUEUED;
    if (mayCycle && this.rowOf(vertex) < this.#search.found.expanded)
      this.#marks[vertex] |= REACHES_CYCLE;
    this.#rowMarks[this.rowOf(vertex)]! |= QUEUED;
    this.acceptsPrefix ||= this.acceptsAll(vertex);
    return true;
  }

  /**
   * Narrows down where the Büchi automaton may have an accepting cycle. Such a cycle consists of
   * pairs (model state, automaton state) that still require something like "always p", since any
   * other requirement must be fulfilled at some point. Of those pairs, this repeatedly removes the
   * pairs with no successor left. Returns the remaining pairs in ascending order.
   */
  async trimAcyclic(isOver: IsOver): Promise<readonly number[]> {
    const mayCycle = (vertex: number): boolean => this.#has(vertex, REACHES_CYCLE);
    const states = range(this.#automaton.size);
    await sweep(this.#search.found, "down", isOver, {
      shouldVisit: (row) => states.some((state) => mayCycle(this.vertexOf(row, state))),
      visit: (row, edges) => {
        let hasTrimmed = false;
        for (let vertex = this.vertexOf(row, 0); vertex < this.vertexOf(row + 1, 0); vertex++) {
          if (!mayCycle(vertex) || this.#successors(vertex, edges).some(mayCycle)) continue;
          this.#marks[vertex]! &= ~REACHES_CYCLE;
          hasTrimmed = true;
        }
        return hasTrimmed;
      },
    });

    const remaining: number[] = [];
    for (let vertex = 0; vertex < this.size; vertex++) if (mayCycle(vertex)) remaining.push(vertex);
    return remaining;
  }

  /**
   * Returns the successors of a vertex, given the edges of its state. Stuttering steps are skipped:
   * formulas have no next operator, so stuttering cannot change their truth.
   */
  #successors(vertex: number, { to, begin, end }: ReturnType<FairGraph["edges"]>): number[] {
    const row = this.rowOf(vertex);
    const successors: number[] = [];
    for (const move of this.#movesAt(vertex))
      for (let at = begin; at < end; at++)
        if (to[at]! >= 0 && (to[at] !== row || this.#countsSelfLoops))
          successors.push(this.vertexOf(to[at]!, move.to));
    return successors;
  }

  edges(vertex: number): ReturnType<FairGraph["edges"]> {
    const { found } = this.#search;
    const row = this.rowOf(vertex);
    if (row >= found.expanded || found.isOutside(row)) return { to: [], begin: 0, end: 0 };

    // If self-loops can be real steps, take the edges from `steps`, which knows which self-loops
    // count. Strongly connected components are computed from these edges, but cycles in them are
    // built from `steps`, so the two must agree.
    const to = this.#countsSelfLoops
      ? this.steps(vertex).map((step) => step.to)
      : this.#successors(vertex, found.edges(row));
    return { to, begin: 0, end: to.length };
  }

  /**
   * The names of the Büchi acceptance conditions, such as `until 0`. An accepting cycle must meet
   * each condition, just as a fair cycle must take each action that is always enabled. So callers
   * treat these names as such actions, and one search for fair cycles checks acceptance too.
   */
  get conditions(): readonly string[] {
    return classesOf(this.#automaton.conditions);
  }

  steps(vertex: number): readonly ClassifiedStep[] {
    return stepsFrom(this.#search, this.rowOf(vertex)).flatMap((step) =>
      // `stepsFrom` gives the number -1 to the delivery of a traitor's message that changes
      // nothing. The state graph has no edge for that step, so the Büchi automaton stays in its
      // state too.
      step.number < 0
        ? [{ ...step, to: vertex }]
        : this.#movesAt(vertex).map(({ to, postponed }) => ({
            ...step,
            to: step.to < 0 ? -1 : this.vertexOf(step.to, to),
            serves: [...step.serves, ...classesOf(this.#automaton.conditions & ~postponed)],
          })),
    );
  }
}

/**
 * Names the Büchi acceptance conditions in a bit mask: `0b101` gives `until 0` and `until 2`. The
 * search for fair cycles treats these names as fairness requirements.
 */
const classesOf = cached((conditions: number): readonly string[] =>
  range(32).flatMap((at) => ((conditions >> at) & 1 ? [`until ${at}`] : [])),
);
