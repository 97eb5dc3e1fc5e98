/** The data from which the browser draws the counterexample of a world. */
import type { Excerpts, Page } from "../render/page.ts";
import type { TraceView } from "../trace/page-data.ts";

export interface WorldPage extends Page {
  readonly kind: "world";
  /** The word for the verdict, such as `FAIL`. */
  readonly status: string;
  readonly view: TraceView;
  readonly interleaving: Interleaving;
  /** Present if the run has marks. */
  readonly timeline?: readonly TimelineRow[];
  readonly cluster?: ClusterTable;
  readonly failures?: readonly FailureView[];
  readonly excerpts: Excerpts;
  /** For a race: a heading, and then each difference from the nearest serial order. */
  readonly difference: readonly string[];
  /** The lines that the hosts have printed. */
  readonly output: readonly string[];
}

/** A run as a table: time runs down, and each request, connection or host has a column. */
export interface Interleaving {
  readonly columns: readonly InterleavingColumn[];
  readonly rows: readonly InterleavingRow[];
}

export interface InterleavingColumn {
  /** Unique in its table, such as `request 1: POST /orders`. */
  readonly title: string;
  readonly detail: string;
}

export interface InterleavingRow {
  /** The number of the row's first step, from 1. */
  readonly step: number;
  readonly time: string;
  /** An index into the columns; null for a row that spans them all, such as a partition. */
  readonly column: number | null;
  readonly text: string;
  /** The whole statement, if `text` abbreviates it. */
  readonly fullText: string | null;
  readonly isFault: boolean;
  readonly source: string | null;
  readonly remarks: readonly RowRemark[];
  /** Why the row is hidden until the reader asks for it; null if it is always shown. */
  readonly fold: "start-up" | "uneventful" | null;
}

export interface RowRemark {
  /** A `change` concerns a value that the violated property reads. */
  readonly kind: "result" | "error" | "wait" | "deviation" | "change" | "note";
  readonly text: string;
}

export interface FailureView {
  readonly title: string;
  readonly sentences: readonly string[];
  readonly token: string;
}

export interface TimelineRow {
  /** The number of the step whose time is shown, from 1. For a phase, it is the last step. */
  readonly step: number;
  readonly time: string;
  /** A `phase` folds consecutive marks, and a `step` bears directly on the violation. */
  readonly kind: "fault" | "recovery" | "deviation" | "phase" | "step";
  readonly text: string;
}

/** The nodes of a consensus test, and then the agreed log, as columns. */
export interface ClusterTable {
  readonly heads: readonly string[];
  readonly rows: readonly {
    readonly label: string;
    readonly cells: readonly string[];
    /** Whether this is the first index at which the logs differ. */
    readonly isDivergent: boolean;
  }[];
}
