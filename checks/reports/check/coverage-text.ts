/** Renders the coverage of a check and, if there are too many states, how they grow. */
import { counted, grouped } from "../../base/text.ts";
import { estimateSize } from "../../engine/search/estimate.ts";
import type { CheckReport, Coverage, RuleReport } from "../../results/report.ts";
import { estimateText, rateText, secondsText, statesText } from "../render/numbers.ts";
import { aligned, paint, wrapped } from "../render/terminal.ts";
import { hasTooFewLoyal } from "./adversary-text.ts";
import { causesOf } from "./advice-text.ts";

/** Maximum numbers of BFS levels and of state fields to list in the hint on state explosion. */
const MAX_LEVELS = 8;
const MAX_FIELDS = 3;

export const coverageText = (
  report: CheckReport,
  {
    hasAllCoverage,
    pinnedStates,
  }: { readonly hasAllCoverage: boolean; readonly pinnedStates?: number },
): readonly string[] => {
  const { states, generated, cut, depth, seconds, rules, method } = report;
  if (hasTooFewLoyal(report) && states === 0) return ["explored  nothing"];
  const composed = wrapped("computed  ", `${statesText(states, method)}, ${secondsText(seconds)}`);
  if (method === "composition") return [composed];
  const rate = rateText(states, seconds);
  const counts = [
    statesText(states, method),
    counted(generated, "generated transition"),
    ...(cut > 0 ? [`${grouped(cut)} pruned`] : []),
    `depth ${depth}`,
    secondsText(seconds) + (rate === "" ? "" : ` (${rate})`),
  ];
  return [
    wrapped("explored  ", counts.join(", ")),
    wrapped("rules     ", rulesText(rules)),
    ...(report.coverage === null || report.verdict !== "budget-exceeded"
      ? []
      : [wrapped("growth    ", growthText(report.coverage, states, pinnedStates))]),
    ...(hasAllCoverage && report.coverage !== null ? allText(rules, report.coverage) : []),
  ];
};

const rulesText = (rules: readonly RuleReport[]): string => {
  const silent = rules.filter(({ fired }) => !fired).map(({ rule }) => rule);
  const never = silent.length === 0 ? "" : `; never fired: ${silent.join(", ")}`;
  const rarest = rules.filter(({ times }) => times > 0).toSorted((a, b) => a.times - b.times)[0];
  const rarestText =
    rarest === undefined ? "" : `; rarest: ${rarest.rule}, ${timesText(rarest.times)}`;
  return `${rules.length - silent.length} of ${rules.length} fired${rarestText}${never}`;
};

const timesText = (times: number): string => (times === 1 ? "once" : `${grouped(times)} times`);

/** Describes a state space that is too large: how fast it grows, and how large it may be. */
const growthText = (coverage: Coverage, states: number, pinned = 0): string => {
  const { levels, fields } = coverage;
  const estimate =
    pinned > states
      ? ({ states: pinned, precision: "pinned" } as const)
      : estimateSize(levels.slice(0, -1), states - (levels.at(-1) ?? 0), states);
  const most = fields.slice(0, MAX_FIELDS).map(({ role, field, values }) => {
    return `${role}.${field} (${grouped(values)})`;
  });
  return [
    `the last BFS levels have ${levels.slice(-MAX_LEVELS).map(grouped).join(", ")} states`,
    ...(estimate === null ? [] : [`${estimateText(estimate)} are expected in all`]),
    ...(causesOf(coverage).length > 0 ? [] : [`fields with most values: ${most.join(", ")}`]),
  ].join("; ");
};

const allText = (
  rules: readonly RuleReport[],
  { actions, levels, fields }: Coverage,
): readonly string[] => [
  "",
  ...table(
    ["rule", "fired", "first after", "declined"],
    rules.map(({ rule, times, depth, declined }) => [
      rule,
      grouped(times),
      depth === null ? "never" : counted(depth - 1, "action"),
      declined === 0 ? "" : `${grouped(declined)} states and events`,
    ]),
  ),
  "",
  ...table(
    ["role", "action", "times"],
    actions.map(({ role, action, times }) => [role ?? "(network)", action, grouped(times)]),
  ),
  "",
  ...table(
    ["field", "values, among the first 2,000 states of a node"],
    fields.map(({ role, field, values }) => [`${role}.${field}`, grouped(values)]),
  ),
  "",
  wrapped("states per BFS level  ", levels.map(grouped).join(", ")),
];

const table = (heads: readonly string[], rows: readonly (readonly string[])[]): readonly string[] =>
  aligned([heads.map((head) => paint("faint", head)), ...rows]);
