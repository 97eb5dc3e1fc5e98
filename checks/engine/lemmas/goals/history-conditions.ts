/**
 * Says which steps the nodes must take, and which they must avoid, for the history variable to end
 * with some values. An *effect* is a set of groups of steps that change each value alike.
 */
import { getOrCreate, groupedBy, increase, range } from "../../../base/collections.ts";
import { combinations } from "../../../base/combinatorics.ts";
import type { Field } from "../../../model/schema/shape.ts";
import type { AtomId } from "../local-system.ts";
import { forEachLocalEdge, NoGoals } from "./described-system.ts";
import type { AtomCondition, GoalContext } from "./goal-context.ts";
import type { StepGroup } from "./recorded-steps.ts";

const MAX_PATHS = 50_000;
const MAX_WAYS_TO_AVOID = 100;

export interface HistoryGraph {
  /** The first value is the initial one. Null stands for a recorder that has failed. */
  readonly values: readonly (object | null)[];
  readonly groups: readonly StepGroup[];
  /** For each group of steps and each value, the next value. */
  readonly next: readonly (readonly number[])[];
  /** The fields by which values are not told apart. */
  readonly ignored: readonly Field[];
}

export const historyTooLarge = (): NoGoals =>
  new NoGoals("reads a history with too many values; write it with facts and consistent");

/** Adds a bit set to an antichain of minimal sets. Returns false if it contains one of them. */
const addMinimal = (sets: Set<bigint>, added: bigint): boolean => {
  for (const known of sets)
    if ((known & added) === known) return false;
    else if ((known & added) === added) sets.delete(known);
  sets.add(added);
  return true;
};

interface Effect {
  readonly bit: bigint;
  readonly groups: readonly StepGroup[];
  readonly next: readonly number[];
}

const stepsByNode = (groups: readonly StepGroup[]) =>
  [...groupedBy(groups, ({ node }) => node)].map(([node, own]) => ({
    node,
    steps: own.flatMap(({ steps }) => steps),
  }));

export class HistoryConditions {
  readonly #context: GoalContext;
  readonly #effects: readonly Effect[];
  /** For each value, the minimal sets of effects on a path to it. */
  readonly #ways: readonly Set<bigint>[];
  /** For each value, the effects on any path to it. */
  readonly #possible: bigint[];
  readonly #takers = new Map<Effect, readonly AtomId[]>();

  /** @throws NoGoals */
  constructor(context: GoalContext, { values, groups, next }: HistoryGraph) {
    this.#context = context;
    const alike = groupedBy(range(groups.length), (at) => next[at]!.join());
    this.#effects = [...alike.values()].map((members, at) => ({
      bit: 1n << BigInt(at),
      groups: members.map((member) => groups[member]!),
      next: next[members[0]!]!,
    }));
    this.#ways = values.map((_, id) => new Set(id === 0 ? [0n] : []));
    this.#possible = values.map(() => 0n);
    this.#findWays();
    this.#findPossible();
  }

  /** What is true of each run in which the history ever has one of some values. */
  reaching(ids: readonly number[]): AtomCondition {
    const { facts } = this.#context;
    const takersOf = (effect: Effect) =>
      getOrCreate(this.#takers, effect, () =>
        stepsByNode(effect.groups).map(({ node, steps }) => facts.fact(node, "takes", steps)),
      );
    // Naming the nodes helps the solver, but multiplies the goals.
    const named = (atoms: readonly AtomId[], at: number) =>
      at < 2 ? atoms : [facts.atLeast(1, atoms)];
    return this.#minimal(ids.flatMap((id) => [...this.#ways[id]!])).flatMap((way) => [
      ...combinations(way.map(takersOf).map(named)),
    ]);
  }

  /** What is true of each run whose history ends with one of some values. */
  endingAt(ids: readonly number[]): AtomCondition {
    const reaching = this.reaching(ids);
    const absent = this.#minimal(ids.map((id) => ~this.#possible[id]!));
    if (absent.length > MAX_WAYS_TO_AVOID) return reaching;
    const avoiding = absent.map((effects) => this.#avoiding(effects));
    return reaching.flatMap((taken) => avoiding.map((avoided) => [...taken, ...avoided]));
  }

  /** Several edges may join two vertices. The step is avoided only if all of them are. */
  #avoiding(effects: readonly Effect[]): readonly AtomId[] {
    const { system, statesOf, facts, poll } = this.#context;
    return stepsByNode(effects.flatMap(({ groups }) => groups)).flatMap(({ node, steps }) => {
      poll();
      if (!facts.canAvoid(node)) return [];
      const size = statesOf(node).length;
      const others = new Map<number, number>();
      for (const step of steps) increase(others, step, -1);
      forEachLocalEdge(system.nodes[node]!.graph, (from, to) => {
        if (others.has(from * size + to)) increase(others, from * size + to);
      });
      const avoided = steps.filter((step) => others.get(step) === 0);
      return avoided.length === 0 ? [] : [facts.fact(node, "avoids", avoided)];
    });
  }

  #minimal(sets: readonly bigint[]): readonly (readonly Effect[])[] {
    const minimal = new Set<bigint>();
    for (const set of sets) addMinimal(minimal, set);
    return [...minimal].map((set) => this.#effects.filter(({ bit }) => (set & bit) !== 0n));
  }

  #findWays(): void {
    const queue: (readonly [number, bigint])[] = [[0, 0n]];
    for (const [at, [id, taken]] of queue.entries()) {
      if (at % 64 === 0) this.#context.poll();
      if (queue.length > MAX_PATHS) throw historyTooLarge();
      for (const { bit, next } of this.#effects)
        if (addMinimal(this.#ways[next[id]!]!, taken | bit)) queue.push([next[id]!, taken | bit]);
    }
  }

  #findPossible(): void {
    const possible = this.#possible;
    const pending = new Set([0]);
    for (const id of pending) {
      pending.delete(id);
      for (const { bit, next } of this.#effects) {
        const to = next[id]!;
        const more = possible[to]! | possible[id]! | bit;
        if (more !== possible[to]) pending.add(to);
        possible[to] = more;
      }
    }
  }
}
