/**
 * The state graph of a search. States are rows in breadth-first order. Edges are not stored, but
 * derived again when they are read. Those that were read first are kept, so that a small graph,
 * over which promises pass many times, is derived once.
 */
import { EdgeReader, type Edges } from "../expand/edge-reader.ts";
import type { Expander } from "../expand/expander.ts";
import { pathFrom, type Path } from "../states/path.ts";
import { takenAmongAlike, takenTo } from "../states/taken.ts";
import type { Settlement } from "../evaluation/judge.ts";
import type { View } from "../evaluation/view.ts";
import type { Start } from "../states/starts.ts";
import type { Tables } from "../states/tables.ts";
import { lastInside, levelOf, lowerBound } from "./levels.ts";

/** The most edges that are kept. */
const MAX_KEPT = 2 ** 20;

const NO_EDGES: Edges = { to: new Int32Array(0), flags: new Uint8Array(0), begin: 0, end: 0 };

export class FoundStates {
  /** The initial states, which are the first rows, by row. */
  starts: readonly Start[] = [];
  /** The first row of each level; the initial states are on level 1. */
  readonly levels: number[] = [];
  /** All rows below this one are expanded, except those outside the bounds. */
  expanded = 0;
  /** Rows that violate the scenario's bounds, ascending. */
  readonly outside: readonly number[];
  readonly #tables: Tables;
  readonly #expander: Expander;
  #reader: EdgeReader | null = null;
  /** By row. */
  readonly #kept: Edges[] = [];
  #numberKept = 0;

  constructor(tables: Tables, expander: Expander, outside: readonly number[]) {
    this.#tables = tables;
    this.#expander = expander;
    this.outside = outside;
  }

  /** The number of states, including those outside the bounds. */
  get size(): number {
    return this.#expander.store.size;
  }

  /** The number of levels that have a state within the bounds. */
  get depth(): number {
    return this.levelOf(lastInside(this.outside, this.size));
  }

  levelOf(row: number): number {
    return levelOf(this.levels, row);
  }

  /** The level on which a claim was settled. */
  depthOf({ row, after }: Settlement): number {
    return this.levelOf(row) + (after === null ? 0 : 1);
  }

  /** Whether a state violates the scenario's bounds, so that its successors were not explored. */
  isOutside(row: number): boolean {
    return this.outside[lowerBound(this.outside, row)] === row;
  }

  /** The columns of a row: a cell for each node, the environment and the history. */
  columns(row: number): readonly number[] {
    return this.#expander.store.columns(row);
  }

  /** The row of a state; -1 if it was not found. */
  rowOf(columns: readonly number[]): number {
    const { symmetry } = this.#tables;
    return this.#expander.store.rowOf(symmetry === null ? columns : symmetry.canonical(columns));
  }

  /** The row from which a row was first reached; -1 for initial states. */
  parentOf(row: number): number {
    return this.#expander.store.parents.of(row);
  }

  /**
   * The edges of a state, in the fixed order of actions, without those that change nothing. A state
   * outside the bounds has none. Valid until the next call; fastest when rows are read in sequence.
   */
  edges(row: number): Edges {
    const kept = this.#kept[row];
    if (kept !== undefined) return kept;
    if (this.outside.length > 0 && this.isOutside(row)) return NO_EDGES;
    return this.#keep(row, this.#edgesRead.of(row, this.#readableTo));
  }

  /**
   * The edges of a row, as `edges` returns them. It reads all rows from `first` to `end` at once,
   * so that those around the row can be asked next in any order.
   */
  edgesAmong(row: number, first: number, end: number): Edges {
    const kept = this.#kept[row];
    if (kept !== undefined) return kept;
    const { outside } = this;
    const at = lowerBound(outside, row);
    if (outside[at] === row) return NO_EDGES;
    const before = at === 0 ? first : Math.max(first, outside[at - 1]! + 1);
    this.#edgesRead.readAll(before, Math.min(end, outside[at] ?? end));
    return this.#keep(row, this.#edgesRead.of(row, this.#readableTo));
  }

  /** Only an expanded row has all its edges: where others lead may still be stored. */
  #keep(row: number, edges: Edges): Edges {
    const { to, flags, begin, end } = edges;
    if (row >= this.expanded || this.#numberKept + end - begin > MAX_KEPT) return edges;
    this.#numberKept += end - begin;
    const kept = { to: to.slice(begin, end), flags: flags.slice(begin, end) };
    return (this.#kept[row] = { ...kept, begin: 0, end: end - begin });
  }

  /** Evaluates predicates on a row, as `View` does. */
  holding(view: View, row: number): number {
    return view.holding(this.#expander.store, row);
  }

  get #edgesRead(): EdgeReader {
    return (this.#reader ??= new EdgeReader(this.#tables, this.#expander.store, () =>
      this.#expander.widen(),
    ));
  }

  /**
   * The end of the range that can be read ahead from a row. A row that was not expanded is read
   * alone, since that may run rules.
   */
  readonly #readableTo = (row: number): number =>
    Math.min(
      this.outside[lowerBound(this.outside, row)] ?? Infinity,
      Math.max(row + 1, this.expanded),
    );

  /**
   * The path on which a row was first reached.
   * @param after columns of a successor of the row, to end there.
   */
  pathTo(row: number, after: readonly number[] | null = null): Path {
    const { store } = this.#expander;
    const { symmetry } = this.#tables;
    const startOf = (initial: number): readonly number[] => this.starts[initial]!.columns;
    const { initial, taken } =
      symmetry === null
        ? takenTo(store, this.#tables, row, after)
        : takenAmongAlike(store, this.#tables, symmetry, row, after, startOf);
    return pathFrom(this.starts[initial]!, initial, taken);
  }
}
