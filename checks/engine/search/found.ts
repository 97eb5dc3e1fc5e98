/**
 * The state graph of a search, with states numbered in BFS order. Edges are not stored, but
 * recomputed on demand. The first edges read are cached, so that the many passes of liveness
 * checking compute a small graph only once.
 */
import { areEqual, lowerBound } from "../../base/collections.ts";
import type { ChunkPlan } from "../chunks/chunk-supply.ts";
import { type Chunk, isExpandedIn, ChunkTask } from "../chunks/chunk.ts";
import type { Settlement } from "../evaluation/property-monitor.ts";
import type { View } from "../evaluation/view.ts";
import { EdgeReader, type Edges } from "../expand/edge-reader.ts";
import type { Expander } from "../expand/expander.ts";
import { firstStep, successors } from "../states/successors.ts";
import { type NumberedAction, type Path, pathFrom } from "../states/path.ts";
import type { Starts } from "../states/start-table.ts";
import type { Tables } from "../states/tables.ts";
import { realSteps } from "../states/real-steps.ts";
import { EdgeCache } from "./edge-cache.ts";
import { levelOf } from "./levels.ts";

const NO_EDGES: Edges = { to: new Int32Array(0), flags: new Uint8Array(0), begin: 0, end: 0 };

const edgesIn = ({ task, begins, items, marks }: Chunk, row: number): Edges => {
  const at = row - task[ChunkTask.first]!;
  return { to: items, flags: marks, begin: begins[at]!, end: begins[at + 1]! };
};

export class FoundStates {
  /** The initial states, which are the first stored states, in this order. */
  starts: Starts = [];
  /** The index of the first state of each BFS level; the initial states are level 1. */
  readonly levels: number[] = [];
  /** The end index (exclusive) of the BFS level that is being expanded. */
  levelEnd = 0;
  /** All states below this index are expanded, except those outside the scenario's bounds. */
  expanded = 0;
  /** The indices of the states that violate the scenario's bounds, ascending. */
  readonly outside: number[];
  readonly #tables: Tables;
  readonly #expander: Expander;
  #reader: EdgeReader | null = null;
  #cache = new EdgeCache();
  /** The fixed number of states if this object came from `prefix`; null for the growing graph. */
  #size: number | null = null;

  constructor(tables: Tables, expander: Expander, outside: number[]) {
    this.#tables = tables;
    this.#expander = expander;
    this.outside = outside;
  }

  /** The number of states, including those outside the bounds. */
  get size(): number {
    return this.#size ?? this.#expander.store.size;
  }

  /** Returns the graph as it was when the search had expanded its first `expanded` states. */
  prefix(expanded: number): FoundStates {
    if (expanded >= this.expanded) return this;

    // Count the states that the first `expanded` expansions have discovered: those whose parent's
    // index is below `expanded`. In BFS order the parents' indices never decrease, so binary search
    // works.
    let size = expanded;
    let end = this.size;
    while (size < end) {
      const middle = (size + end) >>> 1;
      if (this.parentOf(middle) < expanded) size = middle + 1;
      else end = middle;
    }

    const outside = this.outside.slice(0, lowerBound(this.outside, size));
    const part = new FoundStates(this.#tables, this.#expander, outside);
    part.starts = this.starts;
    part.expanded = expanded;
    part.#size = size;
    part.#reader = this.#edgeReader;
    part.#cache = this.#cache;
    for (const first of this.levels) part.levels.push(first);
    return part;
  }

  /** The number of BFS levels that have a state within the scenario's bounds. */
  get depth(): number {
    let last = this.size - 1;
    for (let at = this.outside.length - 1; at >= 0 && this.outside[at] === last; at--) last--;
    return this.levelOf(last);
  }

  levelOf(row: number): number {
    return levelOf(this.levels, row);
  }

  /** Returns the BFS level at which a property was violated or a `sometimes` goal was reached. */
  depthOf({ row, after }: Settlement): number {
    return this.levelOf(row) + (after === null ? 0 : 1);
  }

  /** Whether a state violates the scenario's bounds, so that its successors were not explored. */
  isOutside(row: number): boolean {
    return this.outside[lowerBound(this.outside, row)] === row;
  }

  /** Unpacks a state vector: one id per node, then the shared state and the history variable. */
  columns(row: number): readonly number[] {
    return this.#expander.store.columns(row);
  }

  /** Returns the index of a state; -1 if the search has not visited it. */
  rowOf(columns: readonly number[]): number {
    return this.#expander.store.rowOf(storedFormOf(this.#tables, columns));
  }

  /** Returns a state's parent in the BFS tree; -1 for initial states. */
  parentOf(row: number): number {
    return this.#expander.store.parents.of(row);
  }

  /** Returns the states on the BFS path to a state, from its initial state to itself. */
  rowsTo(row: number): readonly number[] {
    return this.#expander.store.parents.chainTo(row);
  }

  /**
   * Returns a state's outgoing edges in the fixed order of actions, omitting no-op actions. A state
   * outside the bounds has none. Valid until the next call; fastest for sequential access.
   * @param chunk precomputed edges from `chunkOfEdges`, which are used if they cover the state.
   */
  edges(row: number, chunk: Chunk | null = null): Edges {
    const cached = this.#cache.get(row);
    if (cached !== null) return cached;
    if (this.outside.length > 0 && this.isOutside(row)) return NO_EDGES;

    const isInChunk = chunk !== null && isExpandedIn(chunk, row);
    return this.#keep(
      row,
      isInChunk ? edgesIn(chunk, row) : this.#edgeReader.of(row, this.#readableTo),
    );
  }

