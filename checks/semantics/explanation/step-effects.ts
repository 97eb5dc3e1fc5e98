/**
 * Derives facts from a trace's steps alone, without its model: the node states, which nodes end
 * up down, whether the network is partitioned, and where time passes. Reports and pages use these.
 */
import type { Counterexample, Json, Step } from "../../results/report.ts";
import type { ActionKind } from "../../results/constants.ts";
import { downBy } from "../../results/stopped-nodes.ts";
import type { InterruptedRule } from "../../results/trace.ts";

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

/** The state of every node after 0, 1, 2, ... steps. */
export const statesAlong = ({ initial, steps }: Pick<Counterexample, "initial" | "steps">) => {
  const states = [initial];
  for (const step of steps) states.push(finalStates({ initial: states.at(-1)!, steps: [step] }));
  return states;
};

/** The nodes that are down after the last step. */
export const downAfter = (trace: Pick<Counterexample, "down" | "steps">): ReadonlySet<string> =>
  trace.steps.reduce<ReadonlySet<string>>((down, step) => downBy(step, down), new Set(trace.down));

/** Whether the network is partitioned after the last step. */
export const isPartitionedAfter = ({
  apart = [],
  steps,
}: Pick<Counterexample, "apart" | "steps">): boolean => {
  const last = steps.findLast(({ side, action }) => side.length > 0 || action === "heal");
  return last === undefined ? apart.length > 0 : last.action !== "heal";
};

/** Returns each maximal run of consecutive `elapse` steps, as a half-open range of indices. */
export const stretchesOfTime = (
  kinds: readonly ActionKind[],
): readonly (readonly [from: number, to: number])[] => {
  const stretches: [number, number][] = [];
  for (const [at, kind] of kinds.entries()) {
    if (kind !== "elapse") continue;
    if (kinds[at - 1] === "elapse") stretches.at(-1)![1] = at + 1;
    else stretches.push([at, at + 1]);
  }
  return stretches;
};

/**
 * Describes a crash between the file calls of a rule, for example "loses power after call 1 (rename
 * temp config) and before call 2 (fsync config)".
 */
export const interruptedText = ({ fault, done, next }: InterruptedRule): string => {
  const places = [
    ...(done.length === 0 ? [] : [`after call ${done.length} (${done.at(-1)})`]),
    ...(next === null ? [] : [`before call ${done.length + 1} (${next})`]),
  ];
  return `${fault === "powerLoss" ? "loses power" : "crashes"} ${places.join(" and ")}`;
};
