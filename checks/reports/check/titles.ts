/** Names the model, scenario and injected bug that a report or a trace is about. */
import { equal } from "../../../models/language/protocol.ts";
import type { Instance } from "../../model/instance.ts";
import { parametersOf } from "../../model/instance/parameters.ts";
import type { CheckReport } from "../../results/report.ts";
import { headLines } from "../render/summary-text.ts";
import type { Row, Summary } from "../render/summary.ts";
import { parametersText } from "./bounds-text.ts";
import type { ReportContext } from "./report-context.ts";

/** Formats a title: `two-phase-commit, scenario nobody-crashes, bug decides-on-first-vote`. */
export const instanceTitle = (instance: Instance): string => {
  const { model, scenario, scenarioName, bugName, parameters } = instance;
  const declared = parametersOf(model, scenario.parameters, {});
  const overridden = equal({ ...parameters }, { ...declared }) ? "" : " with other parameters";
  const variant = bugName === null ? "" : `, bug ${bugName}`;
  return `${model.name}, scenario ${scenarioName}${overridden}${variant}`;
};

export type CheckSubject = Pick<
  CheckReport,
  "model" | "scenario" | "bug" | "parameters" | "faults" | "mutant"
>;

/** Returns the title, subtitle and bounds that open a report on one scenario of a model. */
export const scenarioHead = (
  { model, scenario, bug, parameters }: CheckSubject,
  { bounds, hasOtherParameters }: Pick<ReportContext, "bounds" | "hasOtherParameters">,
): Pick<Required<Summary>, "title" | "subtitle" | "bounds"> => ({
  title: model,
  subtitle: `, scenario ${scenario}${hasOtherParameters ? " with other parameters" : ""}${bugText(bug)}`,
  bounds: [...parametersText(parameters), ...bounds],
});

export const bugText = (bug: string | null): string =>
  bug === null ? "" : `, with the bug ${bug}`;

/** Names a check in the ending of its report: `paxos > three, with the bug forgets`. */
export const subjectOfCheck = ({
  model,
  scenario,
  bug,
  mutant,
}: Pick<CheckSubject, "model" | "scenario" | "bug" | "mutant">): string =>
  `${model} > ${scenario}${bugText(bug)}${mutant === undefined ? "" : `, as the mutant ${mutant}`}`;

/**
 * Renders the top of a report on a scenario.
 * @param isCovered whether the ending lists the bounds as covered, so that they are left out here.
 * @param setting further rows, such as the random seed.
 */
export const scenarioHeadLines = (
  subject: CheckSubject,
  context: Pick<ReportContext, "bounds" | "hasOtherParameters">,
  isCovered = false,
  setting: readonly Row[] = [],
): readonly string[] =>
  headLines({ ...scenarioHead(subject, context), ...(isCovered && { bounds: [] }), setting });
