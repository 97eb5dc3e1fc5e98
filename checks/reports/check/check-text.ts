/** Renders the report of `check` for a terminal. */
import { match } from "ts-pattern";
import { counted } from "../../base/text.ts";
import { isWitnessKind, isLiveness } from "../../model/kinds.ts";
import type { LimitOptions, CheckReport, PropertyReport } from "../../results/report.ts";
import { liesText, statesText } from "../render/numbers.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { aligned, sanitizeDeep, paint, wrapped, type Style } from "../render/terminal.ts";
import { tracesText } from "../trace/counterexample-text.ts";
import { specificationText } from "../trace/refinement-view.ts";
import { adversaryText, hasTooFewLoyal } from "./adversary-text.ts";
import { adviceText, type Remedies } from "./advice-text.ts";
import { parametersText } from "./bounds-text.ts";
import { caveatNotes, qualifiersOf } from "./caveats.ts";
import { coverageText } from "./coverage-text.ts";
import { stopText } from "./limits.ts";
import { missingTracesText, type RequestedTraces } from "./missing-traces.ts";

/** Rendering options, and context that the check report does not contain. */
export interface CheckTextOptions {
  /** Network, faults and limits of the scenario. */
  readonly bounds: readonly string[];
  /**
   * Whether the nodes act in synchronous rounds. Search depth then counts single nodes' steps, and
   * trace lengths count messages.
   */
  readonly inRounds: boolean;
  /** Whether parameters of the scenario were overridden. */
  readonly hasOtherParameters: boolean;
  /** Whether the search continued from the end of a trace. */
  readonly continuesTrace: boolean;
  /**
   * The number of counterexamples that the user requested, and whether sample traces were
   * requested.
   */
  readonly wanted: RequestedTraces;
  /** Whether to print the full coverage tables, not only a summary. */
  readonly hasAllCoverage: boolean;
  /** Differences from the expected result; empty if there are none. */
  readonly differences: readonly string[];
  /** The sentence to print if the result matches the expectation. */
  readonly asExpected: string;
  /** Lines that point to other scenarios, and to famous bugs of the model. */
  readonly hints: readonly string[];
  /** Limits that were set for the search. */
  readonly limits: LimitOptions;
  /** Command lines that reproduce the traces. */
  readonly again: readonly string[];
  /** The number of states that the scenario declares for this search. */
  readonly pinnedStates?: number;
  /** What to recommend if the search ran out of budget. */
  readonly remedies?: Remedies;
}

export const checkText = (reported: CheckReport, surroundings: CheckTextOptions): string => {
  const report = sanitizeReport(reported);
  const options = sanitizeDeep(surroundings);
  const parts = [
    [titleOf(report, options), ...boundsOf(report, options)],
    [
      ...verdictOf(report, options),
      ...caveatNotes(report).map((text) => wrapped("  note: ", text, 4)),
      ...report.properties.flatMap(refinementNote).map((text) => wrapped("  note: ", text, 4)),
      ...report.warnings.map((text) => wrapped("  warning: ", text, 4)),
    ],
    report.problem === null ? coverageText(report, options) : problemOf(report),
    report.problem === null ? propertiesOf(report, options) : [],
    ...tracesText(report, options.inRounds),
    missingTracesText(report, options.wanted),
    adviceText(report, options.remedies),
    endOf(report, options),
  ];
  const filled = parts.filter((lines) => lines.length > 0).map((lines) => lines.join("\n"));
  return `${filled.join("\n\n")}\n`;
};

const titleOf = (
  { model, scenario, bug }: CheckReport,
  { hasOtherParameters }: CheckTextOptions,
): string => {
  const other = hasOtherParameters ? " with other parameters" : "";
  const variant = bug === null ? "" : `, with the bug ${bug}`;
  return `${paint("strong", model)}, scenario ${scenario}${other}${variant}`;
};

const boundsOf = (report: CheckReport, { bounds }: CheckTextOptions): readonly string[] => {
  const given = parametersText(report.parameters);
  const adversary = adversaryText(report);
  const label = adversary.length === 0 ? "bounds  " : "bounds     ";
  return [wrapped(label, [...given, ...bounds].join("; ")), ...adversary];
};

