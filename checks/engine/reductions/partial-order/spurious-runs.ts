/**
 * Partial-order reduction drops the messages that it infers to be dead (never again of any effect),
 * and abandons its search if the inference proves false. Without time, a wrong drop equals never
 * delivering the message, which is a prefix of a real run. With a `delay`, the message must be
 * delivered in time, so dropping it gives *spurious* runs, which the model lacks. This file keeps
 * what an abandoned search has found in such runs out of the report.
 */
import type { Instance } from "../../../model/instance.ts";
import { type CheckedProperty, isTerminal } from "../../../model/properties/checked-property.ts";
import type { Tables } from "../../states/tables.ts";
import type { Applicability } from "./applicability.ts";

export const mayHaveSpuriousRuns = ({ scenario }: Instance, { messages }: Applicability): boolean =>
  scenario.delay !== undefined && messages.deadMessages.size > 0;

/**
 * Whether a property about the ends of runs, such as `atQuiescence`, may see a false end: a state
 * that looks quiescent because the search has dropped a message that could still have an effect.
 */
export const maySeeSpuriousEnd = (
  property: CheckedProperty,
  { messages }: Applicability,
): boolean => isTerminal(property) && messages.deadMessages.size > 0;

/**
 * Forgets which budgets were spent and which rules have fired, including the rules of refined
 * specifications. This is for a search that was abandoned after wrongly dropping messages, and may
 * have explored runs that the model lacks.
 */
export const forgetFirings = (
  { lists, environment, steps: { coverage } }: Tables,
  properties: readonly CheckedProperty[],
): void => {
  // A rule is recorded as fired only when its transitions are computed and memoised. Evict these
  // memos, so that the next search records its own firings.
  lists.pool.evict();
  coverage.clear();
  coverage.retracted(0);
  environment.forgetSpending();
  for (const { refinement } of properties) refinement?.taken.clear();
};
