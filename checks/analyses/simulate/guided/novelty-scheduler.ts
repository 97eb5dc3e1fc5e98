/**
 * Draws runs that are guided by novelty. Plain random runs keep revisiting the same shallow
 * states. This scheduler instead sorts states into classes (`novelty.ts`), keeps one path to each
 * class (`archive.ts`), and repeats these steps, which make up one schedule:
 *
 * 1. Draw the stored path to a class that has rarely been visited.
 * 2. Extend the path by a few random steps (`phase.ts`).
 * 3. Offer the paths to the new states to the archives.
 *
 * For example, once any schedule has elected a second leader, that rare state becomes the start of
 * many more schedules.
 *
 * `docs/decisions/16-guided-simulation.md` has the reasons for this design.
 */
import type { Random } from "../../../base/random.ts";
import { PathArchive, type StoredPath } from "./archive.ts";
import type { Explorer } from "./explorer.ts";
import { Phase } from "./phase.ts";
import type { RunScheduler } from "./search.ts";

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
 * The fraction of random runs that look for liveness violations. Such a run is long enough to reach
 * a final state or complete a cycle, and avoids the goal of one liveness property.
 */
const LONG_SHARE = 1 / 64;
const LONG_PHASES = 10;
/**
 * The fraction of random runs that never step into an already visited state. The long runs that
 * look for liveness violations (`LONG_SHARE`) are not counted.
 */
const SELF_AVOIDING_SHARE = 7 / 8;

const acceptAny = (): boolean => true;

export class NoveltyScheduler implements RunScheduler {
  readonly #explorer: Explorer;
  readonly #random: Random;
  /**
   * The stored paths from which later runs start. There is an archive for each way of grouping
   * states into classes (`Novelty.classes`), and it keeps one path to each class.
   */
  readonly #archives: readonly PathArchive[];
  readonly #phase: Phase;
  /**
   * The hashes that classify the run's previous state, from coarse to fine (`Novelty.classes`). A
   * step that changes a hash has reached another kind of state, from which later runs may start.
   */
  readonly #previousClasses: number[] = [];
  /** Whether the current run may take the action that it has just tried. */
  #accept = acceptAny;
  #stepsLeft = 0;

  constructor(explorer: Explorer, random: Random) {
    this.#explorer = explorer;
    this.#random = random;
    this.#archives = explorer.novelty.classes.map(() => new PathArchive(random));
    this.#phase = new Phase(explorer.run, random, explorer.tables.instance.time !== null);
  }

  begin(): StoredPath {
    const start = this.#drawStart();
    const isLong = this.#random.next() < LONG_SHARE;
    this.#stepsLeft = PHASE_STEPS * (isLong ? LONG_PHASES : 1);

    if (isLong) this.#accept = this.#drawGoalFilter();
    else if (this.#random.next() < SELF_AVOIDING_SHARE)
      this.#accept = this.#explorer.run.markSuccessorVisited;
    else this.#accept = acceptAny;
    return start;
  }

  pick(): number {
    if (this.#stepsLeft === 0) return -1;
    if (this.#stepsLeft % PHASE_STEPS === 0) this.#phase.begin();
    this.#stepsLeft--;
    return this.#phase.pick(this.#accept);
  }

  /** Offers a path to the archives if its last step has led into another class of states. */
  visit(path: StoredPath, isNew: boolean): void {
    const { run, novelty } = this.#explorer;
    novelty.classify(run);
    for (let at = 0; at < novelty.classes.length; at++) {
      const hash = novelty.classes[at]!;
      if (isNew && (path.length === 0 || hash !== this.#previousClasses[at]))
        this.#archives[at]!.enter(hash, path);
      this.#previousClasses[at] = hash;
    }
  }

  /**
   * Draws the path that the next run extends: a stored path, a prefix of it, or an initial state.
   */
  #drawStart(): StoredPath {
    const random = this.#random;
    const archives = this.#archives;
    let path = random.next() < FRESH_SHARE ? null : archives[random.below(archives.length)]!.draw();
    if (path === null) return this.#explorer.startAt(random.below(this.#explorer.starts.length));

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
}
