/**
 * Data of an HTML report. It is embedded as JSON and rendered by `pages/` in the browser, so it
 * consists of plain values. Its sentences are the same as in the terminal output.
 */
import type { Flight } from "../../semantics/explanation/flight.ts";
import type { Counterexample } from "../../results/trace.ts";
import type { Scene } from "../../results/scenes-report.ts";
import type { Cell } from "../../results/bounds-report.ts";
import type { MetricTable } from "../grid/metric-tables.ts";
import type { Layout } from "../grid/layout.ts";
import type { TimeAxis } from "../histories/time-axis.ts";

export type PageDocument = TracePage | BoundsPage | ScenesPage | GalleryPage | HistoriesPage;

interface Page {
  /** Page title, which names the model, scenario and bug. */
  readonly title: string;
  /** Bounds of the check (parameters, network, faults), one clause each. */
  readonly bounds: readonly string[];
}

/** Source excerpts by location, such as `models/commit/two-phase-commit.ts:88`. */
export type Excerpts = Readonly<Record<string, Excerpt>>;

/** The page of one or more traces: counterexamples, a witness, or a replayed path. */
export interface TracePage extends Page {
  readonly kind: "trace";
  /** The main trace, followed by others that the reader can select. */
  readonly traces: readonly [TraceView, ...TraceView[]];
  readonly excerpts: Excerpts;
}

/** Data of the HTML report of `bounds`: verdicts over a grid of parameter values. */
export interface BoundsPage extends Page, Layout<CellView> {
  readonly kind: "bounds";
  /** The resilience bound that the verdicts follow, such as n > 3m; null if there is none. */
  readonly resilience: string | null;
  /** Explains the words and marks that occur in the grid. */
  readonly legend: readonly string[];
  /** Summary lines: number of cells and run time, then the comparison with predicted verdicts. */
  readonly summary: readonly string[];
  /** Tables of the metrics that the model computes from its parameters. */
  readonly figures: readonly MetricTable[];
  /** Source excerpts for all counterexamples of the grid. */
  readonly excerpts: Excerpts;
}

export interface CellView extends Pick<Cell, "verdict"> {
  /** The verdict as the terminal grid shows it: `holds`, `violated: 1 lie`. */
  readonly word: string;
  /** The cell's position, such as `nodes 3, traitors 1`; unique within the grid. */
  readonly place: string;
  /** Details of the check: counterexample summary, state count and method, strategies, run time. */
  readonly details: readonly string[];
  /** Mismatch with the predicted verdict: `expected violated, actual vacuous`; null if none. */
  readonly difference: string | null;
  readonly counterexample: TraceView | null;
  /** All traitor behaviours, if the properties hold and there are few cases; otherwise null. */
  readonly cases: ScenesPage | null;
}

/** Data of the HTML report of `scenes`: an indistinguishability proof, or a case analysis. */
export interface ScenesPage extends Page, ScenesResult {
  readonly kind: "scenes";
  /** Search statistics, and a sentence that defines the counted terms. */
  readonly looked: readonly string[];
  /**
   * The chain of pairwise indistinguishable scenes (runs). Empty if none exists or none was found
   * in time; the other fields of the proof are then empty or null too.
   */
  readonly chain: readonly SceneView[];
  /** A remark that the number of lies is not proved minimal; null if it is. */
  readonly doubt: string | null;
  readonly duties: readonly Condition[];
  readonly argument: readonly ArgumentStep[];
  readonly conclusion: string | null;
  /** The case analysis; empty unless the model's decision rule is correct and has few cases. */
  readonly cases: readonly CasesView[];
  readonly command: string;
}

/** All cases (runs up to symmetry) with the same traitors and the same commander's order. */
export interface CasesView {
  /** Title of the case group: `loyal commander, order attack; traitor lieutenant3`. */
  readonly title: string;
  /** Why the loyal nodes decide correctly in these cases; null if the votes do not explain it. */
  readonly why: string | null;
  /** The nodes whose votes are counted: one column each. */
  readonly senders: readonly string[];
  readonly cases: readonly CaseView[];
}

export interface CaseView {
  /** Title of the case, such as `case 2: 12 runs`. */
  readonly title: string;
  /** One table row for each loyal node that decides. */
  readonly rows: readonly {
    readonly node: string;
    /** The vote counted from each sender; null if the node counts none from that sender. */
    readonly votes: readonly (string | null)[];
    readonly decides: string;
  }[];
}

