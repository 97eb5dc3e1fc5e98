/** Runs recorders: the model's functions that update the history variable after a step. */
import type { Model, Recorder } from "../../models/language/protocol.ts";
import type { Instance, Node } from "./instance.ts";
import type { JointStep } from "./instance/joint-steps.ts";
import { guardOfContext } from "./misspelt-reads.ts";

/** A node's step, as passed to the function that updates the history variable. */
interface RecordedStep {
  readonly node: Node;
  readonly tag: string;
  readonly event: object;
  readonly before: object;
  readonly after: object;
  /** The label of the step's outcome, if its rule chooses. */
  readonly choice?: string | undefined;
}

/** A joint (multi-node) step with its nodes' states before and after, the initiator first. */
export interface RecordedJointStep {
  readonly step: JointStep;
  readonly before: readonly object[];
  readonly after: readonly object[];
}

/** The function that updates the history variable for a role's event, if there is one. */
export const recorderOf = ({ history }: Model, role: string, tag: string): Recorder | undefined => {
  const declared = history?.record[role];
  return typeof declared === "function" ? declared : declared?.[tag];
};

/**
 * Binds a recorder (a model's update function for the history variable) to one step. Returns a
 * function from the history variable to its next value. That function runs the model's code, so
 * call it within `callModel`.
 * @param onTagRead is called if the recorder reads `tag` or `outcome`, which identify the step.
 */
export const bindRecorder = (
  recorder: Recorder,
  { node, tag, event, before, after, choice }: RecordedStep,
  onTagRead?: () => void,
) => {
  const guard = guardOfContext(node.context);
  // An object with getters of its own is slower to create than a plain one.
  const fields =
    onTagRead === undefined
      ? { __proto__: guard, before, after, ...node.context, tag, outcome: choice }
      : {
          __proto__: guard,
          before,
          after,
          ...node.context,
          get tag(): string {
            onTagRead();
            return tag;
          },
          get outcome(): string | undefined {
            onTagRead();
            return choice;
          },
        };
  const context = Object.freeze(fields);
  return (history: object): object => recorder(history, event, context);
};

/**
 * The role's function for updating the history variable, if one function covers all its events;
 * otherwise null. Multi-node steps ignore the functions that are declared per event.
 */
export const roleRecorderOf = ({ history }: Model, { role }: Node): Recorder | null => {
  const declared = history?.record[role];
  return typeof declared === "function" ? declared : null;
};

/** Whether a joint (multi-node) step updates the history variable. */
export const isJointStepRecorded = ({ model, nodes }: Instance, step: JointStep): boolean =>
  step.nodes.some((at) => roleRecorderOf(model, nodes[at]!) !== null);

/**
 * The history variable after an atomic multi-node step: applies each participant's update function
 * in order. Runs model code, so call it within `callModel`.
 */
export const recordJointStep = (
  { model, nodes }: Instance,
  history: object,
  { step: { nodes: participants, tag, payload: event }, before, after }: RecordedJointStep,
  wrap = (recorder: Recorder): Recorder => recorder,
): object =>
  participants.reduce((current, index, at) => {
    const node = nodes[index]!;
    const recorder = roleRecorderOf(model, node);
    if (recorder === null) return current;
    const change = { node, tag, event, before: before[at]!, after: after[at]! };
    return bindRecorder(wrap(recorder), change)(current);
  }, history);
