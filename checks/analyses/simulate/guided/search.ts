/**
 * A random search that is guided by novelty. Plain random runs keep revisiting the same shallow
 * states. This search instead sorts states into classes (`novelty.ts`), keeps one path to each
 * class (`archive.ts`), and repeats these steps, which make up one schedule:
 *
 * 1. Draw the stored path to a class that has rarely been visited.
 * 2. Extend the path by a few random steps (`phase.ts`), and check each new state (`run.ts`).
 * 3. Offer the paths to the new states to the archives.
 *
 * For example, once any schedule has elected a second leader, that rare state becomes the start of
 * many more schedules.
 *
 * The search depends only on its PRNG stream, never on what the engine has memoised, so a seed
 * gives the same result in every process. `docs/decisions/16-guided-simulation.md` has the reasons
 * for this design.
 */
import { increase } from "../../../base/collections.ts";
import type { Random } from "../../../base/random.ts";
import { charge } from "../../../engine/memos/work-meter.ts";
import { isRetransmitting } from "../../../engine/states/quiescence.ts";
import { noCounts, type ScheduleCounts } from "../coverage.ts";
import { raiseSpending, recordSpending } from "../spending.ts";
import { actionIndicesOf, PathArchive, type StoredPath } from "./archive.ts";
import type { Explorer } from "./explorer.ts";
import { Phase } from "./phase.ts";

/** A path that violates a property. */
export interface ViolatingPath {
  readonly property: string;
  /** The index of the initial state, followed by each action's index among the enabled actions. */
  readonly numbers: readonly number[];
}

/**
 * A run picks its actions with random weights, and draws new weights after this many steps (a
 * phase). Most runs extend a path from an earlier run by one phase.
 */
const PHASE_STEPS = 20;
/**
 * The fraction of random runs that begin in an initial state instead of extending a stored path.
 */
const FRESH_SHARE = 1 / 32;
/**
 * The fraction of random runs that branch off at a random point of their stored path instead of its
 * end. An earlier choice on the path may have ruled out the bug, in a way that no property
 * observes.
 */
const BRANCHING_SHARE = 1 / 2;
/**
 * The fraction of random runs that probe for liveness violations. A probe is long enough to reach a
 * final state or complete a cycle, and avoids the goal of one liveness property.
 */
const PROBE_SHARE = 1 / 64;
const PROBE_PHASES = 10;
/**
 * The fraction of random runs that never step into an already visited state. The long runs that
 * look for liveness violations (`PROBE_SHARE`) are not counted.
 */
const SELF_AVOIDING_SHARE = 7 / 8;
/** The units charged to the work meter for entering a state. Each enabled action adds one more. */
const STATE_COST = 32;

const acceptAny = (): boolean => true;

export class GuidedSearch {
  readonly #explorer: Explorer;
  readonly #random: Random;
  readonly #maxLength: number;
  /**
   * The stored paths from which later runs start. There is an archive for each way of grouping
   * states into classes (`Novelty.classes`), and it keeps one path to each class.
   */
  readonly #archives: readonly PathArchive[];
  readonly #phase: Phase;
  readonly #counts = noCounts();
  readonly #timesByRule: number[] = [];
  /**
   * For each reachability goal, the index of the last run that met it, so that a run counts once.
   */
  readonly #metBy: number[];
  /**
   * The hashes that classify the run's previous state, from coarse to fine (`Novelty.classes`). A
   * step that changes a hash has reached another kind of state, from which later runs may start.
   */
  readonly #previousClasses: number[] = [];
  /** The current run as far as it is recorded, and the action that it is taking; -1 for none. */
  #current: StoredPath | null = null;
  #takenAction = -1;

