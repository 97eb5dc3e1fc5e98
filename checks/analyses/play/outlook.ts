/** Searches onwards from a position: can the goal still be reached, and by which moves? */
import { CannotHappen, InvalidModel, unlessInterrupted } from "../../base/errors.ts";
import { host } from "../../base/host/host.ts";
import { Pacer } from "../../base/pacer.ts";
import { cheapest } from "../../engine/search/cheapest.ts";
import { movesIn, type CostedMove } from "../../engine/states/moves.ts";
import { replayerOf } from "../../engine/states/path-replayer.ts";
import { continued, pathFrom } from "../../engine/states/path.ts";
import { startFrom } from "../../engine/states/starts.ts";
import { countingTables, tablesOf, type Tables } from "../../engine/states/tables.ts";
import { type CheckedProperty, isTerminal } from "../../model/properties/checked-property.ts";
import type { CheckOptions, CheckReport } from "../../results/report.ts";
import type { Counterexample } from "../../results/trace.ts";
import { RoundRun } from "../../semantics/rounds/run.ts";
import { check } from "../check/check.ts";
import { OUTSIDE, type Game, type GamePosition } from "./game.ts";
import { Opening } from "./opening.ts";
import { RoundsRun } from "./rounds-run.ts";

export type Outlook =
  | {
      readonly verdict: "reachable";
      readonly property: string;
      /**
       * The rest of a minimal counterexample. Empty if the position violates an `alwaysPossible` that
       * it left undecided. Null if it has steps that the scenario's reductions hide.
       */
      readonly moves: readonly string[] | null;
    }
  | ({ readonly verdict: "unreachable" } & Pick<CheckReport, "assumptions">)
  | {
      readonly verdict: "unknown";
      readonly reason: string;
      /** Set if higher limits may decide it. */
      readonly isCut?: true;
    };

export type OutlookLimits = Required<Pick<CheckOptions, "maxStates">> &
  Pick<CheckOptions, "timeout" | "signal">;

/** @throws InvalidModel if the search meets a defect of the model. */
export const outlookOf = async (
  game: Game,
  position: GamePosition,
  limits: OutlookLimits,
): Promise<Outlook> => {
  const { instance, options, goals, seeks } = game;
  const { run } = position;
  if (goals.length === 0) return { verdict: "unknown", reason: "there is no property to violate" };
  if (run.isOutside) return { verdict: "unknown", reason: OUTSIDE };
  if (run instanceof RoundsRun) return continueRounds(game, position, run.run, limits);
  const names = goals.map(({ name }) => name);
  const report = await check(instance.model, {
    ...options,
    ...limits,
    ...(seeks ? { seek: names[0]! } : { properties: names }),
    ...(!(run instanceof Opening) && { from: { counterexample: run.trace } }),
    // Partial-order reduction loses shortest paths.
    reduce: false,
  });
  const { counterexample, property, problem } = report;
  if (counterexample !== null) return reachable(game, position, property!, counterexample);
  if (report.verdict === "budget-exceeded") return STOPPED;
  if (problem === null) return endsAtLimit(report, goals) ?? unviolated(report);
  const { message, rule, field } = problem;
  throw new InvalidModel(message, { rule, ...(field !== null && { field }) });
};

const STOPPED = {
  verdict: "unknown",
  reason: "the search reached its limit",
  isCut: true,
} as const;

/** A check lets time go on after a timer has used up its limit. A play ends there, maybe in a goal. */
const endsAtLimit = (
  { fallbacks = [] }: CheckReport,
  goals: readonly CheckedProperty[],
): Outlook | null =>
  fallbacks.some(({ reduction }) => reduction === "limits") && goals.some(isTerminal)
    ? { verdict: "unknown", reason: "a used-up limit of a timer may end a play early" }
    : null;

/** A vacuous check still shows that nothing is violated, unless it left a property undecided. */
const unviolated = ({ properties, assumptions }: CheckReport): Outlook => {
  const open = properties.find(
    ({ status, kind }) => status !== "holds" && (status !== "out-of-reach" || kind !== "sometimes"),
  );
  return open === undefined
    ? { verdict: "unreachable", ...(assumptions && { assumptions }) }
    : { verdict: "unknown", reason: `the bounds leave ${open.name} undecided` };
};

/** Plays the rest of a trace. A goal may come before its end, as when a cycle closes on earlier moves. */
const reachable = async (
  game: Game,
  from: GamePosition,
  property: string,
  trace: Counterexample,
): Promise<Outlook> => {
  let position = from;
  try {
    for (let name = from.run.nextIn(trace); name !== null; name = position.run.nextIn(trace)) {
      position = game.play([...position.moves, name]);
      if (position.refusal !== null) throw new CannotHappen(position.refusal);
      if (position.end !== null) break;
      await host.pause();
    }
  } catch (error) {
    if (!(error instanceof CannotHappen) || (trace.without ?? trace.timing) === undefined)
      throw error;
    return { verdict: "reachable", property, moves: null };
  }
  const moves = position.moves.slice(from.moves.length);
  return { verdict: "reachable", property: position.end?.property.name ?? property, moves };
};

/** Continues a played synchronous run with the fewest further lies that reach a goal. */
const continueRounds = async (
  game: Game,
  position: GamePosition,
  run: RoundRun,
  { maxStates = Infinity, timeout = Infinity, signal }: CheckOptions,
): Promise<Outlook> => {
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
  const sought = game.goals.map((goal) => ({ ...goal, outOfReach: true }));
  const result = await unlessInterrupted(async () => ({
    found: await cheapest(tables, sought, () => pacer.isOver(), within),
  }));
  if (result === null) return STOPPED;
  if (result.found === null) return { verdict: "unreachable" };
  const { property, path } = result.found;
  const rest = path.actions.map((action, at) => ({ action, number: path.numbers![at]! }));
  const whole = continued(pathFrom(start, 0, played), rest);
  return reachable(game, position, property.name, replayerOf(tables, game.goals).traceOf(whole));
};

/**
 * Repeats a run on the engine's tables. They keep one of all lies with the same effect, so each turn
 * is matched by its effect: the node's state, its messages, and whether the round keeps the run going.
 */
const packed = (tables: Tables, run: RoundRun, start: readonly number[]): readonly CostedMove[] => {
  const { instance, envelopes, steps, cells, turns } = tables;
  const { traitors } = run.strategy;
  const again = new RoundRun(instance, run.strategy, envelopes).run(0);
  /** The turns of the traitors' loyal copies that come next; they have no choices. */
  const shadows = (columns: readonly number[]): readonly CostedMove[] => {
    const [move] = movesIn(tables, columns);
    return move && traitors.includes(move.action.node) ? [move, ...shadows(move.columns)] : [];
  };
  const inbox = (columns: readonly number[], node: number) =>
    cells[node]!.messagesOf(columns[node]!);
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
