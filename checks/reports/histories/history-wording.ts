/**
 * Words the verdict on a history of client calls, for all reports that check histories. A violation
 * is explained by a conflict: a small set of calls that has no valid order.
 */
import { counted } from "../../base/text.ts";
import type { Guarantee } from "../../histories/linearizability/history.ts";
import { valueSeenBy } from "../../histories/linearizability/values.ts";
import type {
  CheckHistoryResult,
  HistoryAnomaly,
  HistoryReport,
} from "../../results/linearize-report.ts";
import { assumingText } from "../check/caveats.ts";
import { firstFew } from "../render/terminal.ts";
import { sentenceText, valueText } from "./shortened.ts";
import { MAX_DRAWN_CALLS } from "./time-axis.ts";

/**
 * The adjective for a history that meets each guarantee. Session guarantees have no adjective, and
 * are worded like `satisfies read-your-writes`.
 */
const ADJECTIVES: Partial<Record<Guarantee, string>> = {
  linearizable: "linearizable",
  sequential: "sequentially consistent",
  eventual: "eventually consistent",
  invariants: "valid",
};

/** The order that a guarantee demands, worded to follow "cannot be ordered so that". */
const REQUIREMENTS: Partial<Record<Guarantee, string>> = {
  linearizable: "each takes effect between its invocation and its response",
  sequential: "each client's program order is preserved",
  "read-your-writes": "each client sees its own writes",
  "monotonic-reads": "no client reads an older value than it has read before",
  "monotonic-writes": "each client's writes become visible in order, and stay visible",
  "writes-follow-reads":
    "each write becomes visible after those that its client had read, and all stay visible",
};

export type CheckedHistory = CheckHistoryResult & Pick<HistoryReport, "guarantee">;

/** Formats a verdict: `linearizable`, `not linearizable`, `unknown whether linearizable`. */
export const verdictText = ({ verdict, guarantee }: CheckedHistory): string => {
  const adjective = ADJECTIVES[guarantee];
  const yes = adjective ?? `satisfies ${guarantee}`;
  const no = adjective === undefined ? `violates ${guarantee}` : `not ${adjective}`;
  return { yes, no, unknown: `unknown whether ${yes}`, vacuous: "vacuous" }[verdict];
};

/** Completes "The history ..." for a pass: `is linearizable`, `satisfies monotonic-reads`. */
export const satisfiedText = ({ guarantee }: CheckedHistory): string =>
  ADJECTIVES[guarantee] === undefined ? `satisfies ${guarantee}` : `is ${ADJECTIVES[guarantee]}`;

/** Completes "The history ..." for a failure: `is not linearizable`, `violates monotonic-reads`. */
export const unsatisfiedText = ({ guarantee }: CheckedHistory): string =>
  ADJECTIVES[guarantee] === undefined ? `violates ${guarantee}` : `is not ${ADJECTIVES[guarantee]}`;

/** Names the cause of a violation briefly, below the drawing of its calls; empty without one. */
export const conflictCauses = ({ conflict, anomalies }: CheckHistoryResult): readonly string[] => {
  if (anomalies?.[0] !== undefined) return [anomalyText(anomalies[0])];
  return conflict === null
    ? []
    : [`no valid order explains the ${counted(conflict.length, "call")} above`];
};

/**
 * Returns the suffix `, assuming that ...` for a verdict, with control characters escaped; empty if
 * the verdict has no assumptions.
 */
export const caveatText = ({ assumptions = [] }: Pick<HistoryReport, "assumptions">): string =>
  assumingText({ assumptions: assumptions.map(sentenceText) });

/**
 * Summarises a history: `register, 85 calls of 5 clients`. Adds the number of ambiguous responses
 * that the check ignored, such as a failed compare-and-set, if there are any.
 */
export const subjectText = ({ object, calls, clients, skipped }: HistoryReport): string => {
  const name = object === "own" ? "own object" : object;
  const subject = `${name}, ${counted(calls, "call")} of ${counted(clients, "client")}`;
  return skipped === 0 ? subject : `${subject}, ${counted(skipped, "ambiguous response")} skipped`;
};