  /** @param maxLength the maximum number of steps from an initial state. */
  constructor(explorer: Explorer, random: Random, maxLength: number) {
    explorer.forgetStates();
    this.#explorer = explorer;
    this.#random = random;
    this.#maxLength = maxLength;
    this.#archives = explorer.novelty.classes.map(() => new PathArchive(random));
    this.#phase = new Phase(explorer.run, random, explorer.tables.instance.time !== null);
    this.#metBy = explorer.run.witnesses.map(() => -1);
  }

  get schedules(): number {
    return this.#counts.schedules;
  }

  /** The number of distinct states visited. */
  get states(): number {
    return this.#explorer.run.states;
  }

  get counts(): ScheduleCounts {
    const { tables, run } = this.#explorer;
    const fired = tables.steps.coverage.rules.map(
      ({ rule }, id) => [rule, this.#timesByRule[id] ?? 0] as const,
    );
    return { ...this.#counts, states: run.states, rules: new Map(fired) };
  }

  /** The current run, in the format of `ViolatingPath.numbers`; empty before the first run. */
  get currentNumbers(): readonly number[] {
    if (this.#current === null) return [];
    return [
      ...actionIndicesOf(this.#current),
      ...(this.#takenAction < 0 ? [] : [this.#takenAction]),
    ];
  }

  /** Extends a stored path by random steps, and returns the violation that this finds, or null. */
  play(): ViolatingPath | null {
    const { run } = this.#explorer;
    const random = this.#random;
    const start = this.#drawStart();
    const isProbe = random.next() < PROBE_SHARE;
    let accept = acceptAny;
    if (isProbe) accept = this.#drawGoalFilter();
    else if (random.next() < SELF_AVOIDING_SHARE) accept = run.markSuccessorVisited;
    const end = Math.min(
      this.#maxLength,
      start.length + PHASE_STEPS * (isProbe ? PROBE_PHASES : 1),
    );

    this.#current = start;
    this.#takenAction = -1;
    run.resume(start);
    let path = this.#record(start.before, start.number, start.length === 0);
    while (run.violation === null && run.length < end) {
      if ((run.length - start.length) % PHASE_STEPS === 0) this.#phase.begin();
      const number = this.#phase.pick(accept);
      if (number < 0) break;
      this.#countAction(number);
      this.#takenAction = number;
      run.advance();
      path = this.#record(path, number, true);
      this.#current = path;
      this.#takenAction = -1;
    }

    this.#counts.schedules++;
    if (run.isQuiescent) this.#counts.ended++;
    increase(this.#counts.lengths, run.length);
    const { instance, environment, cells } = this.#explorer.tables;
    const { left } = environment.value(run.state[cells.length]!);
    recordSpending(this.#counts.spending, instance, left);

    if (run.violation === null && run.isOutside) path = path.before ?? path;
    if (run.violation === null) return this.#findUnreachableGoal(path);
    return { property: run.violation.property.name, numbers: actionIndicesOf(path) };
  }

  /**
   * Draws the path that the next run extends: a stored path, a prefix of it, or an initial state.
   */
  #drawStart(): StoredPath {
    const random = this.#random;
    const archives = this.#archives;
    let path = random.next() < FRESH_SHARE ? null : archives[random.below(archives.length)]!.draw();
    if (path === null) {
      const initial = random.below(this.#explorer.starts.length);
      return { ...this.#explorer.startAt(initial), before: null, number: initial };
    }

    const length = path.length - (random.next() < BRANCHING_SHARE ? random.below(path.length) : 0);
    while (path.length > length) path = path.before!;
    return path;
  }

  /**
   * Returns a filter for actions that steers a run towards violating a randomly chosen liveness
   * property. For P ~> Q, while the run waits for Q, the filter rejects every action that would
   * make Q true.
   */
  #drawGoalFilter(): () => boolean {
    const { run } = this.#explorer;
    const at = this.#random.below(run.obligations.length);
    return () => run.pending[at] !== true || !run.wouldHold(run.obligations[at]!.holds);
  }

  /** Adds an action that is about to be taken to the counts of steps, rules and faults. */
  #countAction(number: number): void {
    const { actions } = this.#explorer.run;
    const rule = actions.rule(number);
    if (rule >= 0) this.#timesByRule[rule] = (this.#timesByRule[rule] ?? 0) + 1;
    this.#counts.faultsAndLies += actions.faultsAndLies(number);
    this.#counts.steps++;
    const spends = actions.spends(number);
    if (spends !== undefined)
      for (const pool of spends) raiseSpending(this.#counts.spending, pool, 1);
  }

  /**
   * Extends the path `before` by the action just taken (`number`), and returns the new path. If the
   * action has led into another class of similar states, the path may be stored, so that later
   * random runs can start from its end.
   * @param isOffered whether the path may be stored; false if it was just drawn from the stored
   * paths.
   */
  #record(before: StoredPath | null, number: number, isOffered: boolean): StoredPath {
    const { run, novelty } = this.#explorer;
    const { length, pending, monitors } = run;
    const path = { state: run.state.slice(), length, pending, monitors, before, number };
    if (run.violation === null) charge(STATE_COST + run.actions.count);
    if (run.isOutside) return path;
    this.#countState();
    if (length === this.#maxLength || run.actions.count === 0) return path;

    novelty.classify(run);
    for (let at = 0; at < novelty.classes.length; at++) {
      const hash = novelty.classes[at]!;
      if (isOffered && (length === 0 || hash !== this.#previousClasses[at]))
        this.#archives[at]!.enter(hash, path);
      this.#previousClasses[at] = hash;
    }
    return path;
  }

  /**
   * Updates the coverage report for the current state. Counts the `sometimes` goals that the state
   * meets. Marks a liveness property as tested if the run has met the goal of an `eventually`, or
   * if a fair run could now loop or stay idle forever.
   */
  #countState(): void {
    const { run, tables } = this.#explorer;
    const counts = this.#counts;
    counts.hasSeenQuiescence ||= run.isQuiescent && !isRetransmitting(tables, run.state);
    if (run.isNew) run.actions.countStuttering(this.#timesByRule);

    for (let at = 0; at < run.witnesses.length; at++) {
      const { property, holds } = run.witnesses[at]!;
      if (this.#metBy[at] === counts.schedules || !holds()) continue;
      this.#metBy[at] = counts.schedules;
      increase(counts.witnesses, property.name);
    }

    for (let at = 0; at < run.obligations.length; at++)
      if (run.pending[at]) counts.triggered.add(run.obligations[at]!.property.name);
    for (let at = 0; at < run.formulas.length; at++)
      run.monitors[at]!.countTriggers(run.formulas[at]!.property.name, counts.triggered);

    for (const obligation of run.violation === null ? run.obligations : []) {
      const { name } = obligation.property;
      if (!counts.decided.has(name) && run.decides(obligation)) counts.decided.add(name);
    }
    for (const { property } of run.violation === null ? run.formulas : [])
      if (!counts.decided.has(property.name) && run.mayRepeat) counts.decided.add(property.name);
  }

  /**
   * Checks the `alwaysPossible` properties, and returns the first violation or null. For each
   * property, it takes the path's last state that satisfies the premise, and searches from there
   * for the goal. To bound the cost, a property is skipped while its searches have taken more steps
   * than all random runs together.
   */
  #findUnreachableGoal(wholePath: StoredPath): ViolatingPath | null {
    for (const search of this.#explorer.goalSearches) {
      if (search.work > this.#counts.steps) continue;
      let path: StoredPath | null = wholePath;
      while (path !== null && !search.checkPremise(path.state)) path = path.before;
      if (path === null) continue;

      const result = search.searchFrom(path.state);
      if (result === "unreachable")
        return { property: search.property.name, numbers: actionIndicesOf(path) };
      this.#counts[result === "open" ? "open" : "decided"].add(search.property.name);
    }
    return null;
  }
}
