/** Rules that are enabled in a state and change nothing there. Schedules skip such steps. */
import { firedBy } from "../../semantics/traces/counterexample.ts";
import { isSame } from "../../engine/states/quiescence.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { Moment } from "../../engine/evaluation/state-judge.ts";

/**
 * The rule of each enabled step that changes nothing. In rounds there is none: every turn passes to
 * the next node, which is a change.
 */
export const idleRules = (tables: Tables, { columns, moves }: Moment): readonly string[] => {
  if (tables.instance.inRounds) return [];
  const listed = moves
    .filter((move) => isSame(columns, move.columns))
    .map(({ action }) => firedBy(tables, action))
    .flatMap((event) => (event === null || event.written === null ? [] : [event.name]));
  return [...listed, ...unlisted(tables, columns)];
};

/** Most idle steps are not stored as actions of a list, but as rule numbers behind them. */
const unlisted = ({ lists, steps }: Tables, columns: readonly number[]): readonly string[] => {
  const numbers: number[] = [];
  for (let place = 0; place < lists.pool.firsts.length; place++) {
    const start = lists.listAt(place, columns);
    const { words } = lists.pool;
    for (let at = words[start + 1]!; at < words[start + 3]!; at += 2) numbers.push(words[at + 1]!);
  }
  const fired = numbers.filter((rule) => rule >= 0);
  if (fired.length === 0) return [];
  const { rules } = steps.coverage;
  return fired.map((rule) => rules[rule]!.rule);
};
