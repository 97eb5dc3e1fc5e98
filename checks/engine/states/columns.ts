/**
 * The components (columns) of a state vector: one intern id for each node, one for the shared state
 * (budgets, links, crashes), and one for the history variable.
 */
import { layoutFor, type Layout } from "../store/layout.ts";
import type { Tables } from "./tables.ts";

export class Columns {
  readonly #tables: Tables;
  /** The state-vector indices of the shared state (budgets, links) and the history variable. */
  readonly environment: number;
  readonly history: number;

  constructor(tables: Tables) {
    this.#tables = tables;
    this.environment = tables.cells.length;
    this.history = this.environment + 1;
  }

  /** Whether a component of the packed state has more ids than its bit width can hold. */
  overflows(column: number, { mask }: Layout): boolean {
    return this.#sizeOf(column) > mask[column]!;
  }

  /** Whether any component of the packed state has more ids than its bit width can hold. */
  overflow(layout: Layout): boolean {
    for (let column = 0; column <= this.history; column++)
      if (this.overflows(column, layout)) return true;
    return false;
  }

  firstLayout(): Layout {
    return layoutFor(this.#sizes(), []);
  }

  /** Returns a layout of packed states with more bits for the components that overflow. */
  widerLayout(layout: Layout): Layout {
    const full = this.#sizes().map((_, column) => this.overflows(column, layout));
    return layoutFor(this.#sizes(), full, layout.words);
  }

  #sizes(): readonly number[] {
    return Array.from({ length: this.history + 1 }, (_, column) => this.#sizeOf(column));
  }

  /** The number of ids interned so far for a component of the state vector. */
  #sizeOf(column: number): number {
    const { cells, environment, history } = this.#tables;
    if (column === this.environment) return environment.size;
    return column === this.history ? history.size : cells[column]!.size;
  }
}