/**
 * Returns the remarks below a history's verdict: ignored input, further anomalies, notes and hints.
 * The texts are escaped and limited in length.
 */
export const remarksOf = (report: HistoryReport): readonly string[] => [
  ...ignoredInputNotes(report),
  ...furtherAnomaliesOf(report),
  ...historyNotes(report),
  ...historyHints(report),
];

export const ignoredInputNotes = ({ ignored }: HistoryReport): readonly string[] => {
  const parts = Object.entries(ignored ?? {}).map(([noun, count]) => counted(count, noun));
  return parts.length === 0 ? [] : [sentenceText(`left out: ${parts.join(", ")}`)];
};

/** Describes all anomalies of a history but the first, which the report shows in detail. */
export const furtherAnomaliesOf = ({ anomalies = [] }: CheckHistoryResult): readonly string[] =>
  anomalies.slice(1).map(anomalyText);

export const historyNotes = ({ notes = [] }: CheckHistoryResult): readonly string[] =>
  firstFew(notes, MAX_NOTES, (more) => `--json lists ${counted(more, "further note")}`).map(
    sentenceText,
  );

const MAX_NOTES = 6;

/** Suggests a command-line option that may change the verdict, if one is likely to. */
export const historyHints = (report: HistoryReport): readonly string[] => {
  const { verdict, skipped } = report;
  if (verdict === "vacuous" && skipped > 0)
    return [
      "ambiguous responses can hide a lost write: " +
        "--reads-of-nil observed and --failed-cas observed check them",
    ];
  return unwrittenValueHint(report, () => "; if that is the initial value, pass it with --initial");
};

/**
 * Returns a hint if the violation consists of a single call that read a value which no call wrote.
 * Empty for any other result.
 * @param adviceOn returns text to append to the hint, given the value that was read.
 */
export const unwrittenValueHint = (
  { conflict, initial, anomalies }: CheckHistoryResult,
  adviceOn: (value: unknown) => string,
): readonly string[] => {
  const seenValue = conflict?.length === 1 ? valueSeenBy(conflict[0]!) : undefined;
  if (seenValue === undefined || initial === undefined || anomalies !== undefined) return [];
  return [`no other call has written ${valueText(seenValue)}${adviceOn(seenValue)}`];
};

type Violation = Pick<HistoryReport, "guarantee" | "conflict" | "isFewest" | "anomalies">;

/** Returns the sentence above the timeline of conflicting calls. */
export const timelineCaption = (report: Violation, maxCalls = MAX_DRAWN_CALLS): string => {
  const { length } = report.conflict ?? [];
  if (length <= maxCalls) return `${conflictText(report)}:`;
  const all = report.anomalies === undefined ? "them" : `its ${counted(length, "call")}`;
  return `${conflictText(report)}. Here are ${maxCalls} of ${all}; --json lists all:`;
};

/** Says why a set of calls is a violation: names its anomaly, or the ordering rule it breaks. */
export const conflictText = ({ guarantee, conflict, isFewest, anomalies }: Violation): string => {
  if (anomalies?.[0] !== undefined) return anomalyText(anomalies[0]);

  const calls = conflict ?? [];
  const keys = new Set(calls.map(({ key }) => key));
  const [key = null] = keys;
  const where = key === null || keys.size > 1 ? "" : ` on the key ${valueText(key)}`;
  const subject = calls.length === 1 ? "this call" : `these ${counted(calls.length, "call")}`;
  const caveat = isFewest === false ? "; this set may not be minimal" : "";
  return `${subject}${where} cannot be ordered so that ${REQUIREMENTS[guarantee]}${caveat}`;
};

const anomalyText = ({ name, count, explanation, calls }: HistoryAnomaly): string => {
  // The text names the anomaly's key, except in a Kafka-style log (`send` calls). One poll of such
  // a log covers several keys, so its explanations already say which key they mean.
  const { key = null } = calls.find(({ call }) => call.do !== "send") ?? {};
  const where = key === null ? "" : `on the key ${valueText(key)}, `;
  const cases = count === 1 ? "" : ` (${counted(count, "case")})`;
  return `${name}${cases}: ${where}${sentenceText(explanation)}`;
};
