/**
 * Renders the report of `check` for a terminal, in this order: bounds, verdict, coverage, the
 * status of each property, traces, advice, whether the result is the expected one, and the next
 * command. What repeats or cannot be acted on is printed only with `--verbose`.
 */
import { counted, nonEmptyTexts, grouped, listed } from "../../base/text.ts";
import { MAX_COMPARED } from "../../engine/shortest/shortest-graph.ts";
import { isLiveness, isWitnessKind } from "../../model/kinds.ts";
import type { CheckReport, PropertyReport } from "../../results/report.ts";
import { lengthUnit, liesText, statesText } from "../render/numbers.ts";
import { sanitizeDeep, sanitizeReport } from "../render/sanitize-report.ts";
import { summaryText } from "../render/summary-text.ts";
import { type Row, verdictSummary, type Wording } from "../render/summary.ts";
import { headedTable, paint, type Style, wrapText } from "../render/terminal.ts";
import { tracesText } from "../trace/counterexample-text.ts";
import { specificationText } from "../trace/refinement-view.ts";
import { adversaryRows, isVacuousForLoyalty } from "./adversary-text.ts";
import { adviceText, type Remedies } from "./advice-text.ts";
import { caveatNotes, qualifiersOf } from "./caveats.ts";
import { coverageLines, type CoverageOptions } from "./coverage-text.ts";
import { causeLines } from "./diagnosis-text.ts";
import { problemLines } from "./failure-text.ts";
import { commandLinesOf } from "./next-command.ts";
import { passRemedyLines } from "./pass-remedies.ts";
import type { ReportContext } from "./report-context.ts";
import { stopText } from "./stop-text.ts";
import { scenarioHead } from "./titles.ts";
import { unexaminedNotes } from "./unexamined-text.ts";
import { unexercisedNotes } from "./unexercised-text.ts";

export interface CheckTextOptions extends ReportContext, CoverageOptions {
  /** The number of nodes in all roles together. It is used only if the check has traitors. */
  readonly nodes: number;
  /** Whether the search continued from the end of a trace. */
  readonly continuesTrace: boolean;
  /**
   * The number of counterexamples that the user requested, and whether sample traces were
   * requested.
   */
  readonly wanted: { readonly counterexamples: number; readonly samples: boolean };
  /** Differences from the expected result; empty if there are none. */
  readonly differences: readonly string[];
  /**
   * Whether the model, a saved trace or `--expect` states the expected result. Otherwise a pass is
   * expected by default, and `differences` would only repeat the verdict.
   */
  readonly isPinned: boolean;
  /** Whether the search was asked to continue after a violation, to decide every property. */
  readonly decidesAll: boolean;
  /** The sentence to print if the result matches the expectation. */
  readonly asExpected: string;
  /** Lines that point to other scenarios, and to famous bugs of the model. */
  readonly hints: readonly string[];
  /** What to recommend if the search ran out of budget. */
  readonly remedies?: Remedies;
}

export const checkText = (rawReport: CheckReport, rawOptions: CheckTextOptions): string => {
  const report = sanitizeReport(rawReport);
  const options = sanitizeDeep(rawOptions);

  const hasTable = showsPropertyTable(report, options);
  const summary = {
    ...scenarioHead(report, options),
    setting: adversaryRows(report, options.nodes),
    ...verdictSummary(report.verdict, wordingOf(report, options), qualifiersOf(report)),
    notes: [
      ...(hasTable ? [] : undecidedNote(report, options)),
      ...caveatNotes(report).map((text): Row => ["note", text]),
      ...report.properties.flatMap(refinementNote),
      ...unexercisedNotes(report).map((text): Row => ["note", text]),
      ...unexaminedNotes(report).map((text): Row => ["note", text]),
      ...report.warnings.map((text): Row => ["warning", text]),
    ],
  };

  const hasReasons = report.verdict === "vacuous" && !isVacuousForLoyalty(report);
  return summaryText(summary, {
    labelWidth: summary.setting.length > 0 ? 11 : undefined,
    details: hasReasons ? report.vacuity.map((reason) => wrapText("    ", reason)) : [],
    sections: [
      ...(report.problem === null
        ? [coverageLines(report, options), hasTable ? propertyTable(report, options) : []]
        : [problemLines(report.problem, options)]),
      passRemedyLines(options.passRemedies),
      ...tracesText(report, options.inRounds, options),
      missingTracesText(report, options),
      causeLines(report),
      adviceText(report, options.remedies),
      expectationLines(report, options),
    ],
  });
};

