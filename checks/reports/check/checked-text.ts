/** Describes the checks behind a result of `compare` or `split-brain`. */
import type { Checked } from "../../analyses/compare/run-check.ts";
import { type PartitionResult, scenarioNameOf } from "../../analyses/compare/split-brain.ts";
import { sanitize } from "../render/terminal.ts";
import { boundsOf, parametersText } from "./bounds-text.ts";

export const checkedBounds = ({ model, report }: Checked): readonly string[] =>
  [...parametersText(report.parameters), ...boundsOf(model, report)].map(sanitize);

export const partitionBounds = (checks: readonly Checked[], { sides }: PartitionResult) =>
  checkedBounds(checks.find(({ report }) => report.scenario === scenarioNameOf(sides))!);

export const assumedBy = (checks: readonly Checked[]): readonly string[] => [
  ...new Set(checks.flatMap(({ report }) => report.assumptions ?? [])),
];

/** A sentence for each assumption that any of the checks could not verify. */
export const assumptionsIn = (checks: readonly Checked[]): readonly string[] =>
  assumedBy(checks).map((assumption) => sanitize(`Some checks assume that ${assumption}.`));
