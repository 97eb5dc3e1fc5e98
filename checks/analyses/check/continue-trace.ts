/** Starts a search from the last state of a trace, for `--from`. */
import { UsageError } from "../../base/errors.ts";
import { bits } from "../../engine/memos/environment.ts";
import { Interpreter } from "../../semantics/interpreter/interpreter.ts";
import { endOf } from "../../semantics/traces/replay.ts";
import { Impossible, type GlobalState } from "../../semantics/interpreter/world.ts";
import type { Start } from "../../engine/states/starts.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { CheckOptions } from "../../results/report.ts";
import { withoutIn, type PlainPath } from "../../semantics/traces/counterexample.ts";
import { UnreducedRun } from "../../semantics/traces/unreduced.ts";
import { instanceWithout } from "../../model/instance.ts";

/**
 * Turns the last state of a trace into an initial state, and keeps the path that leads to it.
 * @throws UsageError naming the first step that is not enabled.
 */
export const startAtEndOf = (
  tables: Tables,
  { counterexample }: NonNullable<CheckOptions["from"]>,
  keepsHistory: boolean,
): Start => {
  const { instance, envelopes } = tables;
  if (instance.inRounds)
    throw new UsageError("--from: cannot continue a trace of a synchronous model");
  const interpreter = new Interpreter(instance, keepsHistory, envelopes);
  const { world, outcomes, traitors, actions } = replayRecorded(
    interpreter,
    counterexample,
    keepsHistory,
  );
  return { columns: columnsOf(tables, world), outcomes, traitors, past: actions, key: [] };
};

/** Replays a recorded trace, translating it if it used reductions that this search does not. */
const replayRecorded = (
  interpreter: Interpreter,
  recorded: NonNullable<CheckOptions["from"]>["counterexample"],
  keepsHistory: boolean,
): PlainPath & { readonly world: GlobalState } => {
  const { without = [] } = recorded;
  if (withoutIn(interpreter.instance).without?.every((one) => without.includes(one)) ?? true)
    return endOf(interpreter, recorded);
  const reduced = new Interpreter(instanceWithout(interpreter.instance, without), keepsHistory);
  const path = endOf(reduced, recorded);
  const run = new UnreducedRun(reduced, interpreter, path);
  try {
    run.advance();
  } catch (error) {
    if (!(error instanceof Impossible)) throw error;
    throw new UsageError(
      `--from: the trace is impossible without the scenario's reductions: ${error.message}`,
    );
  }
  return { ...path, actions: run.actions, world: run.world };
};

/** Packs a plain state whose messages are interned in `tables.envelopes`. */
export const columnsOf = (
  { instance, cells, steps, coalitions, environment, history, envelopes }: Tables,
  { states, up, inboxes, left, cut, paused, history: historyValue, traitors, known }: GlobalState,
): readonly number[] => {
  const coalition = coalitions.findIndex((set) => [...set].join() === traitors.join());
  const nodes = instance.nodes.map(({ index }) => {
    if (traitors.includes(index)) return cells[index]!.intern(0, 0, false, coalition);
    const inbox = cells[index]!.inboxes.intern(inboxes[index]!);
    const local = steps.internState(index, states[index]);
    return cells[index]!.intern(local, inbox, up[index]!, coalition);
  });
  const down = bits(up.flatMap((isUp, node) => (isUp ? [] : [node])));
  const environmentColumn = environment.intern({
    left,
    down,
    paused: bits([...paused]),
    cut: bits([...cut]),
    known: [],
  });
  const learnt = [...known.values()].map((signed) => envelopes.internKnown(0, signed, 0));
  return [
    ...nodes,
    environment.learn(environmentColumn, learnt),
    historyValue === undefined ? 0 : history.intern(historyValue),
  ];
};
