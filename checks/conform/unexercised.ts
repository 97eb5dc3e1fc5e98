/** Finds what a scenario has, but a passing conformance test has not tried. */
import type { Adapter } from "../../impl/adapter.ts";
import { unspentBudgetText } from "../analyses/simulate/spending.ts";
import type { Instance } from "../model/instance.ts";
import type { ConformResult } from "../results/conform-report.ts";
import type { UnspentBudget } from "../results/simulate-report.ts";
import { implementationOf } from "./implementation-calls.ts";

/** @param compared the ids of the nodes at which an event was compared. */
export const unexercisedByTest = (
  { nodes }: Instance,
  adapter: Adapter,
  compared: ReadonlySet<string>,
  unspent: readonly UnspentBudget[],
): Pick<ConformResult, "unexercised"> => {
  const idle = new Set(
    nodes.map(({ role }) => role).filter((role) => implementationOf(adapter, role) !== null),
  );
  for (const { id, role } of nodes) if (compared.has(id)) idle.delete(role);

  const unexercised = [
    ...[...idle].map((role) => `any event of the role ${role}`),
    ...unspent.map(unspentBudgetText),
  ];
  return unexercised.length > 0 ? { unexercised } : {};
};
