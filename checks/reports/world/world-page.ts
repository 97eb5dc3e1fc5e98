/** Builds the page of a world's counterexample. */
import { capitalised } from "../../base/text.ts";
import type { WorldReport } from "../../results/world-report.ts";
import { isFault, type WorldTrace } from "../../results/world-trace.ts";
import { type Flight, PLAIN } from "../../semantics/explanation/flight.ts";
import { worldBoundsText } from "../check/bounds-text.ts";
import { assumingText } from "../check/caveats.ts";
import type { StepView, TracePage, TraceView } from "../render/page-document.ts";
import { sanitizeReport } from "../render/sanitize-report.ts";
import { breakable, sanitize } from "../render/terminal.ts";
import { surroundingsOf } from "../trace/excerpts.ts";
import { placesIn } from "../trace/trace-page.ts";
import { timelineText } from "../trace/why-sentences.ts";
import { conflictView, observedChanges, sizeText, skippedText, timeText } from "./world-steps.ts";

/** @param commands the command lines that reproduce the trace. */
export const pageOfWorld = (
  report: WorldReport,
  found: WorldTrace,
  commands: readonly string[],
): TracePage => {
  const { world, property, schedule, reason } = report;
  const trace = sanitizeReport(found);
  const deviations = schedule?.deviations ?? [];
  const sentences = [
    ...(deviations.length === 0 ? [] : [`In this run ${deviations.join("; ")}.`]),
    ...(reason === null || found.conflict !== null
      ? []
      : [`${reason.startsWith("it ") ? capitalised(reason) : reason}.`]),
  ];
  const view: TraceView = {
    heading: `counterexample: ${sizeText(trace, deviations.length)}`,
    end: sanitize(`violates ${property}${assumingText(report)}`),
    isBad: true,
    trace,
    flights: flightsOf(trace),
    steps: stepsOf(trace),
    why: sanitize(sentences.join(" ")),
    propertyDoc: null,
    timelines: Object.fromEntries(
      (trace.why?.truths ?? []).map((one) => [one.property, timelineText(one.holds, one.kind)]),
    ),
    faults: trace.steps.flatMap(({ event, text }, at) =>
      isFault(event) ? [`step ${at + 1}: ${text}`] : [],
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

const stepsOf = (trace: WorldTrace): readonly StepView[] => {
  const changes = observedChanges(trace);
  return trace.steps.map((step, at) => {
    const { text, deviations, notes, skipped, source } = step;
    const details = [
      ...deviations.map((deviation) => `deviation: ${deviation}`),
      ...notes,
      ...(changes[at] ? [breakable(changes[at])] : []),
      ...(skipped === undefined ? [] : [`(${skippedText(skipped)} before this one)`]),
    ];
    return {
      sentence: text,
      details,
      places: source === null ? [] : [source],
      time: timeText(step),
    };
  });
};

const flightsOf = ({ steps, pending, pendingSince }: WorldTrace): readonly Flight[] => [
  ...steps.flatMap(({ action, from, node, message, cause }, at): readonly Flight[] =>
    from === null || node === null || message === null
      ? []
      : [
          {
            from,
            to: node,
            ...message,
            sent: cause,
            since: cause,
            ended: at + 1,
            fate: action === "discard" ? "discarded" : "delivered",
            ...PLAIN,
          },
        ],
  ),
  ...pending.map((message, at): Flight => {
    const sent = pendingSince[at]!;
    return { ...message, sent, since: sent, ended: null, fate: "pending", ...PLAIN };
  }),
];
