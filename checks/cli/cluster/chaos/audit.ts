/**
 * Compares the banks' final balances with the transfers. The bank's checker sees only the total,
 * which stays right if both banks lose a transfer, or apply it twice.
 */
import { operationOf, type RecordedCall } from "../../../harness/run/recorder.ts";
import type { RunReport } from "../../../harness/run/report.ts";

type Balances = Readonly<Record<string, number>>;

/** A transfer with an unknown outcome may or may not count, so a balance has a range. */
const rangeOf = (account: number, initial: number, calls: readonly RecordedCall[]) => {
  let [min, max] = [initial, initial];
  for (const { request, completion } of calls) {
    if (request.do !== "transfer" || completion?.outcome === "failed") continue;
    const sign = Number(request["to"] === account) - Number(request["from"] === account);
    const [change, isCertain] = [sign * Number(request["amount"]), completion?.outcome === "ok"];
    if (isCertain || change < 0) min += change;
    if (isCertain || change > 0) max += change;
  }
  return { min, max };
};

/** Returns the report, with a violation if the transfers cannot explain a final balance. */
export const audited = (run: RunReport, calls: readonly RecordedCall[]): RunReport => {
  const { history } = run;
  if (history?.object !== "bank" || history.verdict === "no") return run;
  for (const read of calls) {
    if (!read.isFinal || read.completion?.outcome !== "ok") continue;
    for (const [account, balance] of Object.entries(read.completion.answer as Balances)) {
      const { min, max } = rangeOf(Number(account), (history.initial as Balances)[account]!, calls);
      if (min <= balance && balance <= max) continue;
      const expected = min === max ? min : `${min} to ${max}`;
      const explanation = `the account ${account} ends with ${balance}, but its transfers leave ${expected}`;
      const conflict = [operationOf(read)];
      const anomalies = [{ name: "wrong-balance", count: 1, explanation, calls: conflict }];
      return {
        ...run,
        verdict: "violated",
        history: { ...history, verdict: "no", reason: null, conflict, anomalies },
        conflict: [read.start],
      };
    }
  }
  return run;
};
