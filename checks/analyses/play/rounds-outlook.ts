/** Continues a played synchronous run with the fewest further lies that reach a goal. */
import { unlessInterrupted } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { cheapest } from "../../engine/search/cheapest.ts";
import { movesIn, type Move } from "../../engine/states/moves.ts";
import { continued, pathFrom } from "../../engine/states/path.ts";
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { startFrom } from "../../engine/states/starts.ts";
import { countingTables, tablesOf, type Tables } from "../../engine/states/tables.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckOptions } from "../../results/report.ts";
import type { Counterexample } from "../../results/trace.ts";
import { RoundRun } from "../../semantics/rounds/run.ts";

/** Returns the whole trace; null if there is none, and undefined if a limit stopped the search. */
export const continueRounds = async (
  run: RoundRun,
  goals: readonly CheckedProperty[],
  { maxStates = Infinity, timeout = Infinity, signal }: CheckOptions,
): Promise<{ readonly property: string; readonly trace: Counterexample } | null | undefined> => {
  const { instance, strategy } = run;
  const pacer = new Pacer(host, { timeout, signal });
  const tables = countingTables(tablesOf(instance, false));
  const coalition = tables.coalitions.findIndex(
    (members) => [...members].join() === strategy.traitors.join(),
  );
  const start = startFrom(tables, coalition, strategy.outcomes);
  const played = packed(tables, run, start.columns);
  const within = {
    starts: [{ ...start, columns: played.at(-1)?.columns ?? start.columns }],
    maxNodes: maxStates,
    meter: { isOver: () => pacer.isLate, work: 0 },
  };
  // A `sometimes` goal is sought as if meeting it were a violation.
  const sought = goals.map((goal) => ({ ...goal, outOfReach: true }));
  const result = await unlessInterrupted(async () => ({
    found: await cheapest(tables, sought, () => pacer.isOver(), within),
  }));
  if (result === null) return undefined;
  if (result.found === null) return null;
  const { property, path } = result.found;
  const rest = path.actions.map((action, at) => ({ action, number: path.numbers![at]! }));
  const whole = continued(pathFrom(start, 0, played), rest);
  return { property: property.name, trace: replayerOf(tables, goals).traceOf(whole) };
};

/**
 * Repeats a run on the engine's tables. They keep one of all lies with the same effect, so each turn
 * is matched by its effect: the node's state, its messages, and whether the round keeps the run going.
 */
const packed = (tables: Tables, run: RoundRun, start: readonly number[]): readonly Move[] => {
  const { instance, envelopes, steps, cells, turns } = tables;
  const { traitors } = run.strategy;
  const again = new RoundRun(instance, run.strategy, envelopes).run(0);
  /** The turns of the traitors' loyal copies that come next; they have no choices. */
  const shadows = (columns: readonly number[]): readonly Move[] => {
    const [move] = movesIn(tables, columns);
    return move && traitors.includes(move.action.node) ? [move, ...shadows(move.columns)] : [];
  };
  const inbox = (columns: readonly number[], node: number) =>
    cells[node]!.envelopesIn(cells[node]!.inbox(columns[node]!));
  const sorted = (sends: readonly number[]): string => sends.toSorted((a, b) => a - b).join();
  const moves = [...shadows(start)];
  for (let count = 1; count <= run.turns.length; count++) {
    const columns = moves.at(-1)?.columns ?? start;
    const { node, after, sends } = again.run(count).turns.at(-1)!;
    const { next } = again;
    const local = steps.internState(node, after);
    const effect = sorted([...sends, ...tables.learning.from(new Set(traitors), sends)]);
    const results = turns.of(instance.nodes[node]!, columns[node]!);
    const same = movesIn(tables, columns)
      .filter(
        (move) =>
          cells[node]!.local(move.columns[node]!) === local &&
          sorted(results[move.number]!.sends.filter((one) => !envelopes.isTurn(one))) === effect,
      )
      .map((move) => [move, ...shadows(move.columns)])
      .find((some) => {
        const { columns: end } = some.at(-1)!;
        if (next === null) return movesIn(tables, end).length === 0;
        const token = envelopes.internTurn(next.node, next.round, next.anyRuleFired);
        return inbox(end, next.node).includes(token);
      });
    if (same === undefined) throw new Error(`turn ${count} does not reproduce in the engine`);
    moves.push(...same);
  }
  return moves;
};