const wordingOf = (report: CheckReport, options: CheckTextOptions): Wording => {
  switch (report.verdict) {
    case "holds-within-bounds": {
      const hasWitness = report.properties.some(
        ({ kind }) => isWitnessKind(kind) || kind === "refines",
      );
      const covered = `${coveredText(report, options)} These bounds say nothing about larger ones.`;
      return ["holds within these bounds", covered, ...(hasWitness ? [] : [NO_WITNESS])];
    }
    case "violated":
      return [`violated: ${report.property}`, violationText(report, options)];
    case "budget-exceeded":
      return ["budget exceeded", budgetExceededText(report, options.limits)];
    case "vacuous":
      return ["vacuous", isVacuousForLoyalty(report) ? AGREEMENT_IS_TRIVIAL : TOO_LITTLE_HAPPENS];
    case "invalid-model":
      return ["invalid model", "The model has an error, so no property was checked."];
  }
};

const coveredText = ({ method, cut, reduced }: CheckReport, options: CheckTextOptions): string => {
  if (method === "abstraction") return "A superset of the reachable states was checked.";
  if (method === "lemmas") return "A checked proof covers every run.";
  if (method !== "search") return "Every outcome of every sub-instance was computed.";
  if (cut === 0 && reduced !== undefined) return "The states visited stand for all reachable ones.";
  if (cut > 0) return "Every state within the scenario's bound was visited.";
  return options.continuesTrace
    ? "Every state that can be reached from there was visited."
    : "Every reachable state was visited.";
};

const NO_WITNESS =
  "No sometimes property (witness) was checked: a model that does nothing would also pass.";

const refinementNote = ({ name, refinement }: PropertyReport): readonly Row[] => {
  if (refinement === undefined) return [];
  const { untaken } = refinement;
  const untakenText = untaken.length === 0 ? "" : `; no step implements ${untaken.join(", ")}`;
  return [
    ["note", `${name} refines ${specificationText(refinement)} in safety only${untakenText}`],
  ];
};

const TOO_LITTLE_HAPPENS =
  "No property is violated, but only because too little happens in the model:";

const AGREEMENT_IS_TRIVIAL =
  "No property is violated: fewer than two loyal nodes remain, so agreement is trivial.";

/** Names a kind of property by its usual term: invariant, liveness property. */
const kindText = (kind: string): string => {
  if (kind === "always") return "invariant";
  if (kind === "refines") return "refinement";
  return isLiveness(kind) && kind !== "temporal" ? "liveness property" : `${kind} property`;
};

const violationText = (
  report: CheckReport,
  { inRounds, continuesTrace }: CheckTextOptions,
): string => {
  const { property, counterexample, properties } = report;
  const kind = properties.find(({ name }) => name === property)?.kind ?? "property";
  const fails = `The ${kindText(kind)} ${property} fails`;
  const unit = lengthUnit(inRounds);
  const { length, lies, minimal } = counterexample ?? { length: null, lies: 0, minimal: true };
  const steps = length === null ? `some ${unit}s` : counted(length, unit);

  if (counterexample?.loop !== undefined) {
    const loop = loopText(counterexample.length, counterexample.loop) || ", followed by stuttering";
    // Whether the report may claim that no counterexample has fewer steps before its cycle. Not for
    // `eventuallyAlways`: the printed cycle starts where the goal is false, but the run may have
    // joined the cycle earlier. Not for a temporal formula either: the formula's automaton must
    // also reach its cycle, which can take extra steps.
    const isMinimal =
      !continuesTrace &&
      counterexample.loop > 0 &&
      !["eventuallyAlways", "temporal"].includes(kind);
    const prefix = isMinimal && report.notLeast === null ? " Its prefix is minimal." : "";
    return `${fails} in a fair infinite run: a lasso of ${steps}${loop}.${prefix}`;
  }

  if (counterexample?.trap !== undefined && minimal)
    return `${fails} after ${steps}: its goal is then unreachable. The trace is minimal.`;
  if (kind === "temporal" && minimal)
    return `${fails} after ${steps}, whatever follows. The trace is minimal.`;

  const how = lies === 0 ? `after ${steps}` : `with ${liesText(lies)}, after ${steps}`;
  if (!minimal) return `${fails} ${how}; the counterexample may not be minimal.`;
  const caveat = report.notLeast === null ? "" : NOT_MINIMAL[report.notLeast];
  return lies === 0
    ? `${fails} ${how}; no shorter counterexample exists${caveat}.`
    : `${fails} ${how}; the counterexample is minimal in lies, then in length.`;
};

