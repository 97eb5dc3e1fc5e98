/** The result of testing a program that speaks Maelstrom's protocol. */
import type { ProgramFacts, StderrTail } from "../../results/test-report.ts";
import type { Json } from "../../results/trace.ts";
import type { RecordedCall } from "../run/recorder.ts";
import type { RunReport } from "../run/report.ts";

/** What `strategos test --json` prints. */
export interface ProgramReport extends RunReport, ProgramFacts {}

/** A message on the network. Times are in ms, on the clock of the recorded calls. */
export interface JournalEntry {
  /** Who printed it. A proxy may keep a client's name in the message's `src`. */
  readonly from: string;
  readonly to: string;
  readonly body: { readonly [field: string]: Json };
  readonly sentAt: number;
  /** Null if it was lost. A duplicate has an entry of its own. */
  readonly receivedAt: number | null;
}

/**
 * How many calls of a conflict are drawn and explained by messages. A large one, such as all adds
 * to a counter, is no clearer for more than its last few.
 */
export const explainedCalls = (size: number): number => (size <= 16 ? 16 : 6);

export interface RankedMessage extends JournalEntry {
  /** Higher for those that a short drawing should keep. */
  readonly relevance: number;
}

/** The report, with the evidence that its text and its page draw. */
export interface ProgramRun {
  readonly report: ProgramReport;
  readonly calls: readonly RecordedCall[];
  /** The messages behind the conflict, in the order of sending; empty without a conflict. */
  readonly messages: readonly RankedMessage[];
  /** The number of other messages that were sent between the first and the last of those. */
  readonly omitted: number;
  /** The end of each node's standard error. */
  readonly logs: readonly StderrTail[];
}
