/** The result of checking a client history for consistency, and the wording of its verdict. */
import type {
  Guarantee,
  CheckHistoryOptions,
  CheckHistoryResult,
} from "../../histories/linearizability/history.ts";
import { observedBy } from "../../histories/linearizability/values.ts";
import { print } from "../../model/schema/print.ts";
import { counted } from "../../base/counted.ts";
import { MAX_DRAWN_CALLS } from "./time-axis.ts";

export interface HistoryReport extends CheckHistoryResult, Pick<CheckHistoryOptions, "object"> {
  readonly file: string;
  readonly guarantee: Guarantee;
  /** Number of calls that were checked; failed calls that did not take effect are excluded. */
  readonly calls: number;
  readonly clients: number;
  /** Number of ambiguous responses that were ignored, such as reads of nil or failed CAS. */
  readonly skipped: number;
}

interface Words {
  readonly yes: string;
  readonly no: string;
  /** The consistency model's ordering requirement, worded to follow "cannot be ordered so that". */
  readonly requirement: string;
}

const WORDS: Readonly<Record<Guarantee, Words>> = {
  linearizable: {
    yes: "linearizable",
    no: "not linearizable",
    requirement: "each takes effect between its invocation and its response",
  },
  sequential: {
    yes: "sequentially consistent",
    no: "not sequentially consistent",
    requirement: "each client's program order is preserved",
  },
  "read-your-writes": {
    yes: "satisfies read-your-writes",
    no: "violates read-your-writes",
    requirement: "each client sees its own writes",
  },
  "monotonic-reads": {
    yes: "satisfies monotonic-reads",
    no: "violates monotonic-reads",
    requirement: "no client reads an older value than it has read before",
  },
  "monotonic-writes": {
    yes: "satisfies monotonic-writes",
    no: "violates monotonic-writes",
    requirement: "each client's writes become visible in order, and stay visible",
  },
  "writes-follow-reads": {
    yes: "satisfies writes-follow-reads",
    no: "violates writes-follow-reads",
    requirement:
      "each write becomes visible after those that its client had read, and all stay visible",
  },
  eventual: {
    yes: "eventually consistent",
    no: "not eventually consistent",
    requirement: "the final reads include every acknowledged update",
  },
  invariants: {
    yes: "satisfies its invariants",
    no: "violates its invariants",
    requirement: "the invariants hold",
  },
};

/** Formats a verdict: `linearizable`, `not linearizable`, `unknown whether linearizable`. */
export const verdictText = ({ verdict, guarantee }: HistoryReport): string => {
  const { yes, no } = WORDS[guarantee];
  return verdict === "unknown"
    ? `unknown whether ${yes}`
    : { yes, no, vacuous: "vacuous" }[verdict];
};

/** Summarises a history: `register, 85 calls of 5 clients`, plus any skipped responses. */
export const subjectText = ({ object, calls, clients, skipped }: HistoryReport): string => {
  const subject = `${object}, ${counted(calls, "call")} of ${counted(clients, "client")}`;
  return skipped === 0 ? subject : `${subject}, ${counted(skipped, "ambiguous response")} skipped`;
};

/** Suggests a command-line option that may change the verdict; null if none is likely to. */
export const hintText = ({ verdict, skipped, conflict, initial }: HistoryReport): string | null => {
  if (verdict === "yes" && skipped > 0)
    return (
      "ambiguous responses can hide a lost write: " +
      "--reads-of-nil observed and --failed-cas observed check them"
    );
  const found = conflict?.length === 1 ? observedBy(conflict[0]!) : undefined;
  if (found === undefined || initial === undefined) return null;
  return (
    `no other call has written ${print(found)}; if that is the initial value, ` +
    `pass it with --initial`
  );
};

/** Returns the sentence above the timeline of conflicting calls. */
export const drawingText = (report: HistoryReport): string =>
  (report.conflict ?? []).length > MAX_DRAWN_CALLS
    ? `${conflictText(report)}. Here are ${MAX_DRAWN_CALLS} of them; --json lists all:`
    : `${conflictText(report)}:`;

/** Describes the ordering requirement that a set of conflicting calls cannot meet. */
export const conflictText = ({
  guarantee,
  conflict,
  isFewest,
}: Pick<HistoryReport, "guarantee" | "conflict" | "isFewest">): string => {
  const calls = conflict ?? [];
  const keys = new Set(calls.map(({ key }) => key));
  const [key = null] = keys;
  const where = key === null || keys.size > 1 ? "" : ` on the key ${print(key)}`;
  const these = calls.length === 1 ? "this call" : `these ${counted(calls.length, "call")}`;
  const caveat = isFewest === false ? "; this set may not be minimal" : "";
  return `${these}${where} cannot be ordered so that ${WORDS[guarantee].requirement}${caveat}`;
};