/**
 * Describes the cycle of a lasso: `, the last 8 in a loop`; empty if the run ends by stuttering.
 * @param loop the number of actions before the cycle.
 */
const loopText = (length: number, loop: number): string => {
  if (loop === length) return "";
  return loop === 0 ? ", all in a loop" : `, the last ${length - loop} in a loop`;
};

const NOT_MINIMAL = {
  size: ", but there are too many of this length to minimise the faults",
  limit: ", but a limit was reached before the faults were minimised",
};

const budgetExceededText = (report: CheckReport, limits: CheckTextOptions["limits"]): string => {
  const { depth, states, method, problem, skipped } = report;
  if (method === "lemmas" && report.stopped === null)
    return `Local lemmas give no verdict: ${skipped ?? "they leave a property unknown"}.`;
  if (method === "composition" && report.stopped === null)
    return "Composition gives no verdict: it leaves a property unknown.";
  if (skipped !== undefined) return `Nothing is known at this size: ${skipped}.`;
  if (problem !== null)
    return `Stopped by ${stopText(report, limits)} in a function that did not return.`;
  if (method === "lemmas")
    return `Stopped by ${stopText(report, limits)} before a proof was found.`;

  const unfinished =
    method !== "composition"
      ? `at depth ${depth}, before the check was complete`
      : "with sub-instances left to compute";
  return (
    `Stopped by ${stopText(report, limits)} ${unfinished}. ` +
    `No violation among the ${statesText(states, method)} found so far; the rest is unknown.`
  );
};

/**
 * Whether to list the status of each property. A search that has stopped early needs no table if
 * the verdict and `undecidedNote` say all that matters.
 */
const showsPropertyTable = (report: CheckReport, options: CheckTextOptions): boolean => {
  const { verdict, properties, property, holdingAssumptions } = report;
  if (verdict !== "violated" && verdict !== "budget-exceeded") return true;
  if (options.verbose || options.decidesAll || holdingAssumptions !== undefined) return true;
  if (verdict !== "violated" && report.method === "lemmas" && report.states > 0) return true;
  if (verdict !== "violated" && report.method === "composition" && report.stopped === null)
    return true;
  return properties.some(({ name, status }) => name !== property && !UNREMARKABLE.has(status));
};

const UNREMARKABLE: ReadonlySet<PropertyReport["status"]> = new Set([
  "unknown",
  "holds",
  "met",
  "out-of-reach",
]);

/** Names the properties that a search has left undecided, if the table of properties is omitted. */
const undecidedNote = (
  report: CheckReport,
  { inRounds, limits }: CheckTextOptions,
): readonly Row[] => {
  const { properties, verdict, stopped } = report;
  const names = properties.flatMap(({ name, status }) => (status === "unknown" ? [name] : []));
  const hint = stopped === null ? "--continue checks the rest" : limitHint(report, limits);
  const remedy = verdict === "violated" && !inRounds ? `; ${hint}` : "";
  return names.length === 0 ? [] : [["not decided", listed(names) + remedy]];
};

const propertyTable = (
  report: CheckReport,
  { inRounds, continuesTrace, limits }: CheckTextOptions,
): readonly string[] => {
  const { properties, property, method, verdict, stopped } = report;
  const unit = continuesTrace && !inRounds ? "more step" : "step";
  const rows = properties.map(({ name, kind, status, depth, lasso }) => {
    // The length of a trace is derived from the BFS depth at which the property was decided. Only
    // explicit-state search has such a depth; composition and abstraction do not.
    const length = depth === null || method !== "search" ? null : (lasso?.length ?? depth - 1);
    const where = length === null ? "" : ` after ${counted(length, unit)}`;
    const loop = lasso === undefined ? "" : loopText(lasso.length, lasso.loop);
    return [name, kind, `${paint(STATUS_STYLES[status], status)}${where}${loop}`];
  });

  const isCutShort =
    verdict === "violated" && properties.some(({ status }) => status === "unknown");
  const other = properties.find(({ status, name }) => status === "violated" && name !== property);
  const hints = nonEmptyTexts([
    isCutShort && !inRounds && (stopped === null ? CONTINUE_HINT : limitHint(report, limits)),
    other && otherViolationHint(other, property),
  ]);
  return [
    ...headedTable(["property", "kind", "status"], rows),
    ...hints.map((hint) => paint("faint", hint)),
  ];
};

