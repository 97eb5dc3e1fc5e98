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

interface Words {
  readonly yes: string;
  readonly no: string;
  /** The order that it demands, if any, worded to follow "cannot be ordered so that". */
  readonly requirement?: string;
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
  },
  invariants: {
    yes: "valid",
    no: "not valid",
  },
};

/** Formats a verdict: `linearizable`, `not linearizable`, `unknown whether linearizable`. */
export const verdictText = ({
  verdict,
  guarantee,
}: Pick<HistoryReport, "verdict" | "guarantee">): string => {
  const { yes, no } = WORDS[guarantee];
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
export const drawingText = (report: Violation, most = MAX_DRAWN_CALLS): string =>
  (report.conflict ?? []).length > most
    ? `${conflictText(report)}. Here are ${most} of ${
        report.anomalies === undefined ? "them" : `its ${counted(report.conflict!.length, "call")}`
      }; --json lists all:`
    : `${conflictText(report)}:`;

/** Says why a set of calls conflicts: by their anomaly, or by the order that they cannot have. */
export const conflictText = ({ guarantee, conflict, isFewest, anomalies }: Violation): string => {
  if (anomalies?.[0] !== undefined) return anomalyText(anomalies[0]);
  const calls = conflict ?? [];
  const keys = new Set(calls.map(({ key }) => key));
  const [key = null] = keys;
  const where = key === null || keys.size > 1 ? "" : ` on the key ${valueText(key)}`;
  const these = calls.length === 1 ? "this call" : `these ${counted(calls.length, "call")}`;
  const caveat = isFewest === false ? "; this set may not be minimal" : "";
  return `${these}${where} cannot be ordered so that ${WORDS[guarantee].requirement}${caveat}`;
};

const anomalyText = ({ name, count, explanation, calls }: HistoryAnomaly): string => {
  // A log's explanations name the key, since its polls have several.
  const { key = null } = calls.find(({ call }) => call.do !== "send") ?? {};
  const where = key === null ? "" : `on the key ${valueText(key)}, `;
  const cases = count === 1 ? "" : ` (${counted(count, "case")})`;
  return `${name}${cases}: ${where}${sentenceText(explanation)}`;
};
