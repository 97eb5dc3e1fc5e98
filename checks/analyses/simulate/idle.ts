/**
 * Finds rules that are enabled in a state but leave it unchanged. Random schedules skip such
 * stuttering steps.
 */
import { firedBy } from "../../semantics/traces/counterexample.ts";
import { isSame } from "../../engine/states/quiescence.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { RunState } from "../../engine/evaluation/state-checker.ts";

/**
 * Returns the rule of each enabled stuttering step. Synchronous models have none, since passing the
 * turn to the next node changes the state.
 */
export const idleRules = (tables: Tables, { columns, moves }: RunState): readonly string[] => {
  if (tables.instance.inRounds) return [];
  const listed = moves
    .filter((move) => isSame(columns, move.columns))
    .map(({ action }) => firedBy(tables, action))
    .flatMap((event) => (event === null || event.written === null ? [] : [event.name]));
  return [...listed, ...unlisted(tables, columns)];
};

/**
 * Returns the stuttering rules that a transition list stores only as rule ids after its actions,
 * which is the common case.
 */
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
