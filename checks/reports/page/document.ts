/**
 * Data of a page. It is embedded in the HTML as JSON and rendered by `pages/` in the browser, so it
 * consists of plain values. All sentences are those of the terminal.
 */
import type { Flight } from "../../semantics/explanation/flight.ts";
import type { Counterexample } from "../../results/trace.ts";
import type { Scene } from "../../results/scenes-report.ts";
import type { Cell } from "../../results/bounds-report.ts";
import type { FigureTable } from "../grid/figure-tables.ts";
import type { Layout } from "../grid/layout.ts";
import type { TimeAxis } from "../histories/time-axis.ts";

export type PageDocument = TracePage | BoundsPage | ScenesPage | GalleryPage | HistoriesPage;

interface Page {
  /** Names the model, scenario and bug. */
  readonly title: string;
  /** Parameters, network, faults: one clause each. */
  readonly bounds: readonly string[];
}

/**
 * Source excerpts by the place that a trace names, such as `models/commit/two-phase-commit.ts:88`.
 */
export type Excerpts = Readonly<Record<string, Excerpt>>;

/** The page of one or more traces: counterexamples, a witness, or a replayed path. */
export interface TracePage extends Page {
  readonly kind: "trace";
  /** The trace that was asked for, then others that the reader can select. */
  readonly traces: readonly [TraceView, ...TraceView[]];
  readonly excerpts: Excerpts;
}

/** The page of `bounds`. */
export interface BoundsPage extends Page, Layout<CellView> {
  readonly kind: "bounds";
  /** Explains the words and marks that occur in the grid. */
  readonly legend: readonly string[];
  /** Number of cells, run time, and comparison with the theory. */
  readonly summary: readonly string[];
  /** The figures of the model, in a table each. */
  readonly figures: readonly FigureTable[];
  /** Source excerpts for all counterexamples of the grid. */
  readonly excerpts: Excerpts;
}

export interface CellView extends Pick<Cell, "verdict"> {
  /** `holds`, `violated: 1 lie`, as in the grid of the terminal. */
  readonly word: string;
  /** `nodes 3, traitors 1`. No other cell has it. */
  readonly place: string;
  /** Property and length of the counterexample, method, effort: one entry each. */
  readonly details: readonly string[];
  /** `expected violated, actual vacuous`; null if the verdict does not contradict the theory. */
  readonly difference: string | null;
  readonly counterexample: TraceView | null;
  /** All that traitors can do, if the cell holds and that is little enough; otherwise null. */
  readonly cases: ScenesPage | null;
}

/** The page of `scenes`. */
export interface ScenesPage extends Page, ScenesAnswer {
  readonly kind: "scenes";
  /** Figures of the search, and a sentence on what they count. */
  readonly looked: readonly string[];
  /**
   * Empty if there is no chain, or none was found in time. The other fields of the proof are then
   * empty or null, too.
   */
  readonly chain: readonly SceneView[];
  /** A remark if it is unknown whether fewer lies suffice; otherwise null. */
  readonly doubt: string | null;
  readonly duties: readonly Duty[];
  readonly argument: readonly ArgumentStep[];
  readonly conclusion: string | null;
  /** Empty unless the model's own rule works, and its cases are few. */
  readonly cases: readonly CasesView[];
  readonly command: string;
}

/** All cases with the same traitors and the same order. */
export interface CasesView {
  /** `loyal commander, order attack; traitor lieutenant3`. */
  readonly title: string;
  /** Why loyal nodes decide as they should in these cases, if votes explain it. */
  readonly why: string | null;
  /** The nodes whose votes are counted: one column each. */
  readonly senders: readonly string[];
  readonly cases: readonly CaseView[];
}

export interface CaseView {
  /** `case 2: 12 runs`. */
  readonly title: string;
  /** One for each loyal node that decides. */
  readonly rows: readonly {
    readonly node: string;
    /** One for each sender; null if the node counts no vote of it. */
    readonly votes: readonly (string | null)[];
    readonly decides: string;
  }[];
}

export interface ScenesAnswer {
  readonly tone: "good" | "bad" | "doubtful";
  readonly headline: string;
  /** Explains the headline. */
  readonly meaning: string;
}

