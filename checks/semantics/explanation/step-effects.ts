/** The cumulative effects of a trace's steps: node states, stopped nodes and partitioned links. */
import { stopsNode } from "../../results/faults.ts";
import type { Counterexample, Json, Step } from "../../results/report.ts";

/** The nodes that take part in a step, with their states after it. */
export const changedBy = ({
  node,
  state,
  partners,
}: Step): readonly { readonly node: string; readonly state: Json }[] => [
  ...(node === null ? [] : [{ node, state }]),
  ...partners,
];

/** The state of every node after the last step. */
export const finalStates = ({
  initial,
  steps,
}: Pick<Counterexample, "initial" | "steps">): Readonly<Record<string, Json>> =>
  Object.fromEntries([
    ...Object.entries(initial),
    ...steps.flatMap((step) => changedBy(step).map(({ node, state }) => [node, state] as const)),
  ]);

/** Returns the nodes that are down after a step, given those that were down `before` it. */
export const downBy = (
  { action, node, unsent }: Step,
  before: ReadonlySet<string>,
): ReadonlySet<string> => {
  if (node === null) return before;
  if (isCrashStep({ action, unsent })) return new Set([...before, node]);
  return action === "restart" ? new Set([...before].filter((one) => one !== node)) : before;
};

/** Returns the nodes that are paused after a step. A crash ends a pause. */
export const pausedBy = (step: Step, before: ReadonlySet<string>): ReadonlySet<string> => {
  const { action, node } = step;
  if (action === "pause") return new Set([...before, node!]);
  const ends = action === "resume" || isCrashStep(step);
  return ends ? new Set([...before].filter((one) => one !== node)) : before;
};

/** Whether a step takes its node down. */
export const isCrashStep = ({ action, unsent }: Pick<Step, "action" | "unsent">): boolean =>
  stopsNode(action) || unsent !== null;

/** The nodes that are down after the last step. */
export const downAfter = ({
  down: first,
  steps,
}: Pick<Counterexample, "down" | "steps">): ReadonlySet<string> => {
  let down: ReadonlySet<string> = new Set(first);
  for (const step of steps) down = downBy(step, down);
  return down;
};

/** Whether the network is partitioned after the last step. */
export const isPartitionedAfter = ({
  apart = [],
  steps,
}: Pick<Counterexample, "apart" | "steps">): boolean => {
  const last = steps.findLast(({ side, action }) => side.length > 0 || action === "heal");
  return last === undefined ? apart.length > 0 : last.action !== "heal";
};
