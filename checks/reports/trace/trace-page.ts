/** Builds the data of the HTML report that shows a model's counterexamples or other traces. */
import type { Model } from "../../../models/language/protocol.ts";
import { sanitize } from "../../base/text.ts";
import { withGivenFaults } from "../../model/faults/given-faults.ts";
import { type Instance, instanceOf } from "../../model/instance.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import type { Conclusion } from "../../results/conclusion.ts";
import type { FaultyStep } from "../../results/faulty-step-report.ts";
import type { Counterexample } from "../../results/report.ts";
import type { ReportedViolation } from "../../semantics/traces/recorded.ts";
import { boundsOf, parametersText } from "../check/bounds-text.ts";
import { assumingText, caveatNotes, type Caveats } from "../check/caveats.ts";
import { type CheckSubject, instanceTitle } from "../check/titles.ts";
import { plainStatusOf } from "../render/ending.ts";
import type { TracePage, TraceView } from "./page-data.ts";
import { excerptsIn, traceView } from "./trace-view.ts";

/**
 * Builds the page of a violation: its counterexample, and others if the report has any.
 * @param again returns the command lines that reproduce a trace.
 */
export const pageOfCheck = (
  report: ReportedViolation,
  counterexample: Counterexample,
  instance: Instance,
  again: (trace: Counterexample) => readonly string[],
): TracePage => {
  const { others = [], property } = report;
  const end = `violates ${property ?? "nothing"}${assumingText(report)}`;
  const view = (trace: Counterexample, title: string, faultyStep?: FaultyStep): TraceView =>
    traceView(trace, instance, { title, end, isBad: true, commands: again(trace), faultyStep });
  return pageOfTraces(report, instance, "failed", [
    view(counterexample, "counterexample", report.faultyStep),
    ...others.map((trace) => view(trace, "another counterexample")),
  ]);
};

export const pageOfTraces = (
  subject: TraceSubject,
  instance: Instance,
  conclusion: Conclusion | null,
  traces: readonly [TraceView, ...TraceView[]],
): TracePage => ({
  kind: "trace",
  title: sanitize(instanceTitle(instance)),
  bounds: [
    ...parametersText(subject.parameters),
    ...boundsOf(instance.model, subject),
    ...caveatNotes(subject),
  ].map(sanitize),
  excerpts: excerptsIn(traces),
  traces,
  status: conclusion === null ? "" : plainStatusOf(conclusion)[0],
});

export type TraceSubject = CheckSubject & Caveats;

/**
 * Rebuilds the model configuration (scenario, bug, parameters, reductions) that produced a trace.
 */
export const instanceOfTrace = (
  model: Model,
  subject: TraceSubject,
  trace: Counterexample,
): Instance => {
  const { scenario, bug, parameters } = subject;
  const choice = { scenario, ...(bug !== null && { bug }) };
  return instanceOf(
    withGivenFaults(model, subject),
    { ...choice, parameters: parametersFromJson(model, parameters) },
    trace,
  );
};
