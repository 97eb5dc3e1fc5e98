/** Writes the files of `--out` for one trace: JSON, an HTML page, export formats, and a test. */
import { relative } from "node:path";
import type { Model } from "../../../models/language/protocol.ts";
import type { Loaded } from "../../io/loaders/load-model.ts";
import { instanceOf, type Instance } from "../../model/instance.ts";
import { parametersFromJson } from "../../model/instance/parameters.ts";
import { titleOf } from "../../reports/check/bounds-text.ts";
import { htmlOf } from "../../reports/render/html.ts";
import type { TracePage } from "../../reports/render/page-document.ts";
import { itfText } from "../../reports/trace/itf.ts";
import { mermaidText } from "../../reports/trace/mermaid.ts";
import { shivizText } from "../../reports/trace/shiviz/shiviz.ts";
import { testFileText, type Pinned } from "../../reports/trace/test-file.ts";
import { pageOfCheck, pageOfTrace, type TraceSubject } from "../../reports/trace/trace-page.ts";
import type { CheckReport, Counterexample } from "../../results/report.ts";
import type { WitnessReport } from "../../results/witness-report.ts";
import { recordedOf, type Violation } from "../../semantics/traces/recorded.ts";
import { published } from "./published.ts";
import { specifierOf } from "./specifier.ts";
import { traceFolder, type SavedTrace, type TraceFolder } from "./trace-folder.ts";

/** One output file of a trace: its name, and the function that renders it. */
interface TraceFile<T> {
  readonly name: string;
  readonly textOf: (written: T) => string;
}

export interface Published {
  /** The report as a JSON document; `schema` names its JSON Schema. */
  readonly document: object;
  readonly schema: string;
}

interface Written extends Published {
  readonly instance: Instance;
  readonly trace: Counterexample;
  readonly title: string;
  /** The outcome of the trace in words, such as "violates agreement". */
  readonly end: string;
  /** The output folder. */
  readonly folder: string;
  readonly page: TracePage;
}

const TRACE_FILES: readonly TraceFile<Written>[] = [
  {
    name: "trace.json",
    textOf: ({ schema, document, folder }) => published(schema, document, folder),
  },
  {
    name: "trace.itf.json",
    textOf: ({ instance, trace, title, end }) => itfText(instance, trace, `${title}: ${end}`),
  },
  { name: "trace.mmd", textOf: ({ trace, title, end }) => mermaidText(trace, title, end) },
  {
    name: "trace.shiviz.log",
    textOf: ({ instance, trace, end }) => shivizText(instance, trace, end),
  },
];

const PAGE: TraceFile<Written> = { name: "trace.html", textOf: ({ page }) => htmlOf(page) };

const WITNESS_FILES: readonly TraceFile<Written>[] = [...TRACE_FILES, PAGE];
/** The files written for a violation: the trace in every format, plus a regression test. */
const VIOLATION_FILES: readonly TraceFile<Written & { readonly pinned: Pinned }>[] = [
  ...TRACE_FILES,
  { name: "trace.test.ts", textOf: ({ pinned }) => testFileText(pinned) },
  PAGE,
];

/** Prepares the output folder for a trace without a violation, such as one that reaches a goal. */
export const witnessFolder = (folder: string, force: boolean): TraceFolder =>
  traceFolder(folder, namesOf(WITNESS_FILES), "trace.mmd", force);
export const checkFolder = (folder: string, force: boolean): TraceFolder =>
  traceFolder(folder, namesOf(VIOLATION_FILES), "trace.test.ts", force);

const namesOf = (files: readonly { readonly name: string }[]): readonly string[] =>
  files.map(({ name }) => name);

/** The command line that found the trace, and those that show a given trace again. */
export interface Commands {
  readonly found: string;
  readonly again: (trace: Counterexample) => readonly string[];
}

/**
 * Adds the model's path to a report, relative to the document's folder, if it was loaded from a
 * file.
 */
export const documentOf = (report: object, { module }: Loaded, folder: string): object =>
  module === null ? report : { ...report, module: relative(folder, module) };

/**
 * Writes the files of a violation.
 * @param document the JSON document and the name of its schema; by default the report of `check`.
 */
export const writeCheck = (
  destination: TraceFolder,
  report: Violation,
  loaded: Loaded,
  { found, again }: Commands,
  { document, schema }: Published = { document: report, schema: "check" },
): SavedTrace => {
  const { folder } = destination;
  const { counterexample, property } = report;
  const { model } = loaded;
  const trace = recordedOf(report, Object.keys(model.properties));
  if (counterexample === null || trace === null) return destination.save("counterexample");
  const module =
    loaded.module === null ? `strategos/models/${model.name}` : specifierOf(folder, loaded.module);
  const instance = instanceIn(model, report, report.counterexample);
  const written = {
    instance,
    trace: counterexample,
    title: titleOf(instance),
    end: `violates ${property}`,
    document: documentOf(document, loaded, folder),
    schema,
    folder,
    pinned: {
      model: model.name,
      module,
      trace,
      length: counterexample.length,
      inRounds: instance.inRounds,
      command: found,
    },
    page: pageOfCheck(report, counterexample, instance, (one) => [found, ...again(one)]),
  };
  return destination.save(VIOLATION_FILES.map(({ textOf }) => textOf(written)));
};

export const writeWitness = (
  destination: TraceFolder,
  report: WitnessReport,
  model: Model,
  { found, again }: Commands,
): SavedTrace => {
  const { witness, property } = report;
  if (witness === null) return destination.save("witness");
  const words = {
    title: "witness",
    end: `meets ${property}`,
    commands: [found, ...again(witness)],
  };
  const end = `${property} is met`;
  const content = { subject: report, model, trace: witness, end, words };
  return writeTrace(destination, content, { document: report, schema: "witness" });
};

/** A trace without a violation, and the labels that its output files use. */
interface TraceContent {
  readonly subject: TraceSubject;
  readonly model: Model;
  readonly trace: Counterexample;
  readonly end: string;
  /** Texts for the trace's HTML page: title, how the trace ends, and commands that reproduce it. */
  readonly words: Parameters<typeof pageOfTrace>[3];
}

export const writeTrace = (
  destination: TraceFolder,
  { subject, model, trace, end, words }: TraceContent,
  { document, schema }: Published,
): SavedTrace => {
  const { folder } = destination;
  const instance = instanceIn(model, subject, trace);
  const page = pageOfTrace(subject, trace, instance, words);
  const title = titleOf(instance);
  const written = { instance, trace, title, end, document, schema, folder, page };
  return destination.save(WITNESS_FILES.map(({ textOf }) => textOf(written)));
};

/**
 * Rebuilds the model configuration (scenario, bug, parameters, reductions) that produced a trace.
 */
const instanceIn = (
  model: Model,
  { scenario, bug, parameters }: Pick<CheckReport, "scenario" | "bug" | "parameters">,
  trace: Pick<Counterexample, "without" | "timing"> | null,
): Instance =>
  instanceOf(model, {
    without: trace?.without,
    timing: trace?.timing,
    scenario,
    ...(bug !== null && { bug }),
    parameters: parametersFromJson(model, parameters),
  });
