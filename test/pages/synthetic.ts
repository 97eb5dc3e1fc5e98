/** Builds pages from synthetic traces: very long ones, and ones with HTML injection in names. */
import { check } from "../../checks/index.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import type { TracePage } from "../../checks/reports/trace/page-data.ts";
import { pageOfCheck } from "../../checks/reports/trace/trace-page.ts";
import type { CheckReport } from "../../checks/results/report.ts";
import type { Counterexample, Json, Step } from "../../checks/results/trace.ts";
import twoPhaseCommit from "../../models/commit/two-phase-commit.ts";
import { step, trace, why } from "../reports/steps.ts";

const CHOICE = { bug: "decides-on-first-vote" } as const;

/** Builds the page of a synthetic counterexample; other fields come from a real check report. */
export const syntheticPage = async (
  counterexample: Counterexample,
  overrides: Partial<Pick<CheckReport, "model" | "scenario" | "property" | "parameters">> = {},
  commands: readonly string[] = [],
): Promise<TracePage> => {
  const { faultyStep: _, ...checked } = await check(twoPhaseCommit, CHOICE);
  const report = { ...checked, ...overrides, counterexample };
  const real = instanceOf(twoPhaseCommit, CHOICE);
  const model = { ...real.model, name: report.model };
  const instance = { ...real, model, scenarioName: report.scenario };
  return pageOfCheck(report, counterexample, instance, () => commands);
};

/** Builds a trace in which a token circles a ring; its last delivery violates the invariant. */
export const ringTrace = (nodes: number, steps: number): Counterexample => {
  const ids = Array.from({ length: nodes }, (_, at) => `node${at + 1}`);
  const idAt = (number: number): string => ids[number % nodes]!;
  const taken = Array.from({ length: steps }, (_, at): Step => {
    const sends = [{ to: idAt(at + 1), tag: "Ball", payload: { lap: at } }];
    const part = { state: { balls: at + 1 }, sends };
    return at === 0
      ? step("request", idAt(0), { ...part, message: { tag: "Begin", payload: {} } })
      : step("deliver", idAt(at), { ...part, from: idAt(at - 1), message: ball(at - 1) });
  });
  return trace(ids, taken, {
    initial: Object.fromEntries(ids.map((id) => [id, { balls: 0 }])),
    // The last receiver forwards the token, so one message stays in flight.
    pending: [{ from: idAt(steps - 1), to: idAt(steps), ...ball(steps - 1) }],
    why: why({
      nodes: [idAt(steps - 1)],
      seen: [{ node: idAt(steps - 1), value: steps }],
      truths: [
        { property: "safe", kind: "always", holds: [...taken.map(() => true), false] },
        { property: "begins", kind: "sometimes", holds: [false, ...taken.map(() => true)] },
      ],
      past: taken.map((_, at) => at + 1),
    }),
  });
};

const ball = (lap: number): { readonly tag: string; readonly payload: Json } => ({
  tag: "Ball",
  payload: { lap },
});
