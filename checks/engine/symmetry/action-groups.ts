/**
 * Finds the actions that a permutation of nodes may exchange. Symmetry only requires the *set* of a
 * state's successors to be permuted, so the image of `ProposeA` may be `ProposeB`. Actions form a
 * group if they differ in nothing but their rules and payloads. Anything that a scenario attaches
 * to an action's name, such as a budget or unfairness, separates groups.
 */
import type { Instance, Node } from "../../model/instance.ts";
import { recorderOf } from "../../model/recorders.ts";

/** For each action, the ascending indices of itself and all actions interchangeable with it. */
export type ActionGroups = readonly (readonly number[])[];

const groupsOf = (keys: readonly string[]): ActionGroups => {
  const byKey = Map.groupBy([...keys.keys()], (at) => keys[at]!);
  return keys.map((key) => byKey.get(key)!);
};

/**
 * Groups a node's timers and requests so that renaming nodes can only turn an action into another
 * of its group, as it may turn `ProposeA` into `ProposeB`. A restart, a failure detector or a
 * deadline is always alone in its group.
 */
export const inputGroupsOf = (
  { model, scenario: { unfair = [] } }: Instance,
  { role, inputs }: Node,
  keepsHistory: boolean,
): ActionGroups =>
  groupsOf(
    inputs.map(({ kind, tag, budget, detects, left }, at) => {
      if (kind === "restart" || detects !== null || left !== undefined) return String(at);
      const isRecorded = keepsHistory && recorderOf(model, role, tag) !== undefined;
      return [kind, budget, unfair.includes(tag), isRecorded].join();
    }),
  );

/**
 * Groups the joint (multi-node) steps that symmetry may treat as interchangeable, since renaming
 * nodes can turn one rule's step into another rule's. The steps of a group involve the same nodes.
 *
 * A rule has one step for each choice of participants, such as (a, b) and (a, c), but its guard is
 * evaluated once for all of them. So the rules in a group must also offer the same choices.
 */
export const jointGroupsOf = ({ joint, scenario: { unfair = [] } }: Instance): ActionGroups => {
  const numbers = new Map<string, number>();
  const partnerSets = new Map<string, number>();
  for (const [tag, steps] of Map.groupBy(joint, (step) => step.tag)) {
    const sets = [...new Set(steps.map(({ nodes }) => nodes.join()))].join(" ");
    const number = numbers.getOrInsertComputed(sets, () => numbers.size);
    partnerSets.set(tag, number);
  }
  return groupsOf(
    joint.map(({ tag, nodes, budget }) =>
      [partnerSets.get(tag), budget, unfair.includes(tag), ...nodes].join(),
    ),
  );
};
