/** Describes the automaton of flows for `possible-steps.ts`. */
import { cached } from "../../../base/collections.ts";
import { plus, type Term } from "../../../base/linear.ts";
import {
  type FlowAutomaton,
  type FlowEvent,
  type FlowOutput,
  type FlowStep,
  isMove,
} from "../flows/automaton.ts";
import { StepGuards } from "../flows/encoding/step-guards.ts";
import { dividesTraitors, loyalIn } from "../flows/parties.ts";
import type { ActiveStep, StepSystem } from "./possible-steps.ts";

/** Who may emit an output: any node, the node that counts it, or the leader of a round. */
type Emitter = "all" | "self" | number;

export const stepsOfFlows = (automaton: FlowAutomaton): StepSystem => {
  const { family, parties, steps } = automaton;
  const emitters = cached<Set<Emitter>, FlowOutput>(() => new Set());
  const ids = new Map<FlowOutput, number>();
  const counted = new Map<string, readonly FlowOutput[]>();

  const variableOf = (outputs: readonly FlowOutput[]): string => {
    const name = `emitters_${outputs.map((output) => ids.getOrInsertComputed(output, () => ids.size)).join("_")}`;
    counted.set(name, outputs);
    return name;
  };
  const emittersOf = (outputs: readonly FlowOutput[]): Term =>
    plus(...Array.from(Map.groupBy(new Set(outputs), ({ party }) => party).values(), variableOf));
  const supplyOf = (outputs: readonly FlowOutput[]): Term => {
    const found = new Set(outputs.flatMap((output) => [...emitters(output)]));
    const isAll = found.has("all") || (family.countsStake && found.size > 0);
    return isAll ? loyalIn(outputs[0]!.party) : found.size;
  };

  const guards = new StepGuards(
    automaton,
    { emittersOf },
    { earlier: (before, after) => after ?? before },
    true,
  );
  const describe = (step: FlowStep): ActiveStep => ({
    from: step.from,
    to: step.to,
    role: step.to.party.role,
    cause: causeOf(step.event),
    sends: step.sends.map(({ message }) => message),
    guards: () => {
      // A node may count a vote in the very step that casts it. With stake, the automaton does not
      // say which output is the node's own vote, so every output of the step may be.
      for (const output of step.outputs)
        if (
          step.added.some(
            ({ source, by }) => source === output || (family.countsStake && by === "self"),
          )
        )
          emitters(output).add("self");
      return guards.of(step);
    },
    take: () => {
      const led = step.leaders.find(({ leader }) => leader === "self");
      const toSelf = new Set(
        step.sends
          .filter(({ to }) => to.every((recipient) => recipient === "self"))
          .map(({ message }) => automaton.outputOf(step.to.party, message)),
      );
      for (const output of step.outputs)
        emitters(output).add(toSelf.has(output) ? "self" : (led?.round ?? "all"));
    },
  });

  return {
    steps: steps.filter(hasEffect).map(describe),
    faults: dividesTraitors(family, parties),
    supplies: () => Array.from(counted, ([name, outputs]) => [name, supplyOf(outputs)]),
  };
};

const hasEffect = (step: FlowStep): boolean =>
  step.from === null || isMove(step) || step.added.length + step.dropped.length > 0;

const causeOf = (event: FlowEvent): ActiveStep["cause"] => {
  if (event.kind === "start") return null;
  return event.kind === "input"
    ? { rule: event.input.name, payload: event.input.payload }
    : { rule: event.message.type.name, payload: event.message.payload };
};
