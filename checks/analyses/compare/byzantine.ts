/** Finds how many Byzantine servers a protocol tolerates before two loyal servers disagree. */
import type { Agreement, Model } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { instanceOf } from "../../model/instance.ts";
import type { Counterexample } from "../../results/report.ts";
import { type RunCheck, assertValid, withoutSource } from "./run-check.ts";
import { agreeingModel } from "./derived-models.ts";

export interface ByzantineTolerance {
  /** The number of Byzantine servers tolerated; null if unknown. Most models have no traitors. */
  readonly mayLie: number | "not-modelled" | null;
  /** Unverified assumptions behind the number of Byzantine servers tolerated; absent if none. */
  readonly assumptions?: readonly string[];
  /** A run in which two loyal servers disagree, with one more traitor than is tolerated. */
  readonly betrayal: { readonly traitors: number; readonly run: Counterexample } | null;
}

/**
 * @param model the protocol, restricted to the traitor-free scenario that it declares for the
 * `compare` command.
 */
export const toleratedTraitors = async (
  model: Model,
  agreement: Agreement,
  servers: number,
  runCheck: RunCheck,
): Promise<ByzantineTolerance> => {
  const { scenario, lies } = agreement;
  if (model.traitors === undefined) return { mayLie: "not-modelled", betrayal: null };
  if (typeof model.traitors !== "string")
    throw new UsageError(
      `${model.name} confines traitors to roles, but compare lets any server lie`,
    );
  // Keep the quorum sizes of the traitor-free scenario. Disagreement needs two loyal servers.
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
    } = assertValid(await runCheck(agreeingModel({ ...model, scenarios }, agreement), {}));
    if (counterexample !== null) {
      const betrayal = { traitors, run: withoutSource(counterexample) };
      return { mayLie: traitors - 1, ...assuming(), betrayal };
    }
    if (stopped !== null) return { mayLie: null, betrayal: null };
    for (const assumption of assumptions) assumed.add(assumption);
  }
  return { mayLie: servers - 2, ...assuming(), betrayal: null };
};
