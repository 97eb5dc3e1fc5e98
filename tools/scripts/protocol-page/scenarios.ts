/** Renders the scenarios of a protocol: bounds, verdicts, state counts and counterexamples. */
import { grouped, sanitize } from "../../../checks/base/text.ts";
import { parametersOf } from "../../../checks/model/instance/parameters.ts";
import { print } from "../../../checks/model/schema/print.ts";
import { toJsonRecord } from "../../../checks/model/schema/to-json.ts";
import { boundsOf } from "../../../checks/reports/check/bounds-text.ts";
import { assumingText } from "../../../checks/reports/check/caveats.ts";
import {
  block,
  code,
  escapeMarkdown,
  nameCode,
  prose,
  markdownTable,
} from "../../../checks/reports/render/markdown.ts";
import { commentAbove } from "../../../checks/reports/trace/source-comments.ts";
import type { CheckReport } from "../../../checks/results/report.ts";
import type { Scenario } from "../../../models/language/protocol.ts";
import { amountText, counterexampleText, violationText } from "./counterexample.ts";
import type { Protocol } from "./protocol.ts";

/** Returns the "Scenarios" section as Markdown paragraphs. */
export const scenariosText = (protocol: Protocol): readonly string[] => {
  const { model, scenarios, commands } = protocol;
  const reports = scenarios.map(({ report }) => report);
  const inRounds = model.vocabulary.synchronous === true;
  const rows = Object.entries(model.scenarios).map(([name, scenario]) => {
    const report = reports.find((it) => it.scenario === name);
    const resultCells =
      report === undefined
        ? expectedOf(scenario, inRounds)
        : [verdictText(report, inRounds), ...countsOf(report)];
    return [nameCode(name), boundsText(protocol, name), ...resultCells];
  });
  const lines = Object.keys(model.scenarios).map((scenario) =>
    commands.of("check", model.name, "--scenario", scenario),
  );
  const heads = ["scenario", "bounds", "verdict", "distinct states", "transitions", "depth"];
  return [
    "## Scenarios",
    markdownTable(heads, rows, 3).join("\n"),
    block("sh", lines.join("\n")).join("\n"),
    ...reports.flatMap((report) => violatedText(protocol, report)),
  ];
};

const boundsText = ({ model, source }: Protocol, scenario: string): string => {
  const parameters = parametersOf(model, model.scenarios[scenario]?.parameters ?? {}, {});
  const given = Object.entries(toJsonRecord(parameters)).map(
    ([name, value]) => `${name} = ${print(value)}`,
  );
  const bounds = [...given, ...boundsOf(model, { scenario, parameters })]
    .map(sanitize)
    .map(escapeMarkdown);
  const comment = commentAbove(source, "scenarios", scenario);
  return [bounds.join("; "), ...(comment === null ? [] : [prose(comment)])].join("<br>");
};

const verdictText = (report: CheckReport, inRounds: boolean): string => {
  const assuming = escapeMarkdown(assumingText(report));
  if (report.verdict === "violated") return violationText(report, inRounds) + assuming;
  return (report.verdict === "holds-within-bounds" ? "holds" : code(report.verdict)) + assuming;
};

/**
 * Returns the table cells for a nightly scenario: the verdict and counts declared in its `expect`.
 */
const expectedOf = ({ expect }: Scenario, inRounds: boolean): readonly string[] => {
  const nightlyNote = " (with `--nightly`)";
  if (expect?.verdict === "violated") {
    const { property, length } = expect;
    const after = length === undefined ? "" : ` after ${amountText(length, inRounds)}`;
    return [`violates ${nameCode(property)}${after}${nightlyNote}`, "", "", ""];
  }
  const { states, generated, depth } = expect ?? {};
  const counts = [states, generated, depth].map((it) => (it === undefined ? "" : grouped(it)));
  return [`holds${nightlyNote}`, ...counts];
};

/**
 * Returns the table cells for states, transitions and depth. A compositional check counts only the
 * possible vectors of the loyal nodes' decisions, and lemmas visit no global states.
 */
const countsOf = ({ method, states, generated, depth }: CheckReport): readonly string[] =>
  method === "search"
    ? [states, generated, depth].map(grouped)
    : [
        method === "lemmas"
          ? "none: [lemmas](../scale/lemmas.md)"
          : `${grouped(states)} decision vectors`,
        "",
        "",
      ];

const violatedText = (protocol: Protocol, report: CheckReport): readonly string[] => {
  const { scenario, property } = report;
  if (report.verdict !== "violated") return [];
  return [
    `### ${escapeMarkdown(sanitize(`${scenario} violates ${property}`))}`,
    ...counterexampleText(protocol, report, ["--scenario", scenario]),
  ];
};
