/**
 * Picks the random actions of a guided run. A run is divided into phases, each with its own random
 * weights: messages arrive promptly, each timer, request and fault has a random rate, and some
 * nodes are almost stalled. Deep bugs need such stretches of steady progress, by different sets of
 * nodes.
 */
import type { Random } from "../../../base/random.ts";
import { kindOf, type EncodedKind } from "../../../semantics/actions.ts";
import { shareOfElapse } from "../timing.ts";
import type { GuidedRun } from "./run.ts";

/**
 * The random weight of a timer, request or fault is drawn between 2^-RATE_BITS and 1. A delivery
 * has weight 1.
 */
const RATE_BITS = 8;
const FAULT_WEIGHT = 1 / 4;
/**
 * In each phase of a random run, a node is slowed almost to a halt with probability `chance`. The
 * weights of its actions in the random choice are then multiplied by `weight`.
 */
const STALLED = { chance: 0.3, weight: 1e-3 } as const;

/** Draws the factor by which the weights of a node's actions are multiplied in a phase. */
export const drawSpeed = (random: Random): number =>
  random.next() < STALLED.chance ? STALLED.weight : 1;

/** Draws the weight of a timer, request or fault for a phase. */
export const drawRate = (random: Random): number => 2 ** (-RATE_BITS * random.next());

export class Phase {
  readonly #run: GuidedRun;
  readonly #random: Random;
  readonly #isTimed: boolean;
  /**
   * How likely the random run currently is to pick each rule (by id) or kind of action, as a
   * relative weight. Each weight is drawn at its first use, so that the run does not depend on the
   * rules' ids.
   */
  readonly #rates = new Map<number | EncodedKind, number>();
  /**
   * For each node, a random factor that scales the chance of picking its actions. A tiny factor
   * almost stalls the node. An entry is 0 or absent until it is drawn.
   */
  readonly #speeds: number[] = [];
  readonly #weights: number[] = [];

  constructor(run: GuidedRun, random: Random, isTimed: boolean) {
    this.#isTimed = isTimed;
    this.#run = run;
    this.#random = random;
  }

  /**
   * Begins a new phase: a stretch of steps whose actions are picked with the same random weights.
   * It discards the old weights, and new weights are drawn at their first use.
   */
  begin(): void {
    this.#rates.clear();
    this.#speeds.fill(0);
  }

  /**
   * Draws an action that `run.tryAction` counts as a step. The caller takes it with
   * `run.advance()`.
   * @param accept is called after each drawn action has been tried. If it returns false, another
   * action is drawn.
   * @returns the index of the action among the enabled actions, or -1 if none is accepted.
   */
  pick(accept: () => boolean): number {
    const run = this.#run;
    const { count } = run.actions;
    const weights = this.#weights;
    for (let number = 0; number < count; number++) weights[number] = this.#weightOf(number);
    if (this.#isTimed) this.#shareElapses();

    for (let left = count; left > 0; left--) {
      const number = this.#random.weighted(weights, count);
      if (run.tryAction(number) && accept()) return number;
      weights[number] = 0;
    }
    return -1;
  }

  /**
   * Divides one weight among all actions that let time pass, so that the chance of time passing
   * does not grow with the number of possible durations. The first of these actions has the longest
   * duration and gets half of the weight, since timing bugs occur at deadlines.
   */
  #shareElapses(): void {
    const { actions } = this.#run;
    const elapses: number[] = [];
    for (let number = 0; number < actions.count; number++)
      if (kindOf(actions.code(number)) === "elapse") elapses.push(number);
    for (const [at, number] of elapses.entries())
      this.#weights[number]! *= shareOfElapse(at === 0, elapses.length);
  }

  #weightOf(number: number): number {
    const { actions } = this.#run;
    const actor = actions.actor(number);
    this.#speeds[actor] ||= drawSpeed(this.#random);
    const speed = this.#speeds[actor];
    const kind = kindOf(actions.code(number));
    if (kind === "deliver" || kind === "discard" || kind === "lie" || kind === "turn") return speed;

    const isFault = actions.isFault(number);
    const rule = isFault ? -1 : actions.rule(number);
    const key = rule < 0 ? kind : rule;
    let rate = this.#rates.get(key);
    if (rate === undefined) {
      rate = drawRate(this.#random);
      this.#rates.set(key, rate);
    }
    return speed * rate * (isFault ? FAULT_WEIGHT : 1);
  }
}
