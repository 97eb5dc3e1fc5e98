/** Finds the roles, rules and fault budgets that a conformance test has not exercised. */
import type { Adapter } from "../../impl/adapter.ts";
import { rulesOf } from "../analyses/check/coverage.ts";
import { waitingMessages } from "../analyses/check/unexercised/waiting.ts";
import type { Search } from "../engine/search/search.ts";
import type { Instance } from "../model/instance.ts";
import type { ConformResult } from "../results/conform-report.ts";
import type { UnspentBudget } from "../results/schedules-report.ts";
import { unspentBudgetText } from "../results/unspent-text.ts";
import type { AsyncAdapter } from "./async/async-adapter.ts";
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

/**
 * Lists the rules of implemented roles that a complete search has never fired, and the early messages
 * that the test delivers again, although a real network would not.
 */
export const gapsOfSearch = (
  search: Search,
  adapter: Adapter,
): Pick<ConformResult, "unfired" | "unchecked"> => {
  const rules = rulesOf(search);
  const unchecked = waitingMessages(search, rules)
    .filter(({ of }) => implementationOf(adapter, of!) !== null)
    .map(({ name, of }) => `whether ${of} buffers an early ${name}, as the model assumes`);
  const unfired = rules
    .filter(({ rule, fired }) => !fired && implementationOf(adapter, rule.split(".")[0]!) !== null)
    .map(({ rule }) => rule);
  return { ...(unfired.length > 0 && { unfired }), ...(unchecked.length > 0 && { unchecked }) };
};

/**
 * Whether a test has compared too little to pass: no event, although the implemented roles have
 * rules. A role without rules only starts, so comparing its start is a complete test.
 */
export const isVacuousTest = (
  { model, nodes }: Instance,
  { roles }: Adapter | AsyncAdapter,
  result: Pick<ConformResult, "pairs">,
): boolean => {
  if (result.pairs > 0) return false;

  const implemented = nodes.filter(
    ({ role }) => roles[role] !== undefined && roles[role] !== "model",
  );
  return (
    implemented.length === 0 ||
    implemented.some(({ role }) => Object.keys(model.rules[role] ?? {}).length > 0)
  );
};
