/** Checks the same properties in several scenarios of one model, for a side-by-side table. */
import type { Model } from "../../../models/language/protocol.ts";
import type { PropertyReport } from "../../results/report.ts";
import type { Counterexample } from "../../results/trace.ts";
import type { RunCheck } from "./run-check.ts";

interface Side {
  readonly scenario: string;
  readonly title: string;
}

interface ScenarioComparison {
  readonly model: string;
  readonly about: string;
  readonly properties: readonly string[];
  readonly sides: readonly Side[];
}

interface CheckedSide extends Side {
  /** The status of each property in this scenario, in the order of `properties`. */
  readonly statuses: readonly PropertyReport["status"][];
  /** The property that the counterexample `run` violates; both are null if all properties hold. */
  readonly violated: string | null;
  readonly run: Counterexample | null;
}

export interface SideBySide extends ScenarioComparison {
  readonly sides: readonly CheckedSide[];
}

export const sideBySide = async (
  model: Model,
  comparison: ScenarioComparison,
  runCheck: RunCheck,
): Promise<SideBySide> => {
  const sides: CheckedSide[] = [];
  for (const side of comparison.sides) {
    const report = await runCheck(model, { scenario: side.scenario, goOn: true });
    const statuses = comparison.properties.map(
      (property) => report.properties.find(({ name }) => name === property)!.status,
    );
    sides.push({ ...side, statuses, violated: report.property, run: report.counterexample });
  }
  return { ...comparison, sides };
};
