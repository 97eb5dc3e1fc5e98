/** Renders the catalogue of models as a table, or the details of one model. */
import type { Scenario } from "../../../models/language/protocol.ts";
import { groupedBy } from "../../base/collections.ts";
import { counted, grouped } from "../../base/text.ts";
import { boundsText, parametersText, type ScenarioNetwork } from "../check/bounds-text.ts";
import { lengthUnit } from "../render/numbers.ts";
import {
  aligned,
  lengthOf,
  paint,
  paragraphs,
  sanitizeDeep,
  widthMax,
  wrapped,
} from "../render/terminal.ts";

export interface ModelEntry {
  readonly name: string;
  readonly source: string;
  /** The first sentence of the model's header comment; absent if there is none. */
  readonly summary?: string;
  /** The title and the purpose of this family of protocols; absent if a single model is listed. */
  readonly group?: string;
  readonly purpose?: string;
  readonly parameters: readonly {
    readonly name: string;
    readonly range: string;
    /** Whether the parameter has a default, which may be computed from other parameters. */
    readonly default: boolean;
    /** The comment above the parameter in the model; absent if there is none. */
    readonly meaning?: string;
  }[];
  readonly roles: readonly {
    readonly name: string;
    /** The reason why the role's nodes are not symmetric; null if they are interchangeable. */
    readonly ordered: string | null;
  }[];
  readonly scenarios: readonly {
    readonly name: string;
    readonly parameters: object;
    readonly network: ScenarioNetwork;
    readonly lossy?: true;
    readonly delay?: number | string;
    readonly timely?: "eventually";
    /** The unit in which time passes; absent if the scenario has no time. */
    readonly resolution?: number;
    readonly faults: NonNullable<Scenario["faults"]>;
    /** Nodes that are down at the start; absent if there are none. */
    readonly down?: readonly string[];
    /** Nodes that start out partitioned from all others; absent if there are none. */
    readonly apart?: readonly string[];
    readonly resetsLinks: boolean;
    readonly perfect: readonly string[];
    readonly silence: readonly string[];
    readonly unfair?: readonly string[];
    readonly stronglyFair?: readonly string[];
    readonly caps: NonNullable<Scenario["caps"]>;
    readonly limits: NonNullable<Scenario["limits"]>;
    readonly outOfReach: readonly string[];
    readonly nightly?: true;
    /** Whether the scenario declares an expected result. If not, `expect` defaults to "holds". */
    readonly pinned: boolean;
    readonly expect: NonNullable<Scenario["expect"]>;
  }[];
  readonly properties: readonly {
    readonly name: string;
    readonly kind: string;
    readonly forEach?: readonly string[];
  }[];
  readonly bugs: readonly {
    readonly name: string;
    readonly breaks: string;
    readonly in: string;
    readonly length: number;
    readonly nightly?: true;
  }[];
}

export const catalogueText = (entries: readonly ModelEntry[]): string => {
  const listed = sanitizeDeep(entries);
  const starts = startsOf(
    listed.map(({ name, scenarios, bugs }) => [
      paint("strong", name),
      counted(scenarios.length, "scenario"),
      counted(bugs.length, "bug"),
    ]),
  );
  // In a pipe, a row stays on one line for scripts that read it.
  const width = process.stdout.isTTY ? widthMax : Infinity;
  const rows = listed.map((entry, at) => {
    const start = starts[at]!;
    const row = wrapped(start, paint("faint", entry.source), lengthOf(start), width);
    return [row, ...summaryLines(entry)].join("\n");
  });
  const groups = groupedBy([...rows.keys()], (at) => listed[at]!.group ?? "");
  const blocks = [...groups].map(([title, places]) =>
    [paint("faint", `${title}:`), ...places.map((at) => rows[at])].join("\n"),
  );
  return `${blocks.join("\n\n")}\n`;
};

export const modelText = (listed: ModelEntry): string => {
  const entry = sanitizeDeep(listed);
  const parts = [
    [paint("strong", entry.name), `  ${entry.source}`, ...summaryLines(entry)],
    section("parameters", entry.parameters.map(parameterRow)),
    section(
      "roles",
      entry.roles.map(({ name, ordered }) => [name, ordered === null ? "" : `ordered: ${ordered}`]),
    ),
    section("scenarios", entry.scenarios.map(scenarioRow)),
    section(
      "properties",
      entry.properties.map(({ name, kind, forEach = [] }) => [
        name,
        [kind, ...forEach].join(", for each "),
      ]),
    ),
    section(
      "bugs",
      entry.bugs.map((bug) => bugRow(bug, entry)),
    ),
  ];
  return `${paragraphs(parts)}\n`;
};

const summaryLines = ({ summary }: ModelEntry): readonly string[] =>
  summary === undefined ? [] : [wrapped("  ", summary)];

/** Aligns rows, and pads each to where one more column would start. */
const startsOf = (rows: readonly (readonly string[])[]): readonly string[] =>
  aligned(rows.map((row) => [...row, "|"])).map((line) => line.slice(0, -1));

/** Renders rows under a title. The last cell of a row may wrap within its column. */
const section = (title: string, rows: readonly (readonly string[])[]): readonly string[] => {
  if (rows.length === 0) return [];
  const starts = startsOf(rows.map((row) => row.slice(0, -1)));
  const lines = rows.map((row, index) => wrapped(`  ${starts[index]}`, row.at(-1) ?? "").trimEnd());
  return [paint("faint", title), ...lines];
};

const parameterRow = ({
  name,
  range,
  default: computed,
  meaning,
}: ModelEntry["parameters"][number]): readonly string[] => {
  const values = computed ? `${range}, derived from other parameters unless given` : range;
  return [name, meaning === undefined ? values : `${values}. ${meaning}`];
};

const scenarioRow = (scenario: ModelEntry["scenarios"][number]): readonly string[] => {
  const given = parametersText(scenario.parameters);
  const { resetsLinks, ...others } = scenario;
  const clauses = boundsText({ ...others, ...(resetsLinks && { resetsLinks: true as const }) });
  const bounds = [...given, ...clauses].join("; ");
  return [scenario.name, `${bounds}: ${expectText(scenario)}${nightlyText(scenario)}`];
};

const expectText = ({ expect, pinned, network }: ModelEntry["scenarios"][number]): string => {
  if (!pinned) return "no expected result is pinned";
  if (expect.verdict === "violated") {
    const length =
      expect.length === undefined
        ? ""
        : ` in ${counted(expect.length, lengthUnit(network === "rounds"))}`;
    return `violates ${expect.property}${length}`;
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
  const violation = `violates ${bug.breaks} of ${bug.in} in ${counted(bug.length, unit)}`;
  return [bug.name, `${violation}${nightlyText(bug)}`];
};

const nightlyText = ({ nightly }: { readonly nightly?: true }): string =>
  nightly ? "; nightly" : "";
