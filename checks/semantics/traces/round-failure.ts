/**
 * Finds, in the reference interpreter, the call that fails at the end of a run in synchronous
 * rounds, and builds its trace.
 */
import { attempt, InvalidModel } from "../../base/errors.ts";
import { isPastDeadline } from "../../base/replay-deadline.ts";
import { allowedStarts, initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { forgeriesBy } from "../adversary/signing.ts";
import type { StrategyMessage, StrategyPrefix } from "../adversary/strategy.ts";
import { MAX_ROUNDS, RoundRun } from "../rounds/run.ts";
import { type Failure, isOfProperty, propertyErrorIn, type SoughtError } from "./failure.ts";
import { failingTurnOf, roundTraceOf, strategyReplayer } from "./round-counterexample.ts";

/** The most sequences of traitors' messages that are tried for the turn that fails. */
const MAX_TRIED = 5_000;

/**
 * Looks for an error in the last state of a run, or in the next turn of a loyal node, for any
 * messages that the traitors may send in that turn. Returns null if the error sought is not there.
 */
export const findFailingTurn = (
  instance: Instance,
  prefix: StrategyPrefix,
  sought: SoughtError,
): Failure | null => {
  const inLastState = failureAfter(instance, prefix, sought);
  if (inLastState !== null) return inLastState;

  const { strategy, turns } = prefix;
  const forgeries = nextForgeries(instance, prefix);
  const seen = new Set<string>();
  // A breadth-first search of the sequences of forgeries, by the state to which they lead the node.
  const sequences: (readonly StrategyMessage[])[] = [[]];
  for (const [tried, messages] of sequences.entries()) {
    if (tried === MAX_TRIED || (tried > 0 && isPastDeadline())) break;
    const longer = { ...strategy, said: [...strategy.said, ...messages], isInOrder: true as const };
    const failure = failureAfter(instance, { strategy: longer, turns: turns + 1 }, sought);
    if (failure !== null) return failure;

    const run = new RoundRun(instance, longer);
    attempt(() => run.run(turns + 1));
    const turn = run.turns[turns];
    const key = turn && instance.nodes[turn.node]!.state.encode(turn.afterInbox).join();
    if (key === undefined || seen.has(key)) continue;
    seen.add(key);
    for (const forgery of forgeries) sequences.push([...messages, forgery]);
  }
  return null;
};

/**
 * Looks for an error in the runs without traitors. The engine executes these to learn how many
 * rounds a run has, so it may fail in them before it stores a state that leads to the error.
 */
export const findLoyalFailure = (instance: Instance, sought: SoughtError): Failure | null => {
  if (!instance.inRounds || instance.traitors === 0 || isOfProperty(sought.rule)) return null;

  const turns = MAX_ROUNDS * instance.nodes.length;
  for (const outcomes of allowedStarts(instance, initialOutcomes(instance))) {
    if (isPastDeadline()) break;
    const strategy = { traitors: [], outcomes, said: [] };
    const failure = failureAfter(instance, { strategy, turns }, sought);
    if (failure !== null) return failure;
  }
  return null;
};

/** Returns the failure in one of the turns of a run, or else in its last state; null if none. */
export const failureAfter = (
  instance: Instance,
  { strategy, turns }: StrategyPrefix,
  sought: SoughtError,
): Failure | null => {
  const run = new RoundRun(instance, strategy);
  const traceSoFar = () => roundTraceOf(new RoundRun(instance, strategy), run.turns.length);

  const result = attempt(() => run.run(turns));
  if (!(result instanceof InvalidModel)) {
    const snapshots = strategyReplayer(instance).snapshots({ strategy, turns });
    const error = propertyErrorIn(sought, run.snapshot, snapshots.at(-2));
    return error && { error, trace: traceSoFar() };
  }

  // A traitor's rules are run only to learn what it would send if it were loyal, so an error in
  // them does not count as a failing step of the run.
  const { next } = run;
  if (next === null || strategy.traitors.includes(next.node) || !sought.matches(result))
    return null;

  const trace = traceSoFar();
  const step = failingTurnOf(run, next);
  const length = trace.length + step.reads.length;
  const lies = trace.lies + step.reads.filter(({ lie }) => lie).length;
  return { error: result, trace: { ...trace, length, lies, steps: [...trace.steps, step] } };
};

/** Lists the messages that traitors can send to the loyal node whose turn follows a run. */
const nextForgeries = (
  instance: Instance,
  { strategy, turns }: StrategyPrefix,
): readonly StrategyMessage[] => {
  const { traitors } = strategy;
  const { next } = new RoundRun(instance, strategy).run(turns);
  if (next === null || traitors.length === 0) return [];

  const { round, node: to, known } = next;
  const forgeries = forgeriesBy(new Set(traitors), known, instance, instance.nodes[to]!);
  return traitors.flatMap((from) =>
    forgeries.map(({ tag, payload }) => ({ round, from, to, tag, payload })),
  );
};
