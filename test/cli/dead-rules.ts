import type { CheckAllReport } from "../../checks/results/check-all-report.ts";

/** The rules that a report of `check --all` marks, by their source, as firing in no scenario. */
export const deadRulesIn = ({ results }: CheckAllReport): readonly string[] => [
  ...new Set(
    results.flatMap(({ rules }) => rules.flatMap(({ rule, source }) => (source ? [rule] : []))),
  ),
];
