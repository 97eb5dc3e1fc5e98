/** Replays a search's paths as traces, for both asynchronous and synchronous-round models. */
import { combinations } from "../../base/combinatorics.ts";
import { initialOutcomes } from "../../model/initial.ts";
import type { Instance } from "../../model/instance.ts";
import { readsHistory, type CheckedProperty } from "../../model/properties/checked-property.ts";
import {
  type Strategy,
  strategyMessageOf,
  type StrategyPrefix,
} from "../../semantics/adversary/strategy.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { Impossible } from "../../semantics/interpreter/world.ts";
import { RoundRun } from "../../semantics/rounds/run.ts";
import {
  actionReplayer,
  timingIn,
  disabledReductionsIn,
} from "../../semantics/traces/counterexample.ts";
import { withFewestLies } from "../../semantics/traces/fewest-lies.ts";
import type { Replayer } from "../../semantics/traces/replayer.ts";
import { strategyReplayer } from "../../semantics/traces/round-counterexample.ts";
import { afterTurn } from "./successors.ts";
import { type Path, pathArgument, spelledPathOf } from "./path.ts";
import { withoutShadows } from "./shadows.ts";
import type { Tables } from "./tables.ts";

/**
 * Creates the replayer that turns a search's paths into traces, by running them again without memos
 * or packing.
 * @param tables the intern tables that the paths refer to.
 * @param properties all checked properties, since any of them may read the history variable.
 */
export const replayerOf = (
  tables: Tables,
  properties: readonly CheckedProperty[],
): Replayer<Path> => {
  const { instance, envelopes, turns } = tables;

  // Offer a `replay --path` argument only if `replay` lists the enabled actions as this search did,
  // since the argument picks each action by its index. With traitors or synchronous rounds,
  // `replay` runs the engine in the mode that counts lies, so the search must have used that mode
  // too.
  const hasActionIndices =
    disabledReductionsIn(instance).without === undefined &&
    timingIn(instance).timing === undefined &&
    instance.turnLimits?.copies === undefined &&
    (turns.counting || (!instance.inRounds && instance.traitors === 0));
  const pathOf = (path: Path): string | null =>
    hasActionIndices ? pathArgument(instance, path) : null;

  if (!instance.inRounds) {
    const interpreter = new Interpreter(instance, readsHistory(instance, properties), envelopes);
    const { traceOf, snapshots } = actionReplayer(interpreter);
    const argumentOf = (path: Path): string | null =>
      turns.counting && path.numbers === null ? spelledPathOf(tables, path) : pathOf(path);
    return {
      traceOf: (path) => ({ ...replayPath(tables, path, traceOf), path: argumentOf(path) }),
      snapshots: (path) => replayPath(tables, path, snapshots),
      withFewestLies: (path) =>
        replayPath(tables, path, (plain) => {
          const labelled = withFewestLies(interpreter, plain);
          return labelled === plain ? path : { ...path, ...labelled, numbers: null };
        }),
    };
  }

  const { traceOf, snapshots } = strategyReplayer(instance);
  return {
    traceOf: (path) => ({ ...traceOf(strategyOf(tables, path)), path: pathOf(path) }),
    snapshots: (path) => snapshots(strategyOf(tables, path)),
  };
};

/**
 * The engine delivers a message that is wrongly declared obsolete, but the interpreter drops it. So
 * a path that does not replay may be the model's fault.
 * @throws InvalidModel in that case.
 */
const replayPath = <Result>(tables: Tables, path: Path, replay: (path: Path) => Result): Result => {
  try {
    return replay(withoutShadows(tables, path));
  } catch (error) {
    if (error instanceof Impossible) tables.obsolete.verify(null);
    throw error;
  }
};

/**
 * Converts a path through synchronous rounds into the traitors' strategy: all messages that they
 * send. The traitors' initial states are chosen so that the fewest of these are lies.
 */
export const strategyOf = (
  tables: Tables,
  { columns, outcomes, traitors, actions }: Omit<Path, "initial" | "numbers">,
): StrategyPrefix => {
  const { instance, turns } = tables;
  let state = columns;
  let waitsUntil = 0;
  const said = actions.flatMap(({ node, subject }) => {
    const turn = turns.of(instance.nodes[node]!, state[node]!)[subject]!;
    if (turn.waits) waitsUntil = turns.inputOf(instance.nodes[node]!, state[node]!)!.round + 1;
    state = afterTurn(tables, state, turn);
    return turn.said.map((envelope) => strategyMessageOf(tables.envelopes, envelope));
  });

  const prefix = {
    strategy: { traitors, outcomes, said, isInOrder: true as const, waitsUntil },
    turns: actions.filter(({ node }) => !traitors.includes(node)).length,
  };
  // Which messages are lies depends on the traitors' initial states. A search that counts lies has
  // already chosen these states. Otherwise, choose the states that give the fewest lies.
  return turns.counting
    ? prefix
    : { ...prefix, strategy: chooseMostTruthfulStart(instance, prefix) };
};

/**
 * Chooses the traitors' initial states that minimise the number of lies. A lie is a deviation from
 * the messages that a loyal node with that initial state would send.
 */
const chooseMostTruthfulStart = (
  instance: Instance,
  { strategy, turns }: StrategyPrefix,
): Strategy => {
  const choices = initialOutcomes(instance).map((outcomes, node) =>
    strategy.traitors.includes(node) ? outcomes : [strategy.outcomes[node]!],
  );

  let best = { strategy, lies: Infinity };
  for (const outcomes of combinations(choices)) {
    const candidate = { ...strategy, outcomes };
    const { lies } = new RoundRun(instance, candidate).run(turns);
    if (lies < best.lies) best = { strategy: candidate, lies };
  }
  return best.strategy;
};
