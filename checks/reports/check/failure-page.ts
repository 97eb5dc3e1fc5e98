/** Builds the data of the HTML page that shows the run to an error of a model. */
import { sanitize } from "../../base/text.ts";
import type { Instance } from "../../model/instance.ts";
import type { Counterexample, Problem } from "../../results/report.ts";
import type { TracePage } from "../trace/page-data.ts";
import { pageOfTraces, type TraceSubject } from "../trace/trace-page.ts";
import { traceView } from "../trace/trace-view.ts";
import { failureCaptionsOf } from "./failure-text.ts";

/** @param command the command line that finds the error again. */
export const pageOfFailure = (
  subject: TraceSubject,
  problem: Problem & { readonly trace: Counterexample },
  instance: Instance,
  command: string,
): TracePage => {
  const { trace, message, thrownAt } = problem;
  const captions = failureCaptionsOf(problem, trace);
  const view = traceView(trace, instance, { ...captions, isBad: true, commands: [command] });

  // The last step also shows the error, and the source around the line that has thrown.
  const thrown = thrownAt === undefined ? [] : [sanitize(thrownAt)];
  const steps = view.steps.map((step, at) =>
    at < view.steps.length - 1
      ? step
      : {
          ...step,
          details: [...step.details, sanitize(message)],
          places: [...new Set([...step.places, ...thrown])],
        },
  );
  return pageOfTraces(subject, instance, "invalid", [{ ...view, steps, error: sanitize(message) }]);
};