export interface ScenesResult {
  readonly tone: "good" | "bad" | "doubtful";
  readonly headline: string;
  /** One or more sentences that explain the headline of the result. */
  readonly meaning: string;
}

export interface SceneView extends Pick<Scene, "traitors"> {
  /** Heading lines of the scene: `loyal commander, order attack`, `traitor lieutenant2`. */
  readonly titles: readonly string[];
  /** The commanders: nodes that give the order. */
  readonly givers: readonly string[];
  /** The view of each deciding node, in the same order in every scene. */
  readonly readings: readonly ReadingView[];
  /** The formatted number of lies in the scene, such as `1 lie`. */
  readonly lieCount: string;
  /** One sentence for each lie. */
  readonly lies: readonly string[];
}

export interface ReadingView {
  readonly node: string;
  /** The messages that the node has read, line by line; null for a traitor. */
  readonly lines: readonly string[] | null;
  /**
   * Number of the adjacent scene that this node cannot distinguish from this one, if the node links
   * the chain there; otherwise null.
   */
  readonly twin: number | null;
}

/** An interactive consistency condition (IC1 or IC2) that every decision rule must meet. */
export interface Condition {
  readonly name: "IC1" | "IC2";
  readonly text: string;
}

/** One sentence of the proof, with the nodes and the scenes (numbered from 1) that it is about. */
export interface ArgumentStep {
  readonly sentence: string;
  readonly scenes: readonly number[];
  readonly nodes: readonly string[];
  /** The decision that this step of the proof derives. */
  readonly decides: { readonly scene: number; readonly node: string; readonly order: string };
}

/** Data of the HTML report of `gallery`: published bugs with their counterexamples. */
export interface GalleryPage extends Page {
  readonly kind: "gallery";
  /** The bugs, sorted by year. */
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
  /** Why a similar scenario does not have the flaw; null if the bug is a faulty rule. */
  readonly because: string | null;
  /** Parts of the model, each with the bug and without it. */
  readonly changes: readonly (readonly [faulty: PassageView, mended: PassageView])[];
  readonly counterexample: TraceView;
}

/** Data of the HTML report of `linearize`: a consistency verdict for each history. */
export interface HistoriesPage extends Page {
  readonly kind: "linearize";
  readonly histories: readonly HistoryView[];
  readonly command: string;
}

export interface HistoryView {
  readonly file: string;
  readonly tone: ScenesResult["tone"];
  /** The formatted verdict, such as `not linearizable`. */
  readonly verdict: string;
  /** Summary such as `register, 85 calls of 5 clients`, and the reason for an unknown verdict. */
  readonly details: readonly string[];
  /** Calls that cannot be ordered, with an explanatory sentence; null if there are none. */
  readonly conflict: { readonly sentence: string; readonly axis: TimeAxis } | null;
}

export interface PassageView {
  readonly title: string;
  /** Source location such as `models/consensus/paxos.ts:88`; null if the text is generated. */
  readonly source: string | null;
  readonly text: string;
}

export interface TraceView {
  /** Heading of the trace, such as `counterexample: 7 actions`. */
  readonly heading: string;
  /** Outcome of the trace, such as `violates exclusive` or `meets commits`. */
  readonly end: string;
  /** Whether the trace ends in a violation. */
  readonly isBad: boolean;
  readonly trace: Counterexample;
  /** Lifetime of every message, from the step that sends it to its delivery or loss. */
  readonly flights: readonly Flight[];
  readonly steps: readonly StepView[];
  /** One sentence on why the trace ends as it does; null if the trace has no explanation. */
  readonly why: string | null;
  /** The comment above the property in its model; null if it has none. */
  readonly propertyDoc: string | null;
  /**
   * For each checked property, its truth over time: `holds until step 6, and step 7 violates it`.
   */
  readonly timelines: Readonly<Record<string, string>>;
  readonly faults: readonly string[];
  readonly lies: readonly string[];
  readonly heard: readonly string[];
  /** Command lines that reproduce the trace. */
  readonly commands: readonly string[];
}

export interface StepView {
  /** Description of the step; null for a turn in which the node does nothing. */
  readonly sentence: string | null;
  /**
   * Further clauses about the step. State changes are excluded: the page diffs the states itself.
   */
  readonly details: readonly string[];
  /** Source locations of the rules that fired. */
  readonly places: readonly string[];
}

/** Consecutive lines of a source file. */
export interface Excerpt {
  /** Line number at which the excerpt starts, 1-based. */
  readonly line: number;
  readonly text: string;
}