export interface SceneView extends Pick<Scene, "traitors"> {
  /** `loyal commander, order attack`, `traitor lieutenant2`. */
  readonly titles: readonly string[];
  /** Nodes that give the order. */
  readonly givers: readonly string[];
  /** One for each node that reads and decides, in the same order in every scene. */
  readonly readings: readonly ReadingView[];
  /** `1 lie`. */
  readonly lieCount: string;
  /** One sentence for each lie. */
  readonly lies: readonly string[];
}

export interface ReadingView {
  readonly node: string;
  /** The view of the node, line by line; null for a traitor. */
  readonly lines: readonly string[] | null;
  /**
   * Number of the adjacent scene that this node cannot tell from this one, if the chain is linked
   * by it; otherwise null.
   */
  readonly twin: number | null;
}

/** A condition that every decision rule has to meet. */
export interface Duty {
  readonly name: "IC1" | "IC2";
  readonly text: string;
}

/** One sentence of the proof, with the nodes and the scenes (numbered from 1) that it is about. */
export interface ArgumentStep {
  readonly sentence: string;
  readonly scenes: readonly number[];
  readonly nodes: readonly string[];
  /** The decision that this sentence derives. */
  readonly decides: { readonly scene: number; readonly node: string; readonly order: string };
}

/** The page of `gallery`. */
export interface GalleryPage extends Page {
  readonly kind: "gallery";
  /** In ascending order of years. */
  readonly bugs: readonly FamousBugView[];
  /** Source excerpts for all counterexamples. */
  readonly excerpts: Excerpts;
}

export interface FamousBugView {
  readonly name: string;
  readonly year: number;
  readonly where: string;
  readonly sentence: string;
  readonly report: { readonly title: string; readonly url: string };
  /** Why a similar scenario does not have the flaw; null for a bug of a rule. */
  readonly because: string | null;
  /** Parts of the model, each with the bug and without it. */
  readonly changes: readonly (readonly [faulty: PassageView, mended: PassageView])[];
  readonly counterexample: TraceView;
}

/** The page of `linearize`. */
export interface HistoriesPage extends Page {
  readonly kind: "linearize";
  readonly histories: readonly HistoryView[];
  readonly command: string;
}

export interface HistoryView {
  readonly file: string;
  readonly tone: ScenesAnswer["tone"];
  /** `not linearizable`. */
  readonly verdict: string;
  /** `register, 85 calls of 5 clients`, and why the verdict is unknown. */
  readonly details: readonly string[];
  /** Calls that cannot be ordered, and a sentence that says so; null if there are none. */
  readonly conflict: { readonly sentence: string; readonly axis: TimeAxis } | null;
}

export interface PassageView {
  readonly title: string;
  /** `models/consensus/paxos.ts:88`; null for a text that is no excerpt of a source. */
  readonly source: string | null;
  readonly text: string;
}

export interface TraceView {
  /** `counterexample: 7 actions`. */
  readonly heading: string;
  /** `violates exclusive`, `meets commits`. */
  readonly end: string;
  /** Whether the trace ends in a violation. */
  readonly isBad: boolean;
  readonly trace: Counterexample;
  /** Every message, from the step that sends it to the step that ends its flight. */
  readonly flights: readonly Flight[];
  readonly steps: readonly StepView[];
  /** One sentence on why the trace ends as it does; null if the trace has no explanation. */
  readonly why: string | null;
  /** The comment above the property in its model; null if it has none. */
  readonly claim: string | null;
  /** The course of each judged property: `holds until step 6, and step 7 breaks it`. */
  readonly courses: Readonly<Record<string, string>>;
  readonly faults: readonly string[];
  readonly lies: readonly string[];
  readonly heard: readonly string[];
  /** Command lines that reproduce the trace. */
  readonly commands: readonly string[];
}

export interface StepView {
  /** Null for an idle turn. */
  readonly sentence: string | null;
  /** Further clauses, without the state changes: the page renders those from the states. */
  readonly details: readonly string[];
  /** Source places of the rules that fired. */
  readonly places: readonly string[];
}

/** Consecutive lines of a source file. */
export interface Excerpt {
  /** Number of the first line, from 1. */
  readonly line: number;
  readonly text: string;
}