const verdictOf = (report: CheckReport, options: CheckTextOptions): readonly string[] => {
  const say = (style: Style, headline: string, sentence: string): readonly string[] => [
    paint(style, wrapped("", headline + qualifiersOf(report), 2)),
    wrapped("  ", sentence),
  ];
  const witnessed = report.properties.some(({ kind }) => isWitnessKind(kind) || kind === "refines");
  const [visited, computed] = [
    report.cut > 0
      ? "Every state within the scenario's bound was visited."
      : options.continuesTrace
        ? "Every state that can be reached from there was visited."
        : "Every reachable state was visited.",
    "Every outcome of every sub-instance was computed.",
  ];
  const bounds = "These bounds say nothing about larger ones.";
  return match(report.verdict)
    .with("holds-within-bounds", () =>
      say(
        "good",
        "holds within these bounds",
        `${report.method === "search" ? visited : computed} ${bounds}`,
      ).concat(
        witnessed
          ? []
          : [
              wrapped(
                "  ",
                "No sometimes property (witness) was checked: " +
                  "a model that does nothing would also pass.",
              ),
            ],
      ),
    )
    .with("violated", () =>
      say("bad", `violated: ${report.property}`, violationOf(report, options)),
    )
    .with("budget-exceeded", () =>
      say("doubtful", "budget exceeded", stopOf(report, options.limits)),
    )
    .with("vacuous", () =>
      hasTooFewLoyal(report)
        ? say("doubtful", "vacuous", tooFewLoyal)
        : [...say("doubtful", "vacuous", idle), ...report.vacuity.map(reasonText)],
    )
    .with("invalid-model", () =>
      say("bad", "invalid model", "The model has an error, so no property was checked."),
    )
    .exhaustive();
};

const refinementNote = ({ name, refinement }: PropertyReport): readonly string[] => {
  if (refinement === undefined) return [];
  const { untaken } = refinement;
  const never = untaken.length === 0 ? "" : `; no step implements ${untaken.join(", ")}`;
  return [`${name} refines ${specificationText(refinement)} in safety only${never}`];
};

const idle = "No property is violated, but only because too little happens in the model:";
const reasonText = (reason: string): string => wrapped("    ", reason);
const tooFewLoyal =
  "No property is violated: fewer than two loyal nodes remain, so agreement is trivial.";

/** Names a kind of property by its usual term: invariant, liveness property. */
const kindText = (kind: string): string => {
  if (kind === "always") return "invariant";
  if (kind === "refines") return "refinement";
  return isLiveness(kind) ? "liveness property" : `${kind} property`;
};

