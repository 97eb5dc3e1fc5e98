/** Describes the calls of a model's rules, deadlines and recorders, for `findVersionMisuse`. */
import type { Outcome } from "../../../models/language/protocol.ts";
import { lateTag } from "../../../models/language/store-names.ts";
import type { StoreState } from "../../../models/language/store-state.ts";
import { callModel, type Handler, outcomesOfRule, uncheckedOf } from "../apply.ts";
import type { Instance, Node } from "../instance.ts";
import type { JointStep } from "../instance/joint-steps.ts";
import { jointOutcomesOf, mayInitiate } from "../joint-rule.ts";
import { bindRecorder, recorderOf, recordJointStep } from "../recorders.ts";
import { shapeOf } from "../schema/read.ts";
import type { Shape } from "../schema/shape.ts";
import { envelopesOf } from "../sends.ts";
import type { Follow } from "./follow.ts";
import type { CallOutput, VersionedCall, ShapedValue } from "./misuse.ts";
import { versionedStoresOf } from "./renaming.ts";

const WITHOUT_VERSIONS: Shape = { kind: "struct", fields: [] };

export const historyShapeOf = ({ model: { vocabulary }, parameters }: Instance): Shape =>
  vocabulary.history === undefined ? WITHOUT_VERSIONS : shapeOf(vocabulary.history, parameters);

/** An event with the rule that handles it. Only a message has a `shape`. */
export interface HandledEvent {
  readonly node: Node;
  readonly handler: Handler & { readonly shape?: Shape };
  readonly event: object;
}

const shapedEvent = ({ handler, event }: HandledEvent): ShapedValue => ({
  shape: handler.shape ?? WITHOUT_VERSIONS,
  value: event,
});

const statesOf = ({ nodes }: Instance, step: JointStep, states: readonly object[]) =>
  states.map((value, at): ShapedValue => ({ shape: nodes[step.nodes[at]!]!.shape, value }));

const outputsOf = (instance: Instance, node: Node, outcome: Outcome<object>) => {
  const outputs: CallOutput[] = [{ name: "state", shape: node.shape, value: outcome.state }];
  const note = (_: number, receiver: number, type: number, value: unknown): number => {
    const { tag, shape } = instance.nodes[receiver]!.receives[type]!;
    return outputs.push({ name: "receiver", value: receiver }, { name: tag, shape, value });
  };
  envelopesOf(instance, note, node.index, outcome, { rule: node.role });
  return outputs;
};

/** The short form `store` has no revision, and counts the writes of each key from 0. */
const latestVersionsOf = ({ revision, versions }: Partial<StoreState>): readonly number[] =>
  revision === undefined ? [0, ...versions!.values()] : [revision];

/**
 * Describes the call of a rule, so that it can be tested for misuse of versions. Returns null for a
 * built-in operation of a store, which only compares and issues versions.
 */
export const ruleCall = (
  instance: Instance,
  handled: HandledEvent,
  before: object,
): VersionedCall | null => {
  const { node, handler } = handled;
  const { name, tag } = handler;
  // The check for forged signatures encodes signed values, and so computes with their versions.
  const rule = uncheckedOf(handler.rule);
  const store = versionedStoresOf(instance).find((candidate) => candidate.name === node.role);
  const updates = Object.keys(store?.updates ?? {}).flatMap((update) => [update, lateTag(update)]);
  if (store !== undefined && !updates.includes(tag)) return null;

  return {
    name,
    inputs: [{ shape: node.shape, value: before }, shapedEvent(handled)],
    ...(store !== undefined && { latest: latestVersionsOf(before) }),
    run: ([state, event], follow) =>
      outcomesOfRule(follow(rule), state!, event!, node.context, { rule: name }).flatMap(
        ({ label, outcome }) => [
          { name: "outcome", value: label },
          ...outputsOf(instance, node, outcome),
        ],
      ),
  };
};

export const deadlineCalls = (node: Node, value: object): readonly VersionedCall[] =>
  node.inputs.flatMap(({ name, left, payload }): readonly VersionedCall[] => {
    if (left === undefined) return [];
    const run: VersionedCall["run"] = ([state], follow) => {
      const timeLeft = follow(left);
      return [
        { name, value: callModel(() => timeLeft(state!, payload, node.context), { rule: name }) },
      ];
    };
    const inputs = [{ shape: node.shape, value }];
    return [{ name: `the deadline of ${name}`, inputs, run }];
  });

const followedStep = (step: JointStep, follow: Follow): JointStep => ({
  ...step,
  rule: follow(step.rule),
  when: step.when && follow(step.when),
});

export const jointGuardCall = (
  instance: Instance,
  step: JointStep,
  value: object,
): VersionedCall => ({
  name: step.name,
  inputs: statesOf(instance, step, [value]),
  run: ([state], follow) => [
    { name: "guard", value: mayInitiate(instance, followedStep(step, follow), state!) },
  ],
});

export const jointCall = (
  instance: Instance,
  step: JointStep,
  before: readonly object[],
): VersionedCall => ({
  name: step.name,
  inputs: statesOf(instance, step, before),
  run: (states, follow) =>
    (jointOutcomesOf(instance, followedStep(step, follow), states) ?? []).flatMap((outcome, at) =>
      outputsOf(instance, instance.nodes[step.nodes[at]!]!, outcome),
    ),
});

const historyOutput = ({ shape }: ShapedValue, name: string, record: () => object) => [
  { name: "history", shape, value: callModel(record, { rule: name }) },
];

/**
 * Describes the call of the recorder that updates the history variable after a step. Returns null
 * if the step has no recorder.
 */
export const recorderCall = (
  { model }: Instance,
  history: ShapedValue,
  step: HandledEvent & { before: object; after: object; choice: string | undefined },
): VersionedCall | null => {
  const { node, handler, choice } = step;
  const recorder = recorderOf(model, node.role, handler.tag);
  if (recorder === undefined) return null;

  const name = `history.${handler.name}`;
  const states = [step.before, step.after].map((value) => ({ shape: node.shape, value }));
  return {
    name,
    inputs: [history, shapedEvent(step), ...states],
    run: ([past, event, before, after], follow) => {
      const change = { node, tag: handler.tag, event: event!, before: before!, after: after! };
      const record = bindRecorder(follow(recorder), { ...change, choice });
      return historyOutput(history, name, () => record(past!));
    },
  };
};

export const jointRecorderCall = (
  instance: Instance,
  history: ShapedValue,
  step: JointStep,
  [before, after]: readonly [readonly object[], readonly object[]],
): VersionedCall => {
  const name = `history.${step.name}`;
  return {
    name,
    inputs: [history, ...statesOf(instance, step, before), ...statesOf(instance, step, after)],
    run: ([past, ...states], follow) => {
      const change = {
        step,
        before: states.slice(0, before.length),
        after: states.slice(before.length),
      };
      return historyOutput(history, name, () => recordJointStep(instance, past!, change, follow));
    },
  };
};
