/**
 * Type guards and conversions from general traces and reports to their special forms: simulator
 * traces, log excerpts, and witness reports.
 */
import { picked } from "../base/values.ts";
import type { CheckReport, WitnessReport } from "./report.ts";
import type { Counterexample, Step } from "./trace.ts";
import type { ExcerptStep } from "./validate-report.ts";
import type { WorldStep, WorldTrace } from "./world-report.ts";

/**
 * Converts the report of a check that searched for a reachability goal (the option `seek`) to a
 * `WitnessReport`.
 */
export const witnessOf = (report: CheckReport, property: string): WitnessReport => {
  const { version, model, digest, scenario, bug, parameters, counterexample } = report;
  const { states, generated, depth, seconds, stopped, memoryLimit } = report;
  const subject = { version, model, digest, scenario, bug, parameters, property };
  const search = { states, generated, depth, seconds, stopped, memoryLimit };
  const isComplete = report.verdict !== "budget-exceeded" && report.schedules === undefined;
  const statusIfNotFound = isComplete ? "not-met" : "unknown";
  return {
    ...subject,
    status: counterexample === null ? statusIfNotFound : "met",
    ...search,
    ...picked(report, "assumptions", "fallbacks"),
    ...(counterexample !== null && picked(report, "refused")),
    witness: counterexample,
  };
};

export const isExcerptStep = (step: Step): step is ExcerptStep => "status" in step;

export const isWorldStep = (step: Step): step is WorldStep => "event" in step;

export const isWorldTrace = (trace: Counterexample): trace is WorldTrace => "observed" in trace;
