/** The data from which the browser draws a trace. Most HTML reports embed a `TraceView`. */
import type { Counterexample } from "../../results/trace.ts";
import type { Flight } from "../../semantics/explanation/in-flight.ts";
import type { StepQuorum } from "../../semantics/explanation/quorums.ts";
import type { DiagramsView } from "../diagram/page-data.ts";
import type { ConflictView } from "../histories/time-axis.ts";
import type { Excerpts, Page } from "../render/page.ts";
import type { StageHints } from "./stage/description.ts";
import type { CustomView } from "./stage/own-view.ts";

/** The page of one or more traces: counterexamples, a witness, or a replayed path. */
export interface TracePage extends Page {
  readonly kind: "trace";
  /** The word for the verdict, such as `FAIL`; empty if the trace decides nothing. */
  readonly status: string;
  /** The main trace, followed by others that the reader can select. */
  readonly traces: readonly [TraceView, ...TraceView[]];
  readonly excerpts: Excerpts;
  /** The state diagrams of the model's roles, which only `check` computes. */
  readonly diagrams?: DiagramsView | undefined;
}

export interface TraceView {
  /** Heading of the trace, such as `counterexample: 7 steps`. */
  readonly heading: string;
  /** Outcome of the trace, such as `violates exclusive` or `meets commits`. */
  readonly end: string;
  /** Whether the trace ends in a violation. */
  readonly isBad: boolean;
  readonly trace: Counterexample;
  /** Lifetime of every message, from the step that sends it to its delivery or loss. */
  readonly flights: readonly Flight[];
  /** With `countsVotes`, the messages that are votes, and the fields in which nodes count them. */
  readonly tallies?: readonly Readonly<Record<"node" | "tag" | "field", string>>[];
  /** For each node of a model, the fields that survive a restart. */
  readonly durable?: Readonly<Record<string, readonly string[]>>;
  readonly steps: readonly TraceStepView[];
  /** One sentence on why the trace ends as it does; null if the trace has no explanation. */
  readonly why: string | null;
  /** The first step at which the correct rules would have acted otherwise, and what they would do. */
  readonly faultyStep?: { readonly step: number; readonly sentence: string };
  /** If the trace leads to an error of the model, the text of that error. */
  readonly error?: string;
  /** The source comment above the property that the trace violates or satisfies; else null. */
  readonly propertyDoc: string | null;
  /**
   * For each checked property, its truth over time: `holds until step 6, and step 7 violates it`.
   */
  readonly timelines: Readonly<Record<string, string>>;
  readonly faults: readonly string[];
  readonly lies: readonly string[];
  /**
   * Sentences on what the nodes could have known at the end of the trace: which steps of other
   * nodes lie in their causal past. They cover the nodes involved in the violation or reached goal.
   */
  readonly heard: readonly string[];
  /** Command lines that reproduce the trace. */
  readonly commands: readonly string[];
  /** If the trace violates a consistency guarantee, the client calls that have no valid order. */
  readonly conflict?: ConflictView;
  /** If the trace violates a refinement, the comparison of its steps with the specification. */
  readonly refinement?: RefinementView;
  /**
   * Hints from the model's schemas on how to draw node states in the animation. Absent for traces
   * of the simulator and of logs, which are drawn from their values alone.
   */
  readonly description?: StageHints;
  /** The node states as the model's custom `view` functions present them, if it has any. */
  readonly ownView?: CustomView;
  /** What the property reads from each node in the last state. Absent if there is no model. */
  readonly finalValues?: readonly FinalValue[];
}

/** What a property's observation reads from the final state of one node. */
export interface FinalValue {
  readonly node: string;
  /** The fields that were read. `since` is the last step that changed one; 0 if none did. */
  readonly fields: readonly {
    readonly name: string;
    readonly text: string;
    readonly since: number;
  }[];
  /** The observation's result; null if it only repeats the fields, or if it is unknown. */
  readonly observed: string | null;
}

/** A trace beside the run of the specification that it maps to. */
export interface RefinementView {
  /** The name and parameters of the specification: the model that the checked model must refine. */
  readonly specification: string;
  readonly rows: readonly {
    readonly step: number;
    readonly concrete: string;
    /**
     * The specification's action that this step maps to, or `stutters`, or `no such step`. Empty
     * for a valid initial state.
     */
    readonly action: string;
    /** How the specification's nodes change in this step. The first row has their whole states. */
    readonly changes: readonly string[];
    readonly isUnmatched: boolean;
  }[];
  /** The heading above the list of steps that the specification would have allowed. */
  readonly heading: string;
  /** The steps that the specification allows in place of the trace's last step. */
  readonly instead: readonly string[];
}

export interface TraceStepView {
  /**
   * The label that locates the step: model time (`t=3`), the simulator's virtual time (`12 ms`), or
   * the file and line of a log.
   */
  readonly time?: string;
  /** Description of the step; null if the node does nothing in this synchronous round. */
  readonly sentence: string | null;
  /**
   * Further details of a trace step, as phrases. State changes are excluded: the HTML page diffs
   * the states itself.
   */
  readonly details: readonly string[];
  readonly quorum?: StepQuorum;
  /** Source locations of the rules that fired. */
  readonly places: readonly string[];
}
