/** Builds the pages of counterexamples, witnesses and other traces. */
import type { Instance } from "../../model/instance.ts";
import type { CheckReport, Counterexample, Json } from "../../results/report.ts";
import type { Violation } from "../../semantics/traces/recorded.ts";
import { boundsOf, parametersText } from "../check/bounds-text.ts";
import { assumingText, caveatNotes, type Caveats } from "../check/caveats.ts";
import type { Excerpts, TracePage, TraceView } from "../render/page-document.ts";
import { sanitize } from "../render/terminal.ts";
import { titleOf } from "../render/titles.ts";
import { excerptsOf } from "./excerpts.ts";
import { traceView } from "./trace-view.ts";

/** Returns the command lines that reproduce a trace. */
export type ReplayCommands = (trace: Counterexample) => readonly string[];

/** Builds the page of a violation: its counterexample, and others if the report has any. */
export const pageOfCheck = (
  report: Violation,
  counterexample: Counterexample,
  instance: Instance,
  again: ReplayCommands,
): TracePage => {
  const { others = [], property } = report;
  const view = (trace: Counterexample, title: string): TraceView =>
    traceView(trace, instance, {
      title,
      end: `violates ${property ?? "nothing"}${assumingText(report)}`,
      isBad: true,
      commands: again(trace),
    });
  return pageOf(report, instance, [
    view(counterexample, "counterexample"),
    ...others.map((trace) => view(trace, "another counterexample")),
  ]);
};

/** Builds the page of a trace that violates nothing, such as a witness. */
export const pageOfTrace = (
  subject: TraceSubject,
  trace: Counterexample,
  instance: Instance,
  words: { readonly title: string; readonly end: string; readonly commands: readonly string[] },
): TracePage => pageOf(subject, instance, [traceView(trace, instance, { ...words, isBad: false })]);

const pageOf = (
  subject: TraceSubject,
  instance: Instance,
  traces: readonly [TraceView, ...TraceView[]],
): TracePage => ({
  kind: "trace",
  title: sanitize(titleOf(instance)),
  bounds: boundsTexts(subject.parameters, [
    ...boundsOf(instance.model, subject),
    ...caveatNotes(subject),
  ]),
  excerpts: excerptsIn(traces),
  traces,
});

export type TraceSubject = Pick<CheckReport, "model" | "scenario" | "bug" | "parameters"> & Caveats;

const boundsTexts = (
  parameters: Readonly<Record<string, Json>>,
  bounds: readonly string[],
): readonly string[] => [...parametersText(parameters).map(sanitize), ...bounds.map(sanitize)];

/**
 * Returns source excerpts of all rules that fire in the traces, and of the properties that the
 * traces violate or satisfy.
 */
export const excerptsIn = (traces: readonly TraceView[]): Excerpts => excerptsOf(placesIn(traces));

export const placesIn = (traces: readonly TraceView[]): readonly string[] =>
  traces.flatMap(({ steps, trace }) => [
    ...steps.flatMap(({ places }) => places),
    ...[trace.why?.source ?? null].filter((place) => place !== null),
  ]);
