/** The public result type of `witness` (a reachability query). Scripts rely on these fields. */
import type { CheckReport, Counterexample } from "./report.ts";

export interface WitnessReport extends Pick<
  CheckReport,
  | "version"
  | "model"
  | "digest"
  | "scenario"
  | "bug"
  | "parameters"
  | "states"
  | "generated"
  | "depth"
  | "seconds"
  | "stopped"
  | "memoryLimit"
  | "assumptions"
  | "fallbacks"
> {
  readonly property: string;
  readonly status: "met" | "not-met" | "unknown";
  /** A shortest trace to the goal, in the format of a counterexample; null if none was found. */
  readonly witness: Counterexample | null;
}

/** Converts the report of a check run with `seek` to a `WitnessReport`. */
export const witnessOf = (report: CheckReport, property: string): WitnessReport => {
  const { version, model, digest, scenario, bug, parameters, counterexample } = report;
  const { states, generated, depth, seconds, stopped, memoryLimit, assumptions, fallbacks } =
    report;
  const missed = report.verdict === "budget-exceeded" ? "unknown" : "not-met";
  return {
    version,
    model,
    digest,
    scenario,
    bug,
    parameters,
    property,
    status: counterexample === null ? missed : "met",
    states,
    generated,
    depth,
    seconds,
    stopped,
    memoryLimit,
    ...(assumptions && { assumptions }),
    ...(fallbacks && { fallbacks }),
    witness: counterexample,
  };
};
