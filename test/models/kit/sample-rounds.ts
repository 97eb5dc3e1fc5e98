/** Samples rule calls from random runs in synchronous rounds, with arbitrary Byzantine messages. */
import { coalitionsOf } from "../../../checks/semantics/adversary/coalitions.ts";
import { forgeriesBy } from "../../../checks/semantics/adversary/signing.ts";
import type { Said, Strategy } from "../../../checks/semantics/adversary/strategy.ts";
import { RoundRun } from "../../../checks/semantics/rounds/run.ts";
import type { Turn } from "../../../checks/semantics/rounds/turn.ts";
import { initialOutcomes } from "../../../checks/model/initial.ts";
import type { Instance } from "../../../checks/model/instance.ts";
import type { Shape } from "../../../checks/model/schema/shape.ts";
import type { Question } from "./question.ts";

type Roll = (sides: number) => number;

const ROUNDS = 6;

export function* questionsInRounds(
  instance: Instance,
  roll: Roll,
): Generator<readonly [string, Question]> {
  const run = new RoundRun(instance, strategyBy(instance, roll));
  run.run(ROUNDS * instance.nodes.length);
  for (const turn of run.turns) yield* questionsOf(run, turn);
}

const strategyBy = (instance: Instance, roll: Roll): Strategy => {
  const coalitions = coalitionsOf(instance);
  const traitors = [...coalitions[roll(coalitions.length)]!];
  const outcomes = initialOutcomes(instance).map((some) => some[roll(some.length)]!);
  return {
    traitors,
    outcomes,
    said: traitors.flatMap((from) => saidBy(instance, traitors, from, roll)),
  };
};

/** A traitor's random messages, one per receiver and round. Most are invalid for that round. */
const saidBy = (
  instance: Instance,
  traitors: readonly number[],
  from: number,
  roll: Roll,
): readonly Said[] =>
  Array.from({ length: ROUNDS }, (_, round) => round).flatMap((round) =>
    instance.nodes.flatMap((node) => {
      const menu = forgeriesBy(new Set(traitors), [], instance, node);
      if (menu.length === 0 || node.index === from) return [];
      const { tag, payload } = menu[roll(menu.length)]!;
      return [{ round, from, to: node.index, tag, payload }];
    }),
  );

const ROUND: Shape = {
  kind: "struct",
  fields: [{ name: "round", shape: { kind: "int", min: 0, max: ROUNDS }, optional: false }],
};

function* questionsOf(
  { instance, envelopes }: RoundRun,
  { node: index, before, heard, round }: Turn,
): Generator<readonly [string, Question]> {
  const node = instance.nodes[index]!;
  let state = before;
  const asked = heard.flatMap(({ envelope }) => {
    if (envelope === null) return [];
    const { rule, name, shape } = node.receives[envelopes.tag(envelope)]!;
    return [{ rule, name, event: envelopes.event(envelope), payload: shape }];
  });
  for (const one of [...asked, { ...node.roundEnd!, event: { round }, payload: ROUND }]) {
    const key = `${node.id} ${node.state.encode(state).join()} ${JSON.stringify(one.event)}`;
    yield [key, { node, state, ...one }];
    state = one.rule(state, one.event, node.context)?.state ?? state;
  }
}
