/**
 * The causal graph of a trace, used to decide whether two counterexamples differ in more than node
 * names and the order of independent steps.
 */
import type { Instance } from "../../model/instance.ts";
import type { Counterexample, Step } from "../../results/trace.ts";
import { predecessorsOf } from "./causality.ts";
import { circumstancesOf } from "./circumstances.ts";
import { statesAlong } from "./step-effects.ts";

/**
 * Returns a canonical form of a trace's causal graph. Stuttering steps are removed, and their
 * successors inherit their causes.
 */
export const traceShape = (instance: Instance, trace: Counterexample): string => {
  const { steps } = trace;
  const isIdle = stutteringStepsIn(trace);

  const causes: number[][] = [];
  for (const directCauses of predecessorsOf(trace, circumstancesOf(instance, steps)))
    causes.push([
      ...new Set(directCauses.flatMap((step) => (isIdle[step - 1]! ? causes[step - 1]! : [step]))),
    ]);

  const kept = steps.flatMap((_, at) => (isIdle[at]! ? [] : [at]));
  const numbers = new Map(kept.map((at, place) => [at + 1, place + 1]));
  return causalShapeOf(
    kept.map((at) => steps[at]!),
    kept.map((at) => causes[at]!.map((step) => numbers.get(step)!)),
  );
};

const MAY_BE_IDLE: ReadonlySet<Step["action"]> = new Set(["deliver", "timer", "request", "turn"]);

const stutteringStepsIn = (trace: Counterexample): readonly boolean[] => {
  const states = statesAlong(trace);
  return trace.steps.map(({ action, node, state, sends, unsent, lie }, at) => {
    const before = node === null ? null : (states[at]![node] ?? null);
    const isSame = JSON.stringify(before) === JSON.stringify(state);
    const isQuiet = sends.length === 0 && unsent === null && !lie;
    return MAY_BE_IDLE.has(action) && isSame && isQuiet;
  });
};

/**
 * Returns a fingerprint of a trace's happens-before graph. Traces that differ only in node names or
 * in the order of independent steps get the same text.
 * Steps of the same kind and with the same causes share a line, which holds their count, their kind
 * and the line numbers of their direct causes. Because of this merging, different graphs can in
 * rare cases get the same text.
 */
export const causalShapeOf = (
  steps: readonly Step[],
  predecessors: readonly (readonly number[])[],
): string => {
  const heights: number[] = [];
  for (const directCauses of predecessors)
    heights.push(1 + Math.max(0, ...directCauses.map((step) => heights[step - 1]!)));

  const numbers: number[] = steps.map(() => 0);
  const lines: string[] = [];
  // Process the steps by the length of their longest chain of causes. A step's output line refers
  // to its causes by line number, so the causes must come first.
  for (const layer of Map.groupBy(heights.keys(), (at) => heights[at]).values()) {
    const groups = Map.groupBy(layer, (at) => {
      const directCauses = predecessors[at]!.map((step) => numbers[step - 1]!);
      return JSON.stringify([...kindOf(steps[at]!), directCauses.toSorted((a, b) => a - b)]);
    });
    for (const key of [...groups.keys()].toSorted()) {
      const group = groups.get(key)!;
      for (const at of group) numbers[at] = lines.length;
      lines.push(`${group.length} ${key}`);
    }
  }
  return lines.join("\n");
};

/** The kind of a step, without its nodes and payloads. */
const kindOf = (step: Step): readonly (string | number | boolean | readonly string[])[] => [
  step.action,
  step.rule ?? "",
  ...(step.outcome === undefined ? [] : [step.outcome]),
  step.message?.tag ?? "",
  step.unsent !== null,
  step.side.length,
  step.partners.length,
  step.reads.map(({ message, rule, lie }) => `${message?.tag} ${rule} ${lie}`).toSorted(),
];
