/** Asks how many servers may lie, so that no two others decide differently. */
import type { Agreement, Model } from "../../../models/language/protocol.ts";
import { instanceOf } from "../../model/instance.ts";
import type { Counterexample } from "../../results/report.ts";
import { type Ask, valid, withoutPlace } from "./ask.ts";
import { agreeingModel } from "./remaining.ts";

export interface Lies {
  /** The number of servers, whichever they are; null if unknown. Most models have no traitors. */
  readonly mayLie: number | "not-modelled" | null;
  /** The assumptions of the checks behind `mayLie`; absent if there are none. */
  readonly assumptions?: readonly string[];
  /** Two loyal servers that decide differently, since one more lies. */
  readonly betrayal: { readonly traitors: number; readonly run: Counterexample } | null;
}

/** @param model has the scenario of the agreement, in which nobody lies. */
export const liesBorne = async (
  model: Model,
  agreement: Agreement,
  servers: number,
  ask: Ask,
): Promise<Lies> => {
  const { scenario, lies } = agreement;
  if (model.traitors === undefined) return { mayLie: "not-modelled", betrayal: null };
  // Quorums are no larger than where nobody lies. Two loyal servers are needed to disagree.
  const { parameters } = instanceOf(model, {});
  const assumed = new Set<string>();
  const assuming = () => assumed.size > 0 && { assumptions: [...assumed] };
  for (let traitors = 1; traitors <= servers - 2; traitors++) {
    const lying = { ...parameters, ...lies, [model.traitors]: traitors };
    const scenarios = { lies: { ...scenario, parameters: lying } };
    const {
      counterexample,
      stopped,
      assumptions = [],
    } = valid(await ask(agreeingModel({ ...model, scenarios }, agreement), {}));
    if (counterexample !== null) {
      const betrayal = { traitors, run: withoutPlace(counterexample) };
      return { mayLie: traitors - 1, ...assuming(), betrayal };
    }
    if (stopped !== null) return { mayLie: null, betrayal: null };
    for (const assumption of assumptions) assumed.add(assumption);
  }
  return { mayLie: servers - 2, ...assuming(), betrayal: null };
};
