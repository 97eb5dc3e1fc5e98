/**
 * Describes the verdict, bounds and metrics of a test run against a real system. The terminal, the
 * HTML page and JUnit's XML share this summary.
 */
import {
  capitalised,
  counted,
  grouped,
  listed,
  quoted,
  sanitize,
  truncated,
} from "../../base/text.ts";
import type { ProgramRun } from "../../harness/maelstrom/report.ts";
import { assumptionsOfCheck, assumptionsOfSystem } from "../../harness/run/assumptions.ts";
import type { RecordedCall } from "../../harness/run/recorder.ts";
import type { RunReport } from "../../harness/run/report.ts";
import { conclusionOfReport } from "../../results/conclusion.ts";
import type { CallCounts, Latencies, ProgramFacts } from "../../results/test-report.ts";
import {
  caveatText,
  type CheckedHistory,
  furtherAnomaliesOf,
  historyNotes,
  satisfiedText,
  unwrittenValueHint,
  verdictText,
} from "../histories/history-wording.ts";
import { refusalText } from "../render/refusals.ts";
import { filledRows, type Row, type Summary, type Wording } from "../render/summary.ts";
import { firstFew } from "../render/terminal.ts";

/**
 * A run of either `strategos test` or the library's `runWorkload`. Only `strategos test` records
 * the nodes' messages and logs, so those fields are optional.
 */
export interface AnyRun extends Partial<Pick<ProgramRun, "messages" | "omitted" | "logs">> {
  readonly report: AnyRunReport;
  readonly calls: readonly RecordedCall[];
}

export type AnyRunReport = RunReport & Partial<ProgramFacts>;

const MAX_ERRORS = 3;
const MAX_REASONS = 5;

/** Summarises a test run. All texts of the summary are escaped and limited in length. */
export const runSummary = (report: AnyRunReport): Summary => {
  const { workload, program = [] } = report;
  const title = program.length === 0 ? workload : `${workload}: ${program.map(quoted).join(" ")}`;
  const [headline, ...sentences] = wordingOf(report);

  return {
    title: escapeAndTruncate(title, 200),
    bounds: boundsOf(report).map((clause) => escapeAndTruncate(clause, 200)),
    conclusion: conclusionOfReport(report),
    headline: escapeAndTruncate(headline, 600),
    sentences: [...sentences, ...reasonSentences(report)].map((text) =>
      escapeAndTruncate(text, 600),
    ),
    setting: filledRows(metricRows(report)).map(([label, text]) => [
      label,
      escapeAndTruncate(text, 400),
    ]),
    rows: remarksOf(report),
  };
};

export const reasonSentences = (report: AnyRunReport): readonly string[] =>
  firstFew(
    // `reasons` lists the run's problems other than a consistency violation. If there is also such
    // a violation, prefix each with "besides", so that it is not read as the violation's cause.
    report.reasons.map((reason) => (report.conflict.length > 0 ? `besides, ${reason}` : reason)),
    MAX_REASONS,
    (more) => `--json lists ${counted(more, "further reason")}`,
  ).map(sentence);

/** The last lines that a node with a problem wrote to standard error. */
export const stderrLines = ({ problem }: AnyRunReport): readonly string[] =>
  (problem?.stderr ?? []).map((line) => lineText(line, 300));

/** Escapes and truncates untrusted text, such as the output of the program under test. */
export const escapeAndTruncate = (text: string, maxLength: number): string =>
  truncated(sanitize(text.slice(0, maxLength + 1)), maxLength);

/** Escapes and truncates a line of a log. Tabs become spaces instead of escape sequences. */
export const lineText = (line: string, maxLength: number): string =>
  escapeAndTruncate(line.replaceAll("\t", "  "), maxLength);

const sentence = (text: string): string => `${capitalised(text)}.`;

const boundsOf = (report: AnyRunReport): readonly string[] => {
  const { nodes, concurrency, seconds, rate, seed } = report.bounds;
  const { required } = report.availability;
  const isPass = report.verdict === "nothing-found";
  const faults = report.bounds.faults.map((kind) =>
    isPass && !report.faults.some(({ name }) => name === kind) ? `${kind} (never injected)` : kind,
  );
  const pace = rate === null ? "an unlimited rate" : `${counted(rate, "call")} a second`;
  return [
    ...(nodes.length > 0 ? [counted(nodes.length, "node")] : []),
    `${counted(concurrency, "client")} for ${seconds} s at ${pace}`,
    faults.length === 0 ? "no faults" : `faults: ${faults.join(", ")}`,
    ...(required === null ? [] : [`availability of at least ${percentText(required)}`]),
    `seed ${seed}`,
  ];
};

const wordingOf = (report: AnyRunReport): Wording => {
  const { verdict, transactions, validation, refused = [] } = report;
  const history = historyOf(report);

  switch (verdict) {
    case "nothing-found": {
      const assumptions = assumptionsOfCheck(report);
      return [
        refused.length > 0
          ? `no violation, but ${refused[0]!.text}`
          : `no violation${caveatText({ assumptions })}`,
        ...refused.map((refusal) => sentence(refusalText(refusal))),
        `The history of this run ${passedHistoryText(report)}.`,
        ...(validation ? [`The model ${validation.model} allows its logs.`] : []),
        "This is a test, not a proof: it is one sample, and another run may fail.",
        ...assumptionsOfSystem(report).map((assumption) => `It assumes that ${assumption}.`),
      ];
    }
    case "violated": {
      const violated = history?.verdict === "no" ? verdictText(history) : levelsText(report, true);
      const [anomaly] =
        (history ?? transactions.find(({ isExcluded }) => isExcluded))?.anomalies ?? [];
      const violations = [
        violated && violated + (anomaly ? ` (${anomaly.name})` : ""),
        logsText(validation),
      ];
      return [`violated: ${violations.filter(Boolean).join("; ") || "availability"}`];
    }
    case "vacuous":
      return [
        "vacuous: this run shows too little to pass",
        ...(validation?.verdict === "vacuous" ? ["No line of a log made a rule fire."] : []),
      ];
    case "budget-exceeded":
      return [
        "unknown: the check is incomplete",
        ...(history?.verdict === "unknown"
          ? [sentence(`${verdictText(history)}: ${history.reason}`)]
          : []),
      ];
    case "invalid-model":
      return ["cannot be tested", ...nodeProblemLines(report)];
  }
};

