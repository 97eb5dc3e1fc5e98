/**
 * Groups the actions that differ in nothing but their rules and payloads. A permutation of nodes
 * may map an action to any other of its group, such as `ProposeA` to `ProposeB`: symmetry needs only
 * the set of successors to be permuted. Whatever a scenario says by name separates groups.
 */
import { groupedBy } from "../../base/values.ts";
import type { Instance, Node } from "../../model/instance.ts";
import { recorderOf } from "../../model/recorders.ts";

/** For each action, the indices of all in its group, in ascending order. */
export type Groups = readonly (readonly number[])[];

const groupsOf = (keys: readonly string[]): Groups => {
  const byKey = groupedBy([...keys.keys()], (at) => keys[at]!);
  return keys.map((key) => byKey.get(key)!);
};

/** Groups a node's timers and requests. Restarts, detectors and deadlines each stay alone. */
export const inputGroupsOf = (
  { model, scenario: { unfair = [] } }: Instance,
  { role, inputs }: Node,
  keepsHistory: boolean,
): Groups =>
  groupsOf(
    inputs.map(({ kind, tag, budget, detects, left }, at) => {
      if (kind === "restart" || detects !== null || left !== undefined) return String(at);
      const isRecorded = keepsHistory && recorderOf(model, role, tag) !== undefined;
      return [kind, budget, unfair.includes(tag), isRecorded].join();
    }),
  );

/**
 * Groups the joint steps of the same nodes. Their tags must allow the same sets of partners, since
 * a guard is evaluated once for all of these.
 */
export const jointGroupsOf = ({ joint, scenario: { unfair = [] } }: Instance): Groups => {
  const numbers = new Map<string, number>();
  const partnerSets = new Map(
    Array.from(
      groupedBy(joint, ({ tag }) => tag),
      ([tag, steps]) => {
        const sets = [...new Set(steps.map(({ nodes }) => nodes.join()))].join(" ");
        if (!numbers.has(sets)) numbers.set(sets, numbers.size);
        return [tag, numbers.get(sets)];
      },
    ),
  );
  return groupsOf(
    joint.map(({ tag, nodes, budget }) =>
      [partnerSets.get(tag), budget, unfair.includes(tag), ...nodes].join(),
    ),
  );
};
