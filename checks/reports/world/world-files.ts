/** Renders the files of a world's counterexample: a diagram, a regression test and a page. */
import { capitalised } from "../../base/text.ts";
import { isInjectedEvent } from "../../results/constants.ts";
import type { WorldOptions, WorldReport, WorldTrace } from "../../results/world-report.ts";
import { type Flight, PLAIN } from "../../semantics/explanation/in-flight.ts";
import { worldBoundsText } from "../check/bounds-text.ts";
import { assumingText } from "../check/caveats.ts";
import { replayOptions } from "../render/command-lines.ts";
import { htmlOf } from "../render/html.ts";
import type { TracePage, TraceStepView, TraceView } from "../render/page-document.ts";
import { breakable, sanitize, sanitizeReport } from "../render/terminal.ts";
import { surroundingsOf } from "../trace/excerpts.ts";
import { mermaidText } from "../trace/mermaid.ts";
import { worldTestFileText } from "../trace/test-file.ts";
import { flightsTo, placesIn } from "../trace/trace-page.ts";
import { timelinesOf } from "../trace/why-sentences.ts";
import { conflictView, leftOutText, observedChanges, sizeText, timeText } from "./world-steps.ts";

export interface WorldFilesOptions {
  /** The specifier from which the generated test imports the world. */
  readonly module: string;
  /** The name of the world's export. Default: `default`. */
  readonly exported?: string;
  /** The command line that found the violation, then those that replay it. */
  readonly commands: readonly string[];
  /** The options of the search. The test keeps its bounds. */
  readonly options: WorldOptions;
}

/** The texts by the extension of their file; null if the report has no violation. */
export const worldFiles = (
  report: WorldReport,
  { module, exported = "default", commands, options }: WorldFilesOptions,
): Readonly<Record<"mmd" | "test.ts" | "html", string>> | null => {
  const { world, property, schedule, counterexample } = report;
  if (property === null || schedule === null || counterexample === null) return null;
  const pinned = { world, module, exported, property, command: commands[0] ?? "" };
  return {
    mmd: mermaidText(counterexample, world, `violates ${property}`),
    "test.ts": worldTestFileText({ ...pinned, options: replayOptions(options, schedule.token) }),
    html: htmlOf(pageOfWorld(report, counterexample, commands)),
  };
};

// Builds the page of a world's counterexample.

/** @param commands the command lines that reproduce the trace. */
const pageOfWorld = (
  report: WorldReport,
  found: WorldTrace,
  commands: readonly string[],
): TracePage => {
  const { world, property, schedule, reason } = report;
  const trace = sanitizeReport(found);
  const deviations = schedule?.deviations ?? [];
  const sentences = deviations.length === 0 ? [] : [`In this run ${deviations.join("; ")}.`];
  if (reason !== null && found.conflict === null)
    sentences.push(`${reason.startsWith("it ") ? capitalised(reason) : reason}.`);
  const view: TraceView = {
    heading: `counterexample: ${sizeText(trace, deviations.length)}`,
    end: sanitize(`violates ${property}${assumingText(report)}`),
    isBad: true,
    trace,
    flights: flightsOf(trace),
    steps: stepsOf(trace),
    why: sanitize(sentences.join(" ")),
    propertyDoc: null,
    timelines: timelinesOf(trace),
    faults: trace.steps.flatMap(({ event, text }, at) =>
      isInjectedEvent(event) ? [`step ${at + 1}: ${text}`] : [],
    ),
    lies: [],
    heard: [],
    commands: commands.map(sanitize),
    ...(found.conflict !== null && { conflict: conflictView(found.conflict) }),
  };
  return {
    kind: "trace",
    title: sanitize(world),
    bounds: worldBoundsText(report).map(sanitize),
    excerpts: surroundingsOf(placesIn([view])),
    traces: [view],
  };
};

const stepsOf = (trace: WorldTrace): readonly TraceStepView[] => {
  const changes = observedChanges(trace);
  return trace.steps.map((step, at) => {
    const { text, deviations, notes, skipped, source } = step;
    const details = [
      ...deviations.map((deviation) => `deviation: ${deviation}`),
      ...notes,
      ...(changes[at] ? [breakable(changes[at])] : []),
      ...(skipped === undefined ? [] : [`(${leftOutText(skipped)} before this one)`]),
    ];
    const places = source === null ? [] : [source];
    return { sentence: text, details, places, time: timeText(step) };
  });
};

const flightsOf = ({ steps, pending, pendingSince }: WorldTrace): readonly Flight[] => [
  ...steps.flatMap(flightsTo),
  ...pending.map((message, at): Flight => {
    const sent = pendingSince[at]!;
    return { ...message, sent, since: sent, ended: null, fate: "pending", ...PLAIN };
  }),
];