  /** Whether `edges` returns a state's edges without computing them. */
  knowsEdges(row: number): boolean {
    return this.#cache.has(row) || (this.outside.length > 0 && this.isOutside(row));
  }

  /** The base-2 logarithm of the number of states whose edges are computed together, as a chunk. */
  get chunkBits(): number {
    return this.#expander.supply.tuning.bits;
  }

  /**
   * Computes the edges of a range of states in bulk, perhaps on a worker thread. The result is
   * valid until the next call. Returns null if computing them state by state is faster.
   */
  chunkOfEdges(plan: ChunkPlan, index: number): Chunk | null {
    if (index === 0) this.#expander.lookahead.recall();
    return this.#expander.supply.chunk(plan, index);
  }

  /**
   * Returns the outgoing edges of the state with index `row`. Unlike `edges`, which is fast for
   * ascending indices, this suits random access between `first` and `end`: it computes the edges of
   * that range in one batch.
   */
  edgesAmong(row: number, first: number, end: number): Edges {
    const cached = this.#cache.get(row);
    if (cached !== null) return cached;

    const { outside } = this;
    const at = lowerBound(outside, row);
    if (outside[at] === row) return NO_EDGES;

    const before = at === 0 ? first : Math.max(first, outside[at - 1]! + 1);
    this.#edgeReader.readAll(before, Math.min(end, outside[at] ?? end));
    return this.#keep(row, this.#edgeReader.of(row, this.#readableTo));
  }

  /** Caches edges only for expanded states: the successors of others may still be stored later. */
  #keep(row: number, edges: Edges): Edges {
    return row < this.expanded ? this.#cache.keep(row, edges) : edges;
  }

  /** Evaluates a group of predicates on a state; returns a bit mask of those that hold. */
  holding(view: View, row: number): number {
    return view.evaluate(this.#expander.store, row);
  }

  /**
   * Evaluates a group of predicates on all states below `end`, and passes each bit mask to `take`.
   */
  eachHolding(view: View, end: number, take: (row: number, bits: number) => void): void {
    view.evaluateRange(this.#expander.store, 0, end, take);
  }

  get #edgeReader(): EdgeReader {
    this.#reader ??= new EdgeReader(this.#tables, this.#expander.store, () =>
      this.#expander.widen(),
    );
    return this.#reader;
  }

  /**
   * Edges are computed for batches of consecutive states. Returns the exclusive end of a batch that
   * starts at `row`: the next state that is out of bounds or unexpanded. An unexpanded `row` is a
   * batch of one, since computing its edges may call the model's rules.
   */
  readonly #readableTo = (row: number): number =>
    Math.min(
      this.outside[lowerBound(this.outside, row)] ?? Infinity,
      Math.max(row + 1, this.expanded),
    );

  /**
   * Returns the path to a state in the BFS tree. Under symmetry reduction a stored state is only a
   * permutation of its parent's successor, so the path is built forwards, and each stored step is
   * permuted to continue the concrete path. Its versions are real ones, even if the search has
   * normalised them.
   * @param after a successor of the state, to append as the last step.
   * @param onwards further steps between stored states, for a search without symmetry reduction.
   */
  pathTo(row: number, after: Vector | null = null, onwards: readonly NumberedAction[] = []): Path {
    const tables = this.#tables;
    const { symmetry } = tables;
    const rows = this.rowsTo(row);
    const start = this.starts.at(rows[0]!)!;

    const taken: NumberedAction[] = [];
    let current = withRanks(tables, start.columns);
    for (const [at, parent] of rows.entries()) {
      const stored = this.columns(parent);
      const child = rows[at + 1];
      const next = child === undefined ? after : successorInto(tables, stored, this.columns(child));
      if (next === null) break;
      const target =
        symmetry === null
          ? next
          : symmetry.image(next, symmetry.permutationBetween(stored, current));
      taken.push(stepBetween(tables, current, target));
      current = withRanks(tables, target);
    }
    return pathFrom(start, rows[0]!, realSteps(tables, start.columns, [...taken, ...onwards]));
  }
}

type Vector = readonly number[];

/**
 * Returns a state with ranks for versions if the search normalises them, and otherwise as it is.
 */
export const withRanks = ({ versions }: Tables, columns: Vector): Vector =>
  versions?.normal(columns) ?? columns;

const storedFormOf = (tables: Tables, columns: Vector): Vector => {
  const normal = withRanks(tables, columns);
  return tables.symmetry?.canonical(normal) ?? normal;
};

/** Returns the successor of `parent` that the search stores as `child`. */
const successorInto = (tables: Tables, parent: Vector, child: Vector): Vector => {
  for (const { columns } of successors(tables, parent))
    if (areEqual(storedFormOf(tables, columns), child)) return columns;
  throw new Error("a stored state does not follow from its parent");
};

/** The first action that leads from one stored state to another. */
export const stepBetweenStored = (tables: Tables, from: Vector, to: Vector): NumberedAction =>
  stepBetween(tables, from, successorInto(tables, from, to));

/** The first action that leads from one state to another. */
const stepBetween = (tables: Tables, from: Vector, to: Vector): NumberedAction => {
  const step = firstStep(tables, from, ({ columns }) => areEqual(columns, to));
  if (step === null) throw new Error("a stored state is not a successor of its parent");
  return { action: step.action, number: step.number };
};
