/**
 * Renders the coverage of a check. If there are too many states, it names the fields or messages
 * that cause them.
 */
import type { CheckReport, Coverage, RuleReport } from "../../results/report.ts";
import { hasTooFewLoyal } from "../text/adversary-text.ts";
import { unboundedChannelText } from "../text/unbounded-channel-text.ts";
import { rateText, secondsText, statesText } from "../text/numbers.ts";
import { counted, grouped } from "../../base/counted.ts";
import { aligned, paint, wrapped } from "../text/terminal.ts";

/** Maximum numbers of BFS levels and of state fields to list in the hint on state explosion. */
const MAX_LEVELS = 8;
const MAX_FIELDS = 3;
/**
 * A type of message or other event is reported as the cause of state explosion if it has over this
 * many times as many distinct values as any state field.
 */
const WIDE = 10;

export const coverageText = (report: CheckReport, showsAll: boolean): readonly string[] => {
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
      : [wrapped("growth    ", growthText(report.coverage))]),
    ...(showsAll && report.coverage !== null ? allText(rules, report.coverage) : []),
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

/** Describes a state space that is too large: how fast it grows, and what causes it. */
const growthText = ({ levels, fields, pile, widest }: Coverage): string => {
  const last = levels.slice(-MAX_LEVELS).map(grouped).join(", ");
  const most = fields.slice(0, MAX_FIELDS).map(({ role, field, values }) => {
    return `${role}.${field} (${grouped(values)})`;
  });
  const isWide = widest !== undefined && widest.values > WIDE * (fields[0]?.values ?? 1);
  const causes = [
    ...(isWide ? [widestText(widest)] : []),
    ...(pile === null ? [] : [unboundedChannelText(pile)]),
  ];
  const why = causes.join("; ") || `fields with most values: ${most.join(", ")}`;
  return `the last BFS levels have ${last} states; ${why}`;
};

const widestText = ({ rule, values, isForged }: NonNullable<Coverage["widest"]>): string => {
  const what = isForged
    ? `a traitor can give the message ${rule} ${grouped(values)} values`
    : `${rule} has ${grouped(values)} values`;
  return `${what}, and each is tried: make the ranges and lists in its fields smaller`;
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
