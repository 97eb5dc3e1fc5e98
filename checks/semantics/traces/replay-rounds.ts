/**
 * Replays a recorded trace of a synchronous model. The traitors, their messages and the initial
 * states are taken from the trace; all other messages are recomputed and must match the recording.
 */
import { combinations } from "../../base/combinatorics.ts";
import { CannotHappen, MalformedStep } from "../../base/errors.ts";
import type { Instance } from "../../model/instance.ts";
import { type CheckedProperty, propertyScope } from "../../model/properties/checked-property.ts";
import { settles, type Snapshot } from "../../model/properties/evaluate.ts";
import { print } from "../../model/schema/print.ts";
import type { Message } from "../../results/report.ts";
import type { StrategyMessage, Strategy, StrategyPrefix } from "../adversary/strategy.ts";
import { readsIn, RoundRun, type Turn } from "../rounds/run.ts";
import { messageOf } from "./counterexample.ts";
import type { Recorded, RecordedStep } from "./recorded.ts";
import {
  atStep,
  followFromAny,
  matchingOutcomes,
  nodeNamed,
  traitorsIn,
  readMessage,
  type ReplayedRun,
} from "./trace-parts.ts";

/**
 * Replays a saved trace of a model in synchronous rounds, until `property` is violated or the trace
 * ends. Returns what is needed to repeat the run, its length, and whether it violates the property.
 * A liveness property is left to the caller.
 * @throws CannotHappen if the current model cannot take one of the saved steps.
 */
export const followRounds = (
  instance: Instance,
  property: CheckedProperty,
  recorded: Recorded,
): ReplayedRun<StrategyPrefix> =>
  withRecordedRun(instance, recorded, (run) => {
    let before: Snapshot | undefined;
    const isSettled = () =>
      propertyScope(property) !== "run" && settles(run.snapshot, property, before);
    for (const [index, step] of recorded.steps.entries()) {
      // Stop once the state violates the property or, for a `sometimes` goal, satisfies it.
      if (isSettled()) break;
      before = run.snapshot;
      atStep(index + 1, () => assertSameTurn(run, step, run.run(index + 1).turns[index]));
    }
    return {
      run: { strategy: run.strategy, turns: run.turns.length },
      length: readsIn(run.turns),
      isViolated: isSettled(),
    };
  });

/**
 * Starts the run in which the traitors act as in a saved trace, and passes it to `follow`. If several
 * starts match the trace, they are tried until `follow` does not throw.
 */
export const withRecordedRun = <T>(
  instance: Instance,
  { steps, initial, sent = [], traitors: traitorIds = [] }: Recorded,
  follow: (run: RoundRun) => T,
): T => {
  const traitors = traitorsIn(instance, traitorIds);
  const said = steps.flatMap((step, index) =>
    atStep(index + 1, () => traitorMessagesIn(instance, traitors, step)),
  );
  const waitsUntil = steps.at(-1)?.round ?? 0;
  const runFrom = (outcomes: Strategy["outcomes"]): RoundRun =>
    new RoundRun(instance, { traitors, outcomes, said, isInOrder: true, waitsUntil });

  // A node may have several ways to start in its saved state, each sending different messages. So
  // there may be several combinations to try.
  const starts = [...combinations(matchingOutcomes(instance, initial))];
  const sentAt = (outcomes: Strategy["outcomes"]): readonly Message[] => {
    const run = runFrom(outcomes);
    return run.initialMessages.map((envelope) => messageOf(run, envelope));
  };
  return followFromAny(starts, sent, sentAt, (outcomes) => follow(runFrom(outcomes)));
};

/**
 * Returns the messages that traitors send in a recorded turn. If the scenario allows any order of an
 * inbox, the messages of loyal nodes are among them, since a replay needs their order.
 */
export const traitorMessagesIn = (
  instance: Instance,
  traitors: readonly number[],
  step: RecordedStep,
): readonly StrategyMessage[] => {
  const { round = null, reads = [] } = step;
  if (step.action !== "turn" || round === null)
    throw new MalformedStep(`a ${step.action}, but the model runs in rounds`);

  const receiver = nodeNamed(instance, step.node);
  return reads.flatMap(({ from, message }) => {
    const sender = nodeNamed(instance, from).index;
    const isChosen = traitors.includes(sender) || instance.scenario.inboxOrder === "any";
    if (message === null || !isChosen) return [];
    return [
      { round, from: sender, to: receiver.index, ...readMessage(instance, receiver, message) },
    ];
  });
};

/**
 * Checks one step of a saved trace against its replay (`turn`): the same node must act in the same
 * round, and receive the same messages.
 * @throws CannotHappen if they differ, or if the replayed run is already over.
 */
const assertSameTurn = (run: RoundRun, step: RecordedStep, turn: Turn | undefined): void => {
  const refuse = (reason: string): never => {
    throw new CannotHappen(`it cannot happen: ${reason}`);
  };
  if (turn === undefined) return refuse("the run is over");
  const { id } = run.instance.nodes[turn.node]!;
  if (id !== step.node || turn.round !== step.round)
    return refuse(`it is the turn of ${id} in round ${turn.round}`);

  const recorded = (step.reads ?? []).flatMap(({ from, message }) =>
    message === null ? [] : [{ from, tag: message.tag, payload: message.payload ?? {} }],
  );
  const received = turn.heard.filter(({ envelope }) => envelope !== null);
  received.forEach(({ from, envelope }, index) => {
    const { tag, payload } = messageOf(run, envelope!);
    const read = recorded[index];
    const actual = `${tag} ${print(payload)} from ${run.instance.nodes[from]!.id}`;
    if (read === undefined) return refuse(`${id} reads ${actual} too`);
    const expected = `${read.tag} ${print(read.payload)} from ${read.from}`;
    if (actual !== expected) refuse(`${id} reads ${actual}, not ${expected}`);
  });

  const missing = recorded[received.length];
  if (missing !== undefined) refuse(`${missing.from} does not send ${missing.tag} to ${id}`);
};
