/** The answer of `witness`, in the shape that scripts rely on. */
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
  /** A shortest way there, told as a counterexample is. */
  readonly witness: Counterexample | null;
}

/** Makes it of the report of a check that sought a witness. */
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
