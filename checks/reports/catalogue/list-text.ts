/** Renders the catalogue of models as a table, or the details of one model. */
import type { Scenario } from "../../../models/language/protocol.ts";
import { counted, grouped } from "../../base/text.ts";
import { boundsText, parametersText, type ScenarioNetwork } from "../check/bounds-text.ts";
import type { ListDocument } from "../documents/catalogue-documents.ts";
import { lengthUnit } from "../render/numbers.ts";
import { sanitizeDeep } from "../render/sanitize-report.ts";
import {
  visibleLength,
  paint,
  paragraphs,
  alignLeadingColumns,
  REPORT_WIDTH,
  wrapText,
} from "../render/terminal.ts";

type Listed = (typeof ListDocument.Type)["models"][number];

/** A model as `list --json` prints it, except that an unlimited budget is still `Infinity`. */
export interface ModelEntry extends Omit<Listed, "roles" | "scenarios"> {
  /** `ordered` says why the role's nodes are not symmetric; null if they are interchangeable. */
  readonly roles: NonNullable<Listed["roles"]>;
  /**
   * The model's scenarios. If a scenario declares no expected result, `pinned` is false and
   * `expect` has the default, that all properties hold.
   */
  readonly scenarios: readonly (Omit<Listed["scenarios"][number], keyof Declared> & Declared)[];
}

interface Declared extends Required<Pick<Scenario, "faults" | "caps" | "limits" | "expect">> {
  readonly network: ScenarioNetwork;
  readonly nightly?: true;
}

export const catalogueText = (entries: readonly ModelEntry[]): string => {
  const listed = sanitizeDeep(entries);
  const starts = alignLeadingColumns(
    listed.map(({ name, scenarios, bugs }) => [
      paint("strong", name),
      counted(scenarios.length, "scenario"),
      counted(bugs.length, "bug"),
    ]),
  );

  // Rows are not wrapped when the output is piped, so that scripts can read them line by line.
  const width = process.stdout.isTTY ? REPORT_WIDTH : Infinity;
  const linesOf = ([index, entry]: [number, ModelEntry]): readonly string[] => [
    entry.source === ""
      ? starts[index]!.trimEnd()
      : wrapText(
          starts[index]!,
          paint("faint", entry.source),
          visibleLength(starts[index]!),
          width,
        ),
    ...summaryLines(entry),
  ];

  const groups = [...Map.groupBy(listed.entries(), ([, { group = "" }]) => `${group}:`)];
  const blocks = groups.map(([title, rows]) => [paint("faint", title), ...rows.flatMap(linesOf)]);
  return `${paragraphs(blocks)}\n`;
};

export const modelText = (listed: ModelEntry): string => {
  const entry = sanitizeDeep(listed);
  const sections = {
    parameters: entry.parameters.map(parameterRow),
    roles: entry.roles.map(({ name, ordered }) => [
      name,
      ordered === null ? "" : `ordered: ${ordered}`,
    ]),
    scenarios: entry.scenarios.map(scenarioRow),
    properties: entry.properties.map(({ name, kind, forEach = [] }) => [
      name,
      [kind, ...forEach].join(", for each "),
    ]),
    bugs: entry.bugs.map((bug) => bugRow(bug, entry)),
  };
  return `${paragraphs([
    [paint("strong", entry.name), ...sourceLines(entry), ...summaryLines(entry)],
    ...Object.entries(sections).map(([title, rows]) => section(title, rows)),
  ])}\n`;
};

const sourceLines = ({ source }: ModelEntry): readonly string[] =>
  source === "" ? [] : [`  ${source}`];

const summaryLines = ({ summary }: ModelEntry): readonly string[] =>
  summary === undefined ? [] : [wrapText("  ", summary)];

/** Renders rows under a title. The last cell of a row may wrap within its column. */
const section = (title: string, rows: readonly (readonly string[])[]): readonly string[] => {
  if (rows.length === 0) return [];
  const starts = alignLeadingColumns(rows.map((row) => row.slice(0, -1)));
  const lines = rows.map((row, index) =>
    wrapText(`  ${starts[index]}`, row.at(-1) ?? "").trimEnd(),
  );
  return [paint("faint", title), ...lines];
};

const parameterRow = (parameter: ModelEntry["parameters"][number]): readonly string[] => {
  const { name, range, default: computed, meaning } = parameter;
  const values = computed ? `${range}, derived from other parameters unless given` : range;
  return [name, meaning === undefined ? values : `${values}. ${meaning}`];
};

const scenarioRow = (scenario: ModelEntry["scenarios"][number]): readonly string[] => {
  const given = parametersText(scenario.parameters);
  const { resetsLinks, ...others } = scenario;
  const clauses = boundsText({ ...others, ...(resetsLinks && { resetsLinks: true as const }) });
  const bounds = [...given, ...clauses].join("; ");
  const marks = methodText(scenario) + nightlyText(scenario);
  return [scenario.name, `${bounds}: ${expectText(scenario)}${marks}`];
};

const methodText = ({ method, skip = [] }: ModelEntry["scenarios"][number]): string =>
  (method === undefined ? "" : `; by ${method}`) +
  (skip.length === 0 ? "" : `; skips ${skip.join(", ")}`);

const expectText = ({ expect, pinned, network }: ModelEntry["scenarios"][number]): string => {
  if (!pinned) return "no expected result is pinned";
  if (expect.verdict === "violated") {
    const { property, length } = expect;
    const unit = lengthUnit(network === "rounds");
    return `violates ${property}${length === undefined ? "" : ` in ${counted(length, unit)}`}`;
  }

  const { states, generated, depth } = expect;
  const counts = [
    ...(states === undefined ? [] : [counted(states, "state")]),
    ...(generated === undefined ? [] : [`${grouped(generated)} generated`]),
    ...(depth === undefined ? [] : [`depth ${depth}`]),
  ];
  return `holds${counts.length === 0 ? "" : ` (${counts.join(", ")})`}`;
};

const bugRow = (bug: ModelEntry["bugs"][number], { scenarios }: ModelEntry): readonly string[] => {
  const unit = lengthUnit(scenarios[0]?.network === "rounds");
  const length = bug.length === undefined ? "" : ` in ${counted(bug.length, unit)}`;
  return [bug.name, `violates ${bug.breaks} of ${bug.in}${length}${nightlyText(bug)}`];
};

const nightlyText = ({ nightly }: { readonly nightly?: true | undefined }): string =>
  nightly ? "; nightly" : "";
