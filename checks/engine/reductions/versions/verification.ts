/**
 * Verifies, on the calls that occur in a search, that the model's rules, deadlines and recorders
 * only compare and copy versions. `observed-versions.ts` does the same for properties.
 */
import { firstFound, range } from "../../../base/collections.ts";
import { isInterruptible } from "../../../model/faults/file-crashes.ts";
import type { Instance, Node } from "../../../model/instance.ts";
import { NotReducible } from "../../../model/reductions.ts";
import {
  deadlineCalls,
  type HandledEvent,
  historyShapeOf,
  jointCall,
  jointGuardCall,
  jointRecorderCall,
  recorderCall,
  ruleCall,
} from "../../../model/versions/calls.ts";
import { findVersionMisuse, type VersionedCall } from "../../../model/versions/misuse.ts";
import { holdsVersion } from "../../../model/versions/renaming.ts";
import type { Tables } from "../../states/tables.ts";

/** Names a feature of the scenario whose use of versions is not verified; null if it has none. */
export const whyNotNormalisable = ({ scenario, nodes, model }: Instance): string | null => {
  if (scenario.lossy === true || scenario.countsVotes === true)
    return "lossy and countsVotes leave delivered messages in flight";

  return firstFound(nodes, (node) => {
    const keepsVersion = holdsVersion(node.shape);
    const dropped = node.receives.find(
      ({ obsolete, shape }) => obsolete !== null && (keepsVersion || holdsVersion(shape)),
    );
    if (dropped !== undefined) return `obsolete.${dropped.name} can read a version`;
    const mayLoseWrites = model.vocabulary.roles[node.role]!.unsynced !== undefined;
    return keepsVersion && (mayLoseWrites || isInterruptible(node))
      ? `${node.role} has both a version and files or unsynced fields`
      : null;
  });
};

const handledEvent = ({ steps }: Tables, node: Node, event: number): HandledEvent => ({
  node,
  handler: steps.handler(node, event),
  event: steps.value(node, event),
});

const ruleCallAt = (tables: Tables, node: number, local: number, event: number) => {
  const { instance, steps } = tables;
  const handled = handledEvent(tables, instance.nodes[node]!, event);
  return ruleCall(instance, handled, steps.state(node, local));
};

/** The number of memoised steps that `findMisusingRule` inspects. */
const MAX_INSPECTED_STEPS = 500;

/** Looks among the first steps of a plain search for a rule that misuses a version. */
export const findMisusingRule = (tables: Tables): string | null => {
  const { instance, steps } = tables;
  return firstFound(range(Math.min(steps.size, MAX_INSPECTED_STEPS)), (step) => {
    const call = ruleCallAt(tables, steps.node(step), steps.before(step), steps.event(step));
    return call && findVersionMisuse(instance, call);
  });
};

type Listener<Input extends readonly unknown[]> = (...input: Input) => void;

/** Adds a listener to a memo, after the one that symmetry may have set. */
const listen = <Input extends readonly unknown[]>(
  memo: { onInput: Listener<Input> | null },
  listener: Listener<Input>,
): void => {
  const earlier = memo.onInput;
  memo.onInput = (...input) => {
    earlier?.(...input);
    listener(...input);
  };
};

/** Makes each memo verify its new inputs, and throw `NotReducible` at a misuse of a version. */
export const verifyVersionUse = (tables: Tables, unverified: Set<string>): void => {
  const { instance, steps, joint, time, history } = tables;
  const verify = (call: VersionedCall | null): void => {
    const misuse = call && findVersionMisuse(instance, call, unverified);
    if (misuse !== null) throw new NotReducible("versions", misuse);
  };

  const shape = historyShapeOf(instance);
  const historyAt = (id: number) => ({ shape, value: history.value(id) });
  const verifyRecorder = (past: number, step: number): void => {
    const node = steps.node(step);
    const recorded = {
      ...handledEvent(tables, instance.nodes[node]!, steps.event(step)),
      before: steps.state(node, steps.before(step)),
      after: steps.state(node, steps.after(step)),
      choice: steps.choice(step),
    };
    verify(recorderCall(instance, historyAt(past), recorded));
  };
  const statesAt = (nodes: readonly number[], locals: readonly number[]): readonly object[] =>
    nodes.map((node, at) => steps.state(node, locals[at]!));

  listen(steps, (node, local, event) => {
    verify(ruleCallAt(tables, node, local, event));
    // A step that its recorder ignores never reaches the memo of the history variable.
    if (history.isKept)
      for (const step of steps.siblings(steps.cachedStep(node, local, event)))
        verifyRecorder(0, step);
  });
  listen(steps.scans, (node, local) => {
    for (const event of steps.scannedRejections(node, local))
      verify(ruleCallAt(tables, node, local, event));
  });
  listen(history, (past, step) => {
    if (typeof step === "number") return verifyRecorder(past, step);
    const { nodes } = step.step;
    const states = [statesAt(nodes, step.before), statesAt(nodes, step.after)] as const;
    verify(jointRecorderCall(instance, historyAt(past), step.step, states));
  });
  listen(joint, (index, locals) => {
    const step = instance.joint[index]!;
    verify(jointCall(instance, step, statesAt(step.nodes, locals)));
  });
  listen(joint.guards, (index, local) => {
    const step = instance.joint[index]!;
    verify(jointGuardCall(instance, step, steps.state(step.node, local)));
  });
  listen(time, (node, local) => {
    for (const call of deadlineCalls(instance.nodes[node]!, steps.state(node, local))) verify(call);
  });
};
