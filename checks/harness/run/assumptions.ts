/** What the pass of a run rests on. Each text completes "assuming that". */
import { listed } from "../../base/text.ts";
import type { RunReport } from "./report.ts";

export const ONE_SAMPLE = "other runs are like this one, which is one sample";

/** What the checker of the run's history assumed. */
export const assumptionsOfCheck = ({ history, transactions }: RunReport): readonly string[] => [
  ...new Set([history, ...transactions].flatMap((result) => result?.assumptions ?? [])),
];

/** @param known the faults that matter to this system, as far as the harness can tell. */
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

/** Only a pass has assumptions. A verdict can get worse after they were listed. */
export const withoutIdleAssumptions = <R extends RunReport>(run: R): R => {
  const { assumptions: _, ...rest } = run;
  return run.verdict === "nothing-found" ? run : (rest as R);
};
