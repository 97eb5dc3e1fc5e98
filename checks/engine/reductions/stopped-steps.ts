/**
 * Finds joint (multi-node) steps that a crashed, partitioned or Byzantine node blocks. A model's
 * clock tick is such a step, and blocking it can hide bugs: a lease that never expires is safe.
 */
import { groupedBy } from "../../base/values.ts";
import { mayBetray } from "../../model/byzantine/traitors.ts";
import { type Instance, mayBeDown } from "../../model/instance.ts";
import type { JointStep } from "../../model/instance/joint-steps.ts";
import { coalitionsOf } from "../../semantics/adversary/coalitions.ts";

/** Names the multi-node steps that are never enabled, except those declared as `unused`. */
export const stoppedSteps = (instance: Instance): readonly string[] => {
  const { nodes, apart, partitions } = instance;
  const isStopped = (traitors: ReadonlySet<number>) => (step: JointStep) =>
    step.nodes.some(
      (at) => traitors.has(at) || (nodes[at]!.startsDown && nodes[at]!.faults.restart < 0),
    ) ||
    (partitions.length === 0 && step.links.some((link) => apart.links.includes(link)));
  return tagsOf(instance, (steps) =>
    coalitionsOf(instance).every((traitors) => steps.every(isStopped(traitors))),
  );
};

/**
 * Names the atomic multi-node steps that a crash, a partition or a Byzantine participant can block.
 */
export const stoppableSteps = (instance: Instance): readonly string[] => {
  const { nodes, apart, partitions } = instance;

  const cuts = new Set([apart, ...partitions].flatMap(({ links }) => links));
  const mayStop = (step: JointStep): boolean =>
    step.nodes.some((at) => mayBetray(instance, nodes[at]!.role)) ||
    step.nodes.some((at) => mayBeDown(nodes[at]!)) ||
    step.links.some((link) => cuts.has(link));
  const isOfAll = ({ tag }: JointStep): boolean =>
    (instance.bug?.joint?.[tag]?.partners ?? instance.model.joint![tag]!.partners) === "all";
  const stopped = stoppedSteps(instance);
  return tagsOf(instance, (steps) => steps.some((step) => isOfAll(step) && mayStop(step))).filter(
    (tag) => !stopped.includes(tag),
  );
};

const tagsOf = (
  { joint, scenario }: Instance,
  holds: (steps: readonly JointStep[]) => boolean,
): readonly string[] =>
  [...groupedBy(joint, ({ tag }) => tag)].flatMap(([tag, steps]) =>
    holds(steps) && scenario.unused?.includes(tag) !== true ? [tag] : [],
  );
