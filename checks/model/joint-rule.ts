/** Calls the rules of joint steps (atomic steps of several nodes). */
import type { Outcome } from "../../models/language/protocol.ts";
import { InvalidModel } from "../base/errors.ts";
import { callModel, requiredOutcome } from "./apply.ts";
import { assertNoForgery } from "./byzantine/forgery.ts";
import type { Instance } from "./instance.ts";
import type { JointStep } from "./instance/joint-steps.ts";
import { evaluatePredicate } from "./observed.ts";
import { print } from "./schema/print.ts";

/**
 * Aborts a trial run of a multi-node rule when it reads the state of a node other than the
 * initiator. Preallocated, since stack traces are expensive.
 */
const UNKNOWN = new InvalidModel("only the state of the node is known", { rule: "joint" });

/**
 * Whether a node in this state might initiate an atomic multi-node step: its guard holds, and the
 * rule does not return null before reading another participant's state.
 * @throws InvalidModel
 */
export const mayInitiate = (instance: Instance, step: JointStep, state: object): boolean => {
  const { node, when, rule, name, payload } = step;
  const { context } = instance.nodes[node]!;
  if (when !== null && !evaluatePredicate((one) => when(one, context), [state], name)) return false;
  let hasLooked = false;
  const look = (): never => {
    hasLooked = true;
    throw UNKNOWN;
  };
  const unknown = new Proxy([], { get: look, has: look, ownKeys: look });
  try {
    const together = { ...payload, partners: unknown };
    return (
      callModel(() => rule(state, unknown, together, context), { rule: name }) !== null || hasLooked
    );
  } catch {
    // The step may be enabled: its rule read another participant's state, or threw an error that
    // will recur when the step is really executed.
    return true;
  }
};

/** `applyJointRule`, if the step's guard holds. */
export const jointOutcomesOf: typeof applyJointRule = (instance, step, states) =>
  mayInitiate(instance, step, states[0]!) ? applyJointRule(instance, step, states) : null;

/**
 * Runs the rule of an atomic multi-node step; returns null if it is not enabled.
 * @throws InvalidModel if the rule throws, or returns anything but null or, for each node, a next
 * state with its sent messages.
 */
export const applyJointRule = (
  instance: Instance,
  { node, partners, rule, name, payload }: JointStep,
  [state, ...others]: readonly object[],
): readonly Outcome<object>[] | null => {
  const { nodes, signatures } = instance;
  const place = { rule: name };
  const together = { ...payload, partners: partners.map((partner) => nodes[partner]!.id) };
  const result: unknown = callModel(
    () => rule(state!, others, together, nodes[node]!.context),
    place,
  );
  if (result === null) return null;
  const parts = Object(result) as { readonly node?: unknown; readonly partners?: unknown };
  const given = [
    parts.node,
    ...(Array.isArray(parts.partners) ? (parts.partners as unknown[]) : []),
  ];
  if (given.length !== 1 + partners.length)
    throw new InvalidModel(
      `expected null, or an outcome of the node and of each of its ${partners.length} partners, ` +
        `actual ${print(result)}`,
      place,
    );
  const acting = [node, ...partners].map((index) => nodes[index]!);
  const seen = [state!, ...others].flatMap((one, at) => signatures.within(acting[at]!.shape, one));
  const signers = acting.map(({ id }) => id);
  return given.map((outcome, at) => {
    const checked = requiredOutcome(outcome, place);
    assertNoForgery(instance, acting[at]!.id, { given: () => seen }, checked, place, signers);
    return checked;
  });
};
