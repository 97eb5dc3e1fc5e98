/** Coverage statistics of random schedules: states, rules, witnesses and lengths. */
import { firedBy } from "../../semantics/traces/counterexample.ts";
import type { Instance } from "../../model/instance.ts";
import { isWitness, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { isRetransmitting, isSame, mayEndIn } from "../../engine/states/quiescence.ts";
import type { Tables } from "../../engine/states/tables.ts";
import type { StateChecker, RunState } from "../../engine/evaluation/state-checker.ts";
import { MAX_STATES } from "../../results/constants.ts";
import type { RunCoverage } from "../../results/simulate-report.ts";
import { countFaultsAndLies } from "./shrink.ts";
import type { WalkedPath, PathWalker } from "./walker.ts";

export class Tally {
  /** Whether any visited state was quiescent, even if a fault followed. */
  hasSeenQuiescence = false;
  readonly #walker: PathWalker;
  readonly #stateChecker: StateChecker;
  readonly #states = new Set<string>();
  readonly #rules = new Map<string, number>();
  readonly #witnesses = new Map<string, number>();
  /** Histogram of schedule lengths. */
  readonly #lengths = new Map<number, number>();
  #ended = 0;
  #faultsAndLies = 0;
  #last: RunState | null = null;

  constructor(walker: PathWalker, stateChecker: StateChecker) {
    this.#walker = walker;
    this.#stateChecker = stateChecker;
    for (const rule of ruleNamesOf(walker.instance)) this.#rules.set(rule, 0);
    for (const name of witnessNamesOf(walker.properties)) this.#witnesses.set(name, 0);
  }

  /** Whether a state has been visited before. */
  readonly hasVisited = (columns: readonly number[]): boolean => this.#states.has(columns.join());

  /** Records a visited state and, if the state is new, the rules that stutter in it. */
  state(moment: RunState): void {
    const { columns } = moment;
    this.#last = moment;
    this.hasSeenQuiescence ||=
      this.#endsQuiescent() && !isRetransmitting(this.#walker.tables, columns);
    if (this.#states.size >= MAX_STATES || this.hasVisited(columns)) return;
    this.#states.add(columns.join());
    for (const rule of idleRules(this.#walker.tables, moment)) this.#count(this.#rules, rule);
  }

  /** Records a finished schedule. Call `state` for each of its states first. */
  run(path: WalkedPath, met: ReadonlySet<CheckedProperty>): void {
    const length = this.#walker.lengthOf(path);
    this.#lengths.set(length, (this.#lengths.get(length) ?? 0) + 1);
    this.#faultsAndLies += countFaultsAndLies(path);
    if (this.#endsQuiescent()) this.#ended++;
    for (const { name } of met) this.#count(this.#witnesses, name);
    for (const rule of this.#fired(path)) this.#count(this.#rules, rule);
  }

  get coverage(): RunCoverage {
    return {
      ...lengthsIn(this.#lengths),
      states: this.#states.size,
      ended: this.#ended,
      wrongs: this.#faultsAndLies,
      rules: [...this.#rules].map(([rule, times]) => ({ rule, times })),
      witnesses: [...this.#witnesses].map(([property, runs]) => ({ property, runs })),
    };
  }

  /**
   * Whether the last state is quiescent. A state outside the bounds never is, since the run could
   * continue.
   */
  #endsQuiescent(): boolean {
    if (this.#last === null) return false;
    const { columns, moves } = this.#last;
    return mayEndIn(this.#walker.tables, columns, moves) && !this.#stateChecker.isOutside(columns);
  }

  #count(counts: Map<string, number>, name: string): void {
    if (counts.has(name)) counts.set(name, counts.get(name)! + 1);
  }

  /**
   * Returns the rules that fired on a path. Synchronous paths are re-executed, since the memo
   * tables do not record rules.
   */
  #fired(path: WalkedPath): readonly string[] {
    const { instance, tables } = this.#walker;
    if (instance.inRounds)
      return this.#walker
        .traceOf(path)
        .steps.flatMap(({ rule, reads }) => [rule, ...reads.map((read) => read.rule)])
        .filter((rule) => rule !== null);
    return path.moves.flatMap(({ action }) => {
      const event = firedBy(tables, action);
      return event === null || event.written === null ? [] : [event.name];
    });
  }
}

export const ruleNamesOf = ({ model: { rules, joint } }: Instance): readonly string[] =>
  [...Object.entries(rules), ["joint", joint ?? {}] as const].flatMap(([role, table]) =>
    Object.keys(table).map((tag) => `${role}.${tag}`),
  );

export const witnessNamesOf = (properties: readonly CheckedProperty[]): readonly string[] =>
  properties.filter(isWitness).map(({ name }) => name);

/** @param lengths the number of schedules of each length. */
export const lengthsIn = (
  lengths: ReadonlyMap<number, number>,
): Pick<RunCoverage, "steps" | "shortest" | "median" | "longest"> => {
  const inOrder = [...lengths].toSorted(([a], [b]) => a - b);
  const runs = inOrder.reduce((sum, [, times]) => sum + times, 0);
  let before = 0;
  const median = inOrder.find(([, times]) => (before += times) >= runs / 2);
  return {
    steps: inOrder.reduce((sum, [length, times]) => sum + length * times, 0),
    shortest: inOrder[0]?.[0] ?? 0,
    median: median?.[0] ?? 0,
    longest: inOrder.at(-1)?.[0] ?? 0,
  };
};

/**
 * Returns the rule of each enabled stuttering step, which random schedules skip. Synchronous models
 * have none, since every step changes which node runs next.
 */
const idleRules = (tables: Tables, { columns, moves }: RunState): readonly string[] => {
  if (tables.instance.inRounds) return [];
  const listed = moves
    .filter((move) => isSame(columns, move.columns))
    .map(({ action }) => firedBy(tables, action))
    .flatMap((event) => (event === null || event.written === null ? [] : [event.name]));
  return [...listed, ...unlisted(tables, columns)];
};

/**
 * Returns the rules whose steps leave the state unchanged and are therefore cached only as rule
 * ids, not as transitions. Most stuttering steps are stored this way.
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
