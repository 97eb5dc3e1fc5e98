/**
 * The reference explorer: a naive BFS over string keys, simple enough to serve as a test oracle.
 */
import type { Property, Scenario } from "../../models/language/protocol.ts";
import { conclude, firstViolation, type Judged } from "./conclude.ts";
import { isBrokenAtEnd, isBrokenBetween, isQuiescent, isSettledIn, isWithin } from "./judge.ts";
import { poolsOf, spentBetween } from "./reading/budgets.ts";
import { keyOfWorld, type System, type World } from "./semantics.ts";

export interface Answer {
  readonly verdict: string;
  readonly property: string | null;
  readonly states: number;
  readonly initial: number;
  readonly generated: number;
  readonly cut: number;
  readonly depth: number;
  /** The length of the shortest counterexample; null if there is none. */
  readonly length: number | null;
  /** The status of each property, and the BFS level on which it was first violated or met. */
  readonly properties: Readonly<Record<string, string>>;
  /** The action kinds that occurred in the search; `unsent` is a crash in the middle of a step. */
  readonly kinds: ReadonlySet<string>;
  /** The rules that were enabled in at least one expanded state. */
  readonly fired: readonly string[];
  /** Reasons why a pass is vacuous, such as unmet witnesses and unused fault budgets. */
  readonly vacuity: readonly string[];
}

interface Bounds {
  /** The maximum number of transitions, beyond which the search gives up. */
  readonly cap: number;
  /** Whether to continue after a violation. */
  readonly goOn?: boolean;
}

export const explore = (
  system: System,
  judged: Judged,
  scenario: Scenario,
  { cap, goOn = false }: Bounds,
): Answer | null => {
  const [inside, outside] = [new Set<string>(), new Set<string>()];
  const [fired, spent, kinds] = [new Set<string>(), new Set<string>(), new Set<string>()];
  const levels = new Map<string, number>();
  const judge = (level: number, isSettled: (property: Property) => boolean): void => {
    for (const [name, property] of Object.entries(judged))
      if (!levels.has(name) && isSettled(property)) levels.set(name, level);
  };
  const starts = new Set(system.initial.map(keyOfWorld));
  const initial = starts.size;
  let [generated, depth, frontier, rests] = [initial, 0, [] as World[], false];
  let arriving = [...system.initial];
  for (let level = 1; arriving.length > 0; level++) {
    for (const world of arriving) {
      const key = keyOfWorld(world);
      if (inside.has(key) || outside.has(key)) continue;
      const isInside = isWithin(system, scenario, world);
      (isInside ? inside : outside).add(key);
      if (isInside) frontier.push(world);
      judge(level, (property) => isSettledIn(system, property, world, isInside));
    }
    if (frontier.length > 0) depth = level;
    if (!goOn && firstViolation(judged, scenario, levels)) break;
    arriving = [];
    for (const world of frontier) {
      const actions = system.actions(world);
      rests ||= isQuiescent(system, world, actions);
      judge(level, (property) => isBrokenAtEnd(system, property, world, actions));
      for (const { kind, unsent, rule, next } of actions) {
        kinds.add(unsent === null ? kind : "unsent");
        if (rule) fired.add(rule);
        for (const pool of spentBetween(world.left, next.left)) spent.add(pool);
        judge(level + 1, (property) => isBrokenBetween(system, property, world, next));
      }
      arriving.push(...actions.map(({ next }) => next));
      generated += actions.length;
      if (generated > cap) return null;
    }
    frontier = [];
  }
  const isComplete = frontier.length === 0;
  const counts = { states: inside.size, initial, generated, cut: outside.size, depth };
  const leaves = [...outside].some((key) => !starts.has(key));
  const stays = [...inside].some((key) => !starts.has(key));
  const isCutOff = leaves && !stays;
  return {
    ...conclude(judged, scenario, {
      levels,
      isComplete,
      pools: poolsOf(scenario),
      spent,
      moves: generated > initial,
      isCutOff,
      isInside: inside.size > 0,
      rests,
    }),
    ...counts,
    fired: [...fired].toSorted(),
    kinds,
  };
};
