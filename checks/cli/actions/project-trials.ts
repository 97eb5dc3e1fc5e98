/** Checks each passing scenario of a project again with slightly wider bounds, to warn of bugs there. */
import type { Model } from "../../../models/language/protocol.ts";
import { tryFurther } from "../../analyses/check/diagnosis/further.ts";
import { checkNameOf } from "../../analyses/suite/model-checks.ts";
import { Deadline } from "../../base/deadline.ts";
import { trialWarnings } from "../../reports/check/further-text.ts";
import type { RerunCommand, SuiteContext } from "../../reports/suite/reporter.ts";
import type { CheckResult } from "../../results/check-all-report.ts";

/** No scenario's trials start after this time. Trials are advice, and change no verdict. */
const TOTAL_SECONDS = 2;

export const tryBeyondPasses = async (
  results: readonly CheckResult[],
  modelOf: (result: CheckResult) => Model,
  again: RerunCommand,
  signal: AbortSignal,
): Promise<SuiteContext> => {
  const deadline = new Deadline(TOTAL_SECONDS);
  const found: { readonly result: CheckResult; readonly text: string }[] = [];
  for (const result of results.filter(({ ok, bug }) => ok && bug === null)) {
    if (signal.aborted || deadline.remainingSeconds <= 0) break;
    const { scenario } = result;
    const trials = await tryFurther(modelOf(result), { scenario, signal }, result);
    for (const text of trialWarnings(trials)) found.push({ result, text });
  }

  const [first] = found;
  return {
    warnings: found.map(({ result, text }) => `${checkNameOf(result)}  ${text}`),
    next: first && { text: "see how to reach that violation:", lines: [again(first.result)] },
  };
};
