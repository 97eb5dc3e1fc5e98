/**
 * Tests whether the order and the repetition of a traitor's messages can matter to a node.
 *
 * Suppose that no message has an effect twice in a row, and that two adjacent messages can always be
 * swapped into the menu's order with the same result. A bubble sort then turns any sequence into a
 * subset of the menu in order, which has the same result and no more lies.
 *
 * For example, if a node keeps the first order of each path, then two reports for different paths
 * commute, and a second report for one path has no effect and can be dropped.
 */
import { cached } from "../../base/collections.ts";
import type { Node } from "../../model/instance.ts";
import { NONE } from "../../semantics/network/events.ts";
import type { StepMemo } from "../memos/steps.ts";
import { charge } from "../memos/work-meter.ts";
import { sendsKey } from "./drafts.ts";
import type { MenuEffects } from "./menu-effects.ts";
import type { TraitorLink } from "./sequences.ts";

/** @param locals the node's states after all subsets of the traitor's messages. */
export const areSubsetsEnough = (
  { steps, effects }: { readonly steps: StepMemo; readonly effects: MenuEffects },
  node: Node,
  { menu, truths }: TraitorLink,
  locals: Iterable<number>,
): boolean => {
  if (new Set(truths).size < truths.length) return false;

  const { offers } = menu;
  const isTrue = offers.map(({ envelope }) => truths.includes(envelope));
  const effectsIn = cached((local: number) => effects.of(node, local, menu));
  // A true message is worth sending even without an effect, since withholding it is a lie.
  const usefulIn = cached((local: number) => {
    const useful: number[] = [];
    const effect = effectsIn(local);
    for (let at = 0; at < effect.length; at++)
      if (effect[at] !== NONE || isTrue[at]) useful.push(at);
    return useful;
  });

  for (const local of locals)
    for (const first of usefulIn(local)) {
      const firstStep = effectsIn(local)[first]!;
      const between = stateAfter(steps, local, firstStep);
      charge(usefulIn(between).length);

      for (const second of usefulIn(between)) {
        if (second > first) break;
        const secondStep = effectsIn(between)[second]!;
        const isOneIdle = firstStep === NONE || secondStep === NONE;
        if (isOneIdle && offers[first]!.slot === offers[second]!.slot) continue;
        if (second === first) return false;

        const swappedStep = effectsIn(local)[second]!;
        const lastStep = effectsIn(stateAfter(steps, local, swappedStep))[first]!;
        if (!haveSameEffect(steps, local, [firstStep, secondStep], [swappedStep, lastStep]))
          return false;
      }
    }
  return true;
};

export const stateAfter = (steps: StepMemo, local: number, step: number): number =>
  step === NONE ? local : steps.after(step);

type StepPair = readonly [number, number];

/** Whether two pairs of consecutive steps from one state end in the same state, with the same sends. */
export const haveSameEffect = (
  steps: StepMemo,
  local: number,
  left: StepPair,
  right: StepPair,
): boolean => {
  const endOf = ([first, second]: StepPair): number =>
    stateAfter(steps, stateAfter(steps, local, first), second);
  const sendsOf = (pair: StepPair): string =>
    pair.some((step) => step !== NONE && steps.sends(step).length > 0)
      ? sendsKey(pair.flatMap((step) => (step === NONE ? [] : steps.sends(step))))
      : "";
  return endOf(left) === endOf(right) && sendsOf(left) === sendsOf(right);
};
