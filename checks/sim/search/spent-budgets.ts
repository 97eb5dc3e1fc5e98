/** Compares each fault budget of a world with what the runs of a search have spent of it. */
import type { SpentBudget } from "../../results/world-report.ts";
import { accountOf } from "../kernel/budgets.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { RunCounts } from "./counts.ts";
import type { RunResult } from "./play.ts";

/** @param depth all schedules with up to this many faults, and no other deviation, were run. */
export const spentBudgetsOf = (
  totals: RunCounts,
  { run, stage }: RunResult,
  depth: number,
): readonly SpentBudget[] =>
  faultsOf(run)
    .budgets.applyingTo(stage.hosts.map(({ name }) => name))
    .map(({ fault, key, size }) => {
      const most = totals.mostSpent.get(accountOf(fault, key)) ?? 0;
      return {
        fault,
        hosts: key === "" ? null : key,
        budget: size === Infinity ? null : size,
        exhausted: Math.min(depth, most),
        most,
      };
    });