const violationOf = (
  report: CheckReport,
  { inRounds, continuesTrace }: CheckTextOptions,
): string => {
  const { property, counterexample, properties } = report;
  const kind = properties.find(({ name }) => name === property)?.kind ?? "property";
  const fails = `The ${kindText(kind)} ${property} fails`;
  const unit = inRounds ? "message" : "action";
  const { length, lies, minimal } = counterexample ?? { length: null, lies: 0, minimal: true };
  const steps = length === null ? `some ${unit}s` : counted(length, unit);
  if (counterexample?.loop !== undefined) {
    const loop = loopText(counterexample.length, counterexample.loop) || ", followed by stuttering";
    // The cycle of `eventuallyAlways` begins where the goal fails, and may have an earlier entry.
    const isMinimal = !continuesTrace && counterexample.loop > 0 && kind !== "eventuallyAlways";
    const prefix = isMinimal && report.notLeast === null ? " Its prefix is minimal." : "";
    return `${fails} in a fair infinite run: a lasso of ${steps}${loop}.${prefix}`;
  }
  if (counterexample?.trap !== undefined && minimal)
    return `${fails} after ${steps}: its goal is then unreachable. The trace is minimal.`;
  const how = lies === 0 ? `after ${steps}` : `with ${liesText(lies)}, after ${steps}`;
  if (!minimal) return `${fails} ${how}; the counterexample may not be minimal.`;
  const rest = report.notLeast === null ? "" : NOT_MINIMAL[report.notLeast];
  return lies === 0
    ? `${fails} ${how}; no shorter counterexample exists${rest}.`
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

const stopOf = (report: CheckReport, limits: CheckTextOptions["limits"]): string => {
  const { depth, states, method, problem } = report;
  if (problem !== null)
    return `Stopped by ${stopText(report, limits)} in a function that did not return.`;
  const left =
    method === "search"
      ? `at depth ${depth}, before the check was complete`
      : "with sub-instances left to compute";
  return (
    `Stopped by ${stopText(report, limits)} ${left}. ` +
    `No violation among the ${statesText(states, method)} found so far; the rest is unknown.`
  );
};

const propertiesOf = (
  { properties, property, method, verdict }: CheckReport,
  { inRounds, continuesTrace }: CheckTextOptions,
): readonly string[] => {
  const unit = inRounds ? "step" : continuesTrace ? "more action" : "action";
  const rows = properties.map(({ name, kind, status, depth, lasso }) => {
    // A compositional check has no search depth to report.
    const length = depth === null || method === "composition" ? null : (lasso?.length ?? depth - 1);
    const where = length === null ? "" : ` after ${counted(length, unit)}`;
    const loop = lasso === undefined ? "" : loopText(lasso.length, lasso.loop);
    return [name, kind, `${paint(styleOf[status], status)}${where}${loop}`];
  });
  const heads = ["property", "kind", "status"].map((head) => paint("faint", head));
  const isCutShort =
    verdict === "violated" && properties.some(({ status }) => status === "unknown");
  const others = properties.filter(
    ({ status, name }) => status === "violated" && name !== property,
  );
  const more = others.slice(0, 1).map(({ name }) => moreText(name, property !== null));
  return [
    ...aligned([heads, ...rows]),
    ...(isCutShort && !inRounds ? [CONTINUE_HINT] : []),
    ...more,
  ];
};

/**
 * Returns a hint on how to show the counterexample of another violated property.
 * @param isOneShown false if an injected bug violates only properties other than the intended one.
 */
const moreText = (name: string, isOneShown: boolean): string =>
  paint(
    "faint",
    isOneShown
      ? `one counterexample is shown; --property ${name} shows another`
      : `only the bug's target property sets the verdict; --property ${name} shows that violation`,
  );

const CONTINUE_HINT = paint(
  "faint",
  "the search stopped at the violation; --continue checks the other properties",
);

const styleOf: Readonly<Record<PropertyReport["status"], Style>> = {
  holds: "good",
  met: "good",
  violated: "bad",
  "not-met": "doubtful",
  "out-of-reach": "faint",
  undecided: "doubtful",
  unknown: "doubtful",
  "not-judged": "faint",
};

const problemOf = ({ problem }: CheckReport): readonly string[] => {
  if (problem === null) return [];
  const rows: readonly (readonly [string, string | null])[] = [
    ["problem", problem.message],
    ["rule", problem.rule],
    ["event", problem.event],
    ["field", problem.field],
    ["source", problem.source],
  ];
  return rows
    .filter(([, value]) => value !== null && value !== "")
    .map(([name, value]) => wrapped(`${name.padEnd(9)} `, value ?? ""));
};

/**
 * With overridden parameters the model declares no expected result, so all properties are expected
 * to hold.
 */
const NOT_PINNED = "exit status 1, since a property is violated (0 with --expect violated)";

const endOf = (report: CheckReport, options: CheckTextOptions): readonly string[] => {
  const { differences, asExpected, hints, again, hasOtherParameters } = options;
  const isShown = report.counterexample !== null || report.samples.length > 0;
  const shows = !isShown ? [] : again.map((line) => `  ${line}`);
  const reproduction = shows.length === 0 ? [] : ["to see it again:", ...shows];
  const others = hints.map((hint) => paint("faint", hint));
  if (differences.length === 0) return [paint("good", asExpected), ...others, ...reproduction];
  const headline =
    report.verdict === "budget-exceeded"
      ? paint("doubtful", "no verdict within these limits")
      : paint("bad", "not as expected");
  const reasons = differences.map((difference) => wrapped("  ", difference));
  if (hasOtherParameters && report.verdict === "violated" && report.bug === null)
    return [paint("doubtful", NOT_PINNED), ...reproduction];
  return [headline, ...reasons, ...reproduction];
};