/**
 * Returns a hint on how to show the counterexample of another violated property.
 * @param shown the property whose counterexample the report prints. Null if it prints none: with an
 * injected bug, only a violation of the property that the bug targets gets a counterexample.
 */
const otherViolationHint = ({ name }: PropertyReport, shown: string | null): string =>
  shown === null
    ? `only the bug's target property sets the verdict; --property ${name} shows that violation`
    : `one counterexample is shown; --property ${name} shows another`;

const limitHint = (report: CheckReport, limits: CheckTextOptions["limits"]): string =>
  `the search was stopped by ${stopText(report, limits)}`;

const CONTINUE_HINT = "the search stopped at the violation; --continue checks the other properties";

const STATUS_STYLES: Readonly<Record<PropertyReport["status"], Style>> = {
  holds: "good",
  met: "good",
  violated: "bad",
  "not-met": "doubtful",
  "out-of-reach": "faint",
  undecided: "doubtful",
  unknown: "doubtful",
  "not-judged": "faint",
};

/**
 * Explains the exit status of a violation under overridden parameters. The scenario's expected
 * result does not apply to other parameters, so any violation counts as a failure.
 */
const NOT_PINNED = "exit status 1, since a property is violated (0 with --expect violated)";

/** Renders whether the result is as expected, and the command to run next. */
const expectationLines = (report: CheckReport, options: CheckTextOptions): readonly string[] => {
  const { differences, asExpected, hints, hasOtherParameters } = options;
  const isShown =
    report.counterexample !== null ||
    report.problem?.trace !== undefined ||
    report.samples.length > 0;
  const reproduction = isShown ? commandLinesOf(options) : [];
  // Unless it is verbose, a report with a counterexample omits the hints, so that it ends with only
  // the command that reproduces the counterexample.
  const isHinted = options.verbose || report.counterexample === null;
  const others = (isHinted ? hints : []).map((hint) => paint("faint", hint));

  if (differences.length === 0) return [paint("good", asExpected), ...others, ...reproduction];
  if (!options.isPinned && !options.verbose) return reproduction;

  const headline =
    report.verdict === "budget-exceeded"
      ? paint("doubtful", "no verdict within these limits")
      : paint("bad", "not as expected");
  const reasons = differences.map((difference) => wrapText("  ", difference));
  if (hasOtherParameters && report.verdict === "violated" && report.bug === null)
    return [paint("doubtful", NOT_PINNED), ...reproduction];
  return [headline, ...reasons, ...reproduction];
};

/** Explains why a report shows fewer counterexamples or sample traces than were requested. */
const missingTracesText = (
  report: CheckReport,
  { wanted }: CheckTextOptions,
): readonly string[] => {
  const { counterexample, others, samples } = report;
  const missing = counterexample === null ? 0 : wanted.counterexamples - 1 - others.length;
  return nonEmptyTexts([
    missing > 0 && wrapText("", fewerCounterexamplesText(report, wanted.counterexamples)),
    wanted.samples && samples.length === 0 && NO_SAMPLES,
  ]);
};

const NO_SAMPLES = "no sample traces: they are taken only if all properties hold";

const fewerCounterexamplesText = (
  { counterexample, others, method, generated, notLeast, reduced }: CheckReport,
  requested: number,
): string => {
  const found = `${grouped(1 + others.length)} of ${counted(requested, "counterexample")}`;
  if (method === "lemmas") return `${found}: a check by lemmas finds only one`;
  if (method === "composition") return `${found}: a compositional check finds only one`;
  if ((counterexample?.loop ?? counterexample?.trap ?? counterexample?.why?.formula) !== undefined)
    return `${found}: a liveness check finds only one`;
  if (reduced !== undefined && counterexample?.minimal === false)
    return `${found}: a search with partial-order reduction finds only one`;
  if (generated > MAX_COMPARED)
    return `${found}: the state space is too large to search for others`;
  if (notLeast === "limit") return `${found}: there was no time to look for others`;
  return `${found}: all other shortest paths to a violation have the same causal structure`;
};
