/**
 * Picks the actions of one phase of a run. In a phase, messages arrive promptly, each timer,
 * request and fault has a random rate, and some nodes all but stand still: deep bugs need stretches
 * of steady progress, by different sets of nodes.
 */
import type { Random } from "../../../base/random.ts";
import { kindOf, type EncodedKind } from "../../../semantics/actions.ts";
import { shareOfElapse } from "../timing.ts";
import type { GuidedRun } from "./run.ts";

/** Actions other than deliveries weigh between 2^-bits and 1. */
const RATE_BITS = 8;
const FAULT_WEIGHT = 1 / 4;
const STALLED = { chance: 0.3, weight: 1e-3 } as const;

export class Phase {
  readonly #run: GuidedRun;
  readonly #random: Random;
  readonly #isTimed: boolean;
  /** By rule id or kind of action. Weights are drawn on first use, and so depend on no id. */
  readonly #rates = new Map<number | EncodedKind, number>();
  readonly #speeds: number[] = [];
  readonly #weights: number[] = [];

  constructor(run: GuidedRun, random: Random, isTimed: boolean) {
    this.#isTimed = isTimed;
    this.#run = run;
    this.#random = random;
  }

  /** Begins a new phase. */
  begin(): void {
    this.#rates.clear();
    this.#speeds.fill(0);
  }

  /**
   * Draws an action that changes the state, and leaves the run ready to `advance` by it.
   * @param isAllowed is asked about each successor that is drawn, until it accepts one.
   * @returns its number; -1 if there is none.
   */
  pick(isAllowed: () => boolean): number {
    const run = this.#run;
    const { count } = run.actions;
    const weights = this.#weights;
    for (let number = 0; number < count; number++) weights[number] = this.#weightOf(number);
    if (this.#isTimed) this.#shareElapses();
    for (let left = count; left > 0; left--) {
      const number = this.#random.weighted(weights, count);
      if (run.tryAction(number) && isAllowed()) return number;
      weights[number] = 0;
    }
    return -1;
  }

  /** Time passes at one rate, however many durations are enabled. They are listed longest first. */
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
    const speed = (this.#speeds[actions.actor(number)] ||=
      this.#random.next() < STALLED.chance ? STALLED.weight : 1);
    const kind = kindOf(actions.code(number));
    if (kind === "deliver" || kind === "discard" || kind === "lie" || kind === "turn") return speed;
    const isFault = actions.isFault(number);
    const rule = isFault ? -1 : actions.rule(number);
    const key = rule < 0 ? kind : rule;
    let rate = this.#rates.get(key);
    if (rate === undefined) this.#rates.set(key, (rate = 2 ** (-RATE_BITS * this.#random.next())));
    return speed * rate * (isFault ? FAULT_WEIGHT : 1);
  }
}