/** Lists the checked isolation levels that the run violates, or those that it does not. */
export const levelsText = ({ transactions }: RunReport, isExcluded: boolean): string =>
  listed(
    transactions.filter((result) => result.isExcluded === isExcluded).map(({ level }) => level),
    isExcluded ? "and" : "or",
  );

/** Completes "The history of this run ..." for a pass. */
export const passedHistoryText = (report: RunReport): string => {
  const history = historyOf(report);
  return history === null
    ? `has no anomaly that ${levelsText(report, false)} forbids`
    : satisfiedText(history);
};

/** Says which node could not be tested, and why; empty if all could. */
export const nodeProblemLines = ({ problem }: AnyRunReport): readonly string[] => {
  if (!problem) return [];
  const { node, line, message } = problem;
  const place = line === null ? node : `${node}, line ${grouped(line)} of its output`;
  return [`${place}: ${message}`];
};

/** Says how the nodes' logs failed validation against the model; null if they did not fail. */
const logsText = (validation: RunReport["validation"]): string | null => {
  if (validation?.violation) return `${validation.violation.property} of ${validation.model}`;
  if (validation?.verdict !== "not-explained") return null;
  return `${validation.model} does not explain the logs`;
};

/** Returns the result of checking the run's history, with the default guarantee filled in. */
export const historyOf = ({ history }: RunReport): CheckedHistory | null =>
  history && { ...history, guarantee: history.guarantee ?? "linearizable" };

const metricRows = (report: AnyRunReport): Parameters<typeof filledRows>[0] => {
  const { calls, finalReads, errors, latency, stableLatency, messages, faults } = report;
  const kinds = Object.entries(calls.byKind).map(
    ([kind, counts]) => `${kind} ${grouped(counts.ok)} of ${grouped(totalOf(counts))}`,
  );
  const isMixed = kinds.length > 1 && calls.ok < totalOf(calls);
  const byKind = isMixed ? ` (ok: ${kinds.join(", ")})` : "";
  const reads = totalOf(finalReads);
  const commonest = errors
    .slice(0, MAX_ERRORS)
    .map(({ error, count }) => `${grouped(count)} × ${truncated(error, 76)}`);
  const periods = [...Map.groupBy(faults, ({ name }) => name)].map(
    ([name, { length }]) => `${name} ${counted(length, "time")}`,
  );

  return [
    ["calls", totalOf(calls) > 0 && countsText(calls) + byKind],
    ["final", reads > 0 && `${counted(reads, "read")}: ${countsText(finalReads)}`],
    ...commonest.map((text, index): Row => [index === 0 ? "errors" : "", text]),
    ["faults", periods.join(", ")],
    ["latency", latency && latenciesText(latency)],
    ["stable", stableLatency && `${latenciesText(stableLatency)}, until all reads include a value`],
    ["messages", messages && messages.perOperation !== null ? messagesText(messages) : null],
  ];
};

/** Returns the rows below the verdict: further anomalies, warnings, and the checker's notes. */
const remarksOf = ({ warnings, history }: RunReport): readonly Row[] => [
  ...(history === null ? [] : furtherAnomaliesOf(history)).map((text) => ["also", text] as const),
  ...warnings.map((warning) => ["warning", escapeAndTruncate(warning, 400)] as const),
  ...(history === null
    ? []
    : [...unwrittenValueHint(history, valueTypeAdvice), ...historyNotes(history)]
  ).map((note) => ["note", note] as const),
];

export const valueTypeAdvice = (value: unknown): string =>
  typeof value === "string" ? "; a string never equals a number" : "";

const totalOf = ({ ok, failed, unknown }: CallCounts): number => ok + failed + unknown;

export const countsText = ({ ok, failed, unknown }: CallCounts): string =>
  [
    `${grouped(ok)} ok`,
    ...(failed > 0 ? [`${grouped(failed)} failed`] : []),
    ...(unknown > 0 ? [`${grouped(unknown)} unknown`] : []),
  ].join(", ");

const latenciesText = ({ median, p95, p99, max }: Latencies): string =>
  Object.entries({ median, p95, p99, max })
    .map(([name, ms]) => `${name} ${ms < 10 ? ms.toFixed(1) : grouped(Math.round(ms))} ms`)
    .join(", ");

const messagesText = ({ all, servers, perOperation, lost }: ProgramFacts["messages"]): string =>
  `${grouped(servers)} between servers, ${perOperation!.toFixed(2)} per operation` +
  `; ${grouped(all)} in all${lost > 0 ? `, ${grouped(lost)} lost` : ""}`;

const percentText = (fraction: number): string => `${Number((fraction * 100).toPrecision(6))}%`;
