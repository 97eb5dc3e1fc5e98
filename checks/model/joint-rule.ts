/** Calls the rules of joint steps (atomic steps of several nodes). */
import type { Outcome } from "../../models/language/protocol.ts";
import { InvalidModel } from "../base/errors.ts";
import { callModel, requireOutcome } from "./apply.ts";
import { StandIns } from "./functions/stand-ins.ts";
import { assertNoForgery } from "./byzantine/forgery.ts";
import type { Instance } from "./instance.ts";
import type { JointStep } from "./instance/joint-steps.ts";
import { evaluatePredicate } from "./observed.ts";
import { print } from "./schema/print.ts";

const standIns = new StandIns();

/**
 * Whether a node might start an atomic multi-node step, judging by its own state alone. False if
 * the guard `when` fails, or if the rule returns null without reading the other participants'
 * states.
 * @throws InvalidModel
 */
export const mayInitiate = (instance: Instance, step: JointStep, state: object): boolean => {
  const { node, when, rule, name, payload } = step;
  const { context } = instance.nodes[node]!;
  if (when !== null && !evaluatePredicate((nodeState) => when(nodeState, context), [state], name))
    return false;

  const { uses } = standIns;
  const unknownPartners = standIns.create(true) as readonly never[];
  try {
    const event = { ...payload, partners: unknownPartners };
    return (
      callModel(() => rule(state, unknownPartners, event, context), { rule: name }) !== null ||
      standIns.uses !== uses
    );
  } catch {
    // The rule has tried to read another participant's state, so the step cannot be ruled out yet.
    // Any other error is ignored here, since it recurs when the step really runs.
    return true;
  }
};

/**
 * Checks the guard of an atomic multi-node step, and then runs its rule. Returns the next state and
 * the sends of each participant, or null if the step is not enabled.
 */
export const jointOutcomesOf: typeof applyJointRule = (instance, step, states) =>
  mayInitiate(instance, step, states[0]!) ? applyJointRule(instance, step, states) : null;

/**
 * Runs the rule of an atomic multi-node step, without checking its guard `when`. Returns the next
 * state and the sends of each participant, the initiator first, or null if the rule is not enabled.
 * @throws InvalidModel if the rule throws, forges a signature, or returns anything else.
 */
export const applyJointRule = (
  instance: Instance,
  { node, partners, rule, name, payload }: JointStep,
  [state, ...partnerStates]: readonly object[],
): readonly Outcome<object>[] | null => {
  const { nodes, signatures } = instance;
  const place = { rule: name };
  const event = { ...payload, partners: partners.map((partner) => nodes[partner]!.id) };
  const result: unknown = callModel(
    () => rule(state!, partnerStates, event, nodes[node]!.context),
    place,
  );
  if (result === null) return null;

  const parts = Object(result) as { readonly node?: unknown; readonly partners?: unknown };
  const outcomes = [
    parts.node,
    ...(Array.isArray(parts.partners) ? (parts.partners as unknown[]) : []),
  ];
  if (outcomes.length !== 1 + partners.length)
    throw new InvalidModel(
      `expected null, or an outcome of the node and of each of its ${partners.length} partners, ` +
        `actual ${print(result)}`,
      place,
    );

  const participants = [node, ...partners].map((index) => nodes[index]!);
  const heldSignatures = [state!, ...partnerStates].flatMap((nodeState, at) =>
    signatures.within(participants[at]!.shape, nodeState),
  );
  const signers = participants.map(({ id }) => id);
  return outcomes.map((outcome, at) => {
    const checked = requireOutcome(outcome, place);
    assertNoForgery(
      instance,
      participants[at]!.id,
      { given: () => heldSignatures },
      checked,
      place,
      signers,
    );
    return checked;
  });
};
