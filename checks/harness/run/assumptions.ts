/**
 * Lists the assumptions of a passing test run. Each text is printed after the words "assuming
 * that".
 */
import { listed } from "../../base/text.ts";
import type { RunReport } from "./report.ts";

const ONE_SAMPLE = "other runs are like this one, which is one sample";

/** What the checker of the run's history assumed. */
export const assumptionsOfCheck = ({ history, transactions }: RunReport): readonly string[] => [
  ...new Set([history, ...transactions].flatMap((result) => result?.assumptions ?? [])),
];

/**
 * Lists what a passing test of real processes assumes: whatever the check of its history assumed,
 * that this one run is representative, and that only the injected kinds of fault occur.
 * @param known the kinds of fault that apply to the system. Those never injected are listed as "not
 * tried".
 */
export const assumptionsOfRun = (run: RunReport, known: readonly string[]): readonly string[] => {
  const tried = run.bounds.faults.filter((kind) => run.faults.some(({ name }) => name === kind));
  const untried = known.filter((kind) => !tried.includes(kind));
  const faults =
    tried.length === 0
      ? "no fault occurs"
      : `no fault occurs but ${listed(tried, "or")}, one at a time`;
  return [
    ...assumptionsOfCheck(run),
    ONE_SAMPLE,
    untried.length === 0 ? faults : `${faults} (not tried: ${untried.join(", ")})`,
  ];
};

/**
 * Reads from a report what it assumes about faults and error replies. That is every assumption
 * except those of the history's checker, and that the run is representative.
 */
export const assumptionsOfSystem = (run: RunReport): readonly string[] => {
  const others = new Set([...assumptionsOfCheck(run), ONE_SAMPLE]);
  return (run.assumptions ?? []).filter((assumption) => !others.has(assumption));
};

/**
 * Removes the assumptions from a report unless it passed. A later step, such as log validation, may
 * have turned a pass into a failure.
 */
export const dropAssumptionsUnlessPassed = <R extends RunReport>(run: R): R => {
  const { assumptions: _, ...rest } = run;
  return run.verdict === "nothing-found" ? run : (rest as R);
};
