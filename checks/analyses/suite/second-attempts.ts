/**
 * Keeps one large or endless scenario from holding up the answer for a whole project. A search
 * without pinned counts gets a few seconds. If they do not suffice, the check is repeated with the
 * option `fastest`, and if that has no verdict either, it is diagnosed.
 */
import { chosenScenario } from "../../model/validation/named.ts";
import { diagnose } from "../check/diagnosis/diagnose.ts";
import { pinnedResultOf } from "../check/pinned-result.ts";
import { statesBeforeProof } from "../check/portfolio/proof-plan.ts";
import type { CheckOutcome, CheckRunner, SuiteCheck } from "./runner.ts";

/** The time limits of a check's plain search, and of its repetition with `fastest`. */
export const ATTEMPT_SECONDS = { search: 5, fastest: 10 };
const PROOF_SECONDS = 120;

export const withSecondAttempts = (runner: CheckRunner, seconds = ATTEMPT_SECONDS): CheckRunner =>
  async function* (checks, signal) {
    const secondAttemptOf = ({ model, options }: SuiteCheck): SuiteCheck => ({
      model,
      options: { ...options, fastest: true, timeout: seconds.fastest },
    });
    const firstAttempts = checks.map((check): SuiteCheck => {
      const { model, options } = check;
      const scenario = chosenScenario(model, options);
      // Pinned counts, or a chosen method, show that the model's author has seen the check finish.
      if (pinnedResultOf(model, scenario, options) === "counts") return check;
      if (model.scenarios[scenario]?.method !== undefined) return check;

      // Such a check starts with a proof, which is its only hope, and which a second attempt would repeat.
      if (statesBeforeProof(model, options) === 0)
        return { ...check, options: { ...options, timeout: PROOF_SECONDS } };

      if (options.fastest) return secondAttemptOf(check);
      return { ...check, options: { ...options, timeout: seconds.search } };
    });

    // Outcomes keep their order, so all that follow an unfinished check wait for it.
    const waiting: { readonly check: SuiteCheck; outcome: CheckOutcome }[] = [];
    let index = 0;
    for await (const outcome of runner(firstAttempts, signal)) {
      const check = checks[index++]!;
      if (waiting.length > 0 || hasTimedOut(outcome)) waiting.push({ check, outcome });
      else yield outcome;
    }

    const unfinished = waiting.filter(({ outcome }) => hasTimedOut(outcome));
    const repeated = unfinished.filter(
      ({ check: { model, options } }) =>
        !options.fastest && statesBeforeProof(model, options) !== 0,
    );
    const secondAttempts = repeated.map(({ check }) => secondAttemptOf(check));
    if (repeated.length > 0 && !signal?.aborted)
      for await (const outcome of runner(secondAttempts, signal)) {
        const entry = repeated.shift()!;
        // Without a verdict, keep the plain search's report, which the diagnosis needs.
        if (outcome.report.verdict !== "budget-exceeded") entry.outcome = outcome;
      }

    for (const { check, outcome } of waiting) {
      const { onProgress: _, onPile: __, ...options } = check.options;
      const timeout = outcome.report.seconds + seconds.search;
      const limited = { ...options, timeout, ...(signal && { signal }) };
      yield { ...outcome, report: await diagnose(check.model, limited, outcome.report) };
    }
  };

const hasTimedOut = ({ report }: CheckOutcome): boolean =>
  report.verdict === "budget-exceeded" && report.stopped === "time" && report.problem === null;
