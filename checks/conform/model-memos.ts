/**
 * The model's side of conformance testing: its caches of messages and transitions, the durable
 * fields of a crashed node, and its state after recovery.
 */
import { equal } from "../../models/language/protocol.ts";
import { cached } from "../base/collections.ts";
import { UsageError } from "../base/errors.ts";
import { StepMemo } from "../engine/memos/steps.ts";
import type { Tables } from "../engine/states/tables.ts";
import { type AnyRule, outcomesOfRule, withSchemaErrors } from "../model/apply.ts";
import { restartsOf } from "../model/faults/restarts.ts";
import type { Instance, Node } from "../model/instance.ts";
import { isHiddenField } from "../results/hidden-fields.ts";
import { EnvelopeTable } from "../semantics/network/envelopes.ts";
import { NONE } from "../semantics/network/events.ts";
import { afterElapse, isElapse, TIME_STEP } from "./clocks.ts";

/**
 * A model's instance with the tables that intern its values as integers: `envelopes` for messages,
 * and `steps` for local states and transitions. In conformance testing, a number named `local` is
 * the id of a local state, and a number named `step` is the id of a transition.
 */
export type ModelMemos = Pick<Tables, "instance" | "envelopes" | "steps">;

/** Creates empty memo tables, for conformance testing without a state space search. */
export const emptyMemos = (instance: Instance): ModelMemos => {
  const envelopes = new EnvelopeTable(instance);
  return { instance, envelopes, steps: new StepMemo(instance, envelopes) };
};

/**
 * The result that the model expects: the interned ids of the next local state and of the sent
 * messages.
 */
export interface Expected {
  readonly local: number;
  readonly sends: readonly number[];
}

/**
 * Returns the model's transition for an event, or `NONE` if it is disabled. If the rule chooses,
 * that is the outcome `choice`, or else its first outcome.
 * @throws InvalidModel
 */
export const modelStepOf = (
  { steps }: ModelMemos,
  { index }: Node,
  local: number,
  { event, choice }: { readonly event: number; readonly choice?: string | undefined },
): number => {
  if (isElapse(event)) return TIME_STEP;
  const first = steps.firstStep(index, local, event);
  if (choice === undefined) return first;
  return steps.siblings(first).find((step) => steps.choice(step) === choice) ?? first;
};

/**
 * Returns the model's next local state and sent messages for an event.
 * @param step the model's transition for the event. If it is `NONE` (disabled), nothing changes.
 */
export const expectedAfter = (
  memos: ModelMemos,
  node: Node,
  local: number,
  event: number,
  step: number,
): Expected => {
  if (isElapse(event)) return { local: afterElapse(memos, node, local, event), sends: [] };
  const { after, sends } = memos.steps;
  return step === NONE ? { local, sends: [] } : { local: after(step), sends: sends(step) };
};

/**
 * Lists a role's fields that survive a restart, without the checker's hidden bookkeeping fields.
 */
export const visibleDurableFields = ({ model }: Instance, role: string): readonly string[] =>
  (model.vocabulary.roles[role]!.durable ?? []).filter((name) => !isHiddenField(name));

/** A role's `Restart` rule; undefined for the default: keep the durable fields and send nothing. */
const restartRuleOf = ({ model }: Instance, role: string): AnyRule | undefined =>
  model.rules[role]?.["Restart"];

/**
 * Returns a node's possible restarts; empty if it has neither a `Restart` rule nor a restart
 * budget.
 */
export const restartsIn = (instance: Instance, { role, state, context, faults }: Node) => {
  const rule = restartRuleOf(instance, role);
  if (rule === undefined && faults.restart < 0) return [];
  const { durable = [] } = instance.model.vocabulary.roles[role]!;
  return restartsOf(instance.model, context, { role, state, durable, rule });
};

/**
 * Returns a memoised function that applies the node's `Restart` rule, if any, to the id of a local
 * state. It returns the new state's id, or `NONE` if the rule is disabled. Only the durable fields
 * of the new state are meaningful: a restarted implementation must have these values.
 */
export const recoveryOf = ({ instance, steps }: ModelMemos, node: Node) => {
  const [restart] =
    restartRuleOf(instance, node.role) === undefined ? [] : restartsIn(instance, node);
  if (restart === undefined) return (local: number): number => local;

  const { rule, name, payload } = restart;
  const place = { rule: name };
  return cached((local: number): number => {
    const before = steps.state(node.index, local);
    const states = outcomesOfRule(rule, before, payload, node.context, place).map(
      ({ outcome }) => outcome.state,
    );
    const [first] = states;
    if (first === undefined) return NONE;

    const varying = node.durable.find((field) =>
      states.some((state) => !equal(Reflect.get(state, field), Reflect.get(first, field))),
    );
    if (varying !== undefined)
      throw new UsageError(
        `the outcomes of ${name} differ in the durable field ${varying}, so the disk of an ` +
          "implementation cannot be compared: choose in a timer, or leave the role to the model",
      );
    return withSchemaErrors("state", place, () => steps.internState(node.index, first));
  });
};
