/** The state diagrams that `check --out` writes: below a trace, or on a page of their own. */
import type { Model } from "../../../models/language/protocol.ts";
import { namedFields } from "../../analyses/diagram/choose-fields.ts";
import { fieldsByRole, stateDiagramsOf } from "../../analyses/diagram/diagrams.ts";
import { Deadline } from "../../base/deadline.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import { instanceOf } from "../../model/instance.ts";
import { diagramsView, pageOfDiagrams } from "../../reports/diagram/diagrams-view.ts";
import type { DiagramsView } from "../../reports/diagram/page-data.ts";
import { htmlOf } from "../../reports/html.ts";
import type { CheckOptions } from "../../results/check-options.ts";
import type { CheckReport } from "../../results/report.ts";
import type { FilesWithoutTrace } from "./out-folder.ts";

interface DrawnDiagrams {
  readonly view: DiagramsView;
  /** Null if the report has a trace, whose files then include the diagrams. */
  readonly ownFiles: FilesWithoutTrace | null;
}

/**
 * Validates the fields of `--diagram` before the check starts. Call the returned function with the
 * check's report; it resolves to null if there is nothing to draw, or no time left.
 * @throws UsageError if a field is unknown.
 */
export const prepareDiagrams = (
  model: Model,
  options: CheckOptions,
  fields: readonly string[] = [],
) => {
  const deadline = new Deadline(options.timeout);
  if (fields.length > 0) {
    // An invalid model is left to the check, which reports it in full.
    const instance = attempt(() => instanceOf(model, options));
    if (!(instance instanceof InvalidModel)) namedFields(fieldsByRole(instance), fields);
  }

  return async (report: CheckReport, signal: AbortSignal): Promise<DrawnDiagrams | null> => {
    const { counterexample, problem, stopped } = report;
    const hasTrace = counterexample !== null || problem?.trace !== undefined;
    const isFinished = problem === null && stopped === null;
    const timeout = deadline.remainingSeconds;
    if (timeout <= 0 || signal.aborted || !(hasTrace || isFinished)) return null;

    const instance = instanceOf(model, options);
    const found = await stateDiagramsOf(instance, { ...options, fields, timeout, signal });
    if (found.diagrams.length === 0) return null;

    const view = diagramsView(found);
    if (hasTrace) return { view, ownFiles: null };

    const texts = { mmd: view.mermaid, html: htmlOf(pageOfDiagrams(report, instance, view)) };
    const note = "no counterexample, so --out has only the model's state diagrams";
    return { view, ownFiles: { stem: "states", note, texts } };
  };
};
