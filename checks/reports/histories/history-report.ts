/** The wording of the verdict on a client history. */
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

/** What a history with a guarantee is called. One with a session guarantee "satisfies" it. */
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

/** The suffix `, assuming that ...` of a pass, escaped; usually empty. */
export const caveatText = ({ assumptions = [] }: Pick<HistoryReport, "assumptions">): string =>
  assumingText({ assumptions: assumptions.map(sentenceText) });

/** Summarises a history: `register, 85 calls of 5 clients`, plus any skipped responses. */
export const subjectText = ({ object, calls, clients, skipped }: HistoryReport): string => {
  const name = object === "own" ? "own object" : object;
  const subject = `${name}, ${counted(calls, "call")} of ${counted(clients, "client")}`;
  return skipped === 0 ? subject : `${subject}, ${counted(skipped, "ambiguous response")} skipped`;
};

/** What a reader should know besides the verdict and the conflict, escaped and of limited length. */
export const remarksOf = (report: HistoryReport): readonly string[] => [
  ...ignoredOf(report),
  ...furtherAnomaliesOf(report),
  ...historyNotes(report),
  ...hintsOf(report),
];

const ignoredOf = ({ ignored }: HistoryReport): readonly string[] => {
  const parts = Object.entries(ignored ?? {}).map(([noun, count]) => counted(count, noun));
  return parts.length === 0 ? [] : [sentenceText(`left out: ${parts.join(", ")}`)];
};

/** The anomalies besides that of the conflict. */
export const furtherAnomaliesOf = ({ anomalies = [] }: CheckHistoryResult): readonly string[] =>
  anomalies.slice(1).map(anomalyText);

export const historyNotes = ({ notes = [] }: CheckHistoryResult): readonly string[] =>
  firstFew(notes, MAX_NOTES, (more) => `--json lists ${counted(more, "further note")}`).map(
    sentenceText,
  );

const MAX_NOTES = 6;

/** Suggests a command-line option that may change the verdict, if one is likely to. */
const hintsOf = (report: HistoryReport): readonly string[] => {
  const { verdict, skipped } = report;
  if ((verdict === "yes" || verdict === "vacuous") && skipped > 0)
    return [
      "ambiguous responses can hide a lost write: " +
        "--reads-of-nil observed and --failed-cas observed check them",
    ];
  return unwrittenOf(report, () => "; if that is the initial value, pass it with --initial");
};

/** Says so if the conflict is one call, which saw a value that nobody wrote. */
export const unwrittenOf = (
  { conflict, initial, anomalies }: CheckHistoryResult,
  adviceOn: (value: unknown) => string,
): readonly string[] => {
  const found = conflict?.length === 1 ? valueSeenBy(conflict[0]!) : undefined;
  if (found === undefined || initial === undefined || anomalies !== undefined) return [];
  return [`no other call has written ${valueText(found)}${adviceOn(found)}`];
};

type Violation = Pick<HistoryReport, "guarantee" | "conflict" | "isFewest" | "anomalies">;

/** Returns the sentence above the timeline of conflicting calls. */
export const drawingText = (report: Violation, most = MAX_DRAWN_CALLS): string => {
  const { length } = report.conflict ?? [];
  if (length <= most) return `${conflictText(report)}:`;
  const all = report.anomalies === undefined ? "them" : `its ${counted(length, "call")}`;
  return `${conflictText(report)}. Here are ${most} of ${all}; --json lists all:`;
};

/** Says why a set of calls conflicts: by their anomaly, or by the order that they cannot have. */
export const conflictText = ({ guarantee, conflict, isFewest, anomalies }: Violation): string => {
  if (anomalies?.[0] !== undefined) return anomalyText(anomalies[0]);
  const calls = conflict ?? [];
  const keys = new Set(calls.map(({ key }) => key));
  const [key = null] = keys;
  const where = key === null || keys.size > 1 ? "" : ` on the key ${valueText(key)}`;
  const these = calls.length === 1 ? "this call" : `these ${counted(calls.length, "call")}`;
  const caveat = isFewest === false ? "; this set may not be minimal" : "";
  return `${these}${where} cannot be ordered so that ${REQUIREMENTS[guarantee]}${caveat}`;
};

const anomalyText = ({ name, count, explanation, calls }: HistoryAnomaly): string => {
  // A log's explanations name the key, since its polls have several.
  const { key = null } = calls.find(({ call }) => call.do !== "send") ?? {};
  const where = key === null ? "" : `on the key ${valueText(key)}, `;
  const cases = count === 1 ? "" : ` (${counted(count, "case")})`;
  return `${name}${cases}: ${where}${sentenceText(explanation)}`;
};
