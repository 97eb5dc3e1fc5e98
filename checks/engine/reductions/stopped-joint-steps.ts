/**
 * Finds the joint (multi-node) steps that a crashed, partitioned or Byzantine node blocks, so that
 * the report can name them. A model's clock tick is such a step, and blocking it can hide bugs: a
 * lease that never expires is safe.
 */
import { mayBeTraitor } from "../../model/byzantine/traitors.ts";
import { type Instance, mayBeDown } from "../../model/instance.ts";
import type { JointStep } from "../../model/instance/joint-steps.ts";
import { coalitionsOf } from "../../semantics/adversary/coalitions.ts";

/**
 * Names the joint (multi-node) steps that can never be taken, because a participant is always down,
 * partitioned or a traitor. Steps that the scenario lists as `unused` are left out.
 */
export const stoppedSteps = (instance: Instance): readonly string[] => {
  const { nodes, apart, partitions } = instance;
  const isStopped = (traitors: ReadonlySet<number>) => (step: JointStep) =>
    step.nodes.some(
      (at) => traitors.has(at) || (nodes[at]!.startsDown && nodes[at]!.faults.restart < 0),
    ) ||
    (partitions.length === 0 && step.links.some((link) => apart.links.includes(link)));
  return jointTagsWhere(instance, (steps) =>
    coalitionsOf(instance).every((traitors) => steps.every(isStopped(traitors))),
  );
};

/**
 * Names the joint (multi-node) steps with `partners: "all"` that a crash, a partition or a traitor
 * may block. Steps that are blocked in every run are omitted, since `stoppedSteps` lists them.
 */
export const stoppableSteps = (instance: Instance): readonly string[] => {
  const { nodes, apart, partitions } = instance;

  const partitionedLinks = new Set([apart, ...partitions].flatMap(({ links }) => links));
  const mayStop = (step: JointStep): boolean =>
    step.nodes.some((at) => mayBeTraitor(instance, nodes[at]!.role) || mayBeDown(nodes[at]!)) ||
    step.links.some((link) => partitionedLinks.has(link));
  const needsAllPartners = ({ tag }: JointStep): boolean =>
    (instance.bug?.joint?.[tag]?.partners ?? instance.model.joint![tag]!.partners) === "all";

  const stopped = stoppedSteps(instance);
  return jointTagsWhere(instance, (steps) =>
    steps.some((step) => needsAllPartners(step) && mayStop(step)),
  ).filter((tag) => !stopped.includes(tag));
};

/**
 * Groups the joint (multi-node) steps by tag, which is the name of their rule, and returns the tags
 * of the groups that satisfy `holds`. Tags that the scenario lists as `unused` are left out.
 */
const jointTagsWhere = (
  { joint, scenario }: Instance,
  holds: (steps: readonly JointStep[]) => boolean,
): readonly string[] =>
  [...Map.groupBy(joint, ({ tag }) => tag)].flatMap(([tag, steps]) =>
    holds(steps) && scenario.unused?.includes(tag) !== true ? [tag] : [],
  );
