/** The columns of a row: a cell for each node, the environment, the history. Each holds an id. */
import { layoutFor, type Layout } from "../store/layout.ts";
import type { Tables } from "./tables.ts";

export class Columns {
  readonly #tables: Tables;
  readonly count: number;
  /** Index of the environment's column, and of the history's. */
  readonly environment: number;
  readonly history: number;

  constructor(tables: Tables) {
    this.#tables = tables;
    this.environment = tables.cells.length;
    this.history = this.environment + 1;
    this.count = this.history + 1;
  }

  /** Whether a column has more ids than the layout has bits for. */
  overflows(column: number, { mask }: Layout): boolean {
    return this.#sizeOf(column) > mask[column]!;
  }

  /** Whether any column has more ids than the layout has bits for. */
  overflow(layout: Layout): boolean {
    for (let column = 0; column < this.count; column++)
      if (this.overflows(column, layout)) return true;
    return false;
  }

  firstLayout(): Layout {
    return layoutFor(this.#sizes(), []);
  }

  /** A layout with more bits for the columns that overflow. */
  widerLayout(layout: Layout): Layout {
    const full = this.#sizes().map((_, column) => this.overflows(column, layout));
    return layoutFor(this.#sizes(), full, layout.words);
  }

  #sizes(): readonly number[] {
    return Array.from({ length: this.count }, (_, column) => this.#sizeOf(column));
  }

  /** The number of ids that a column can hold by now. */
  #sizeOf(column: number): number {
    const { cells, environment, history } = this.#tables;
    if (column === this.environment) return environment.size;
    return column === this.history ? history.size : cells[column]!.size;
  }
}
