/** Words a fault budget that random runs have left unspent. */
import { grouped } from "../base/text.ts";
import type { UnspentBudget } from "./schedules-report.ts";

/** Names the part of a budget that was not tried, as in `the budget of crash beyond 4 of 20`. */
export const unspentBudgetText = ({ name, budget, most }: UnspentBudget): string =>
  most === 0 ? name : `${name} beyond ${grouped(most)} of ${grouped(budget!)}`;
