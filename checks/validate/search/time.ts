/**
 * Computes how much time may pass at a node before a step. Time only runs down that node's
 * countdowns, so each node has a separate clock, and the clocks of different nodes are never
 * compared.
 *
 * Rules are opaque functions, so the search cannot solve for the time at which a rule is enabled.
 * Instead, a step is tried at a few instants: around its line's timestamp or, without a timestamp,
 * at every whole unit. An instant is represented by the node's state and clock at that time.
 */
import { equal } from "../../../models/language/protocol.ts";
import { type AnyRule, outcomesOfRule } from "../../model/apply.ts";
import type { Node } from "../../model/instance.ts";
import type { Input } from "../../model/instance/inputs.ts";
import { mapCountdowns, runDown, runningCountdownsIn } from "../../model/schema/countdowns.ts";
import { timeLeftOf } from "../../semantics/time/clock.ts";
import { isEvent } from "../lines/handlers.ts";
import { isTimeless, type Line } from "../lines/line.ts";
import { type LogTime, GRAIN } from "../lines/times.ts";
import type { LocalState, NodeClock, StepChain, TakenStep } from "./steps.ts";

const NOTHING_DUE: NodeClock["due"] = new Map();

export class NodeTime {
  readonly #node: Node;
  readonly #time: LogTime;
  /**
   * A step that the log omits may start a countdown, such as a lease, at an unknown time. The
   * search tries several start times, this far apart. The value is about the tolerated error of
   * timestamps, clamped to between 1/16 and 1 times the model's time resolution.
   */
  readonly #spacing: number;

  constructor(node: Node, time: LogTime) {
    this.#node = node;
    this.#time = time;

    const { resolution, slack } = time;
    const power = Math.floor(Math.log2(slack / resolution));
    this.#spacing = resolution * 2 ** Math.min(0, Math.max(-4, power));
  }

  /**
   * Returns the node's state, with its countdowns advanced, at each time at which a log line may
   * have happened, the likeliest first.
   */
  instantsOfLine(from: LocalState, line: Line): readonly LocalState[] {
    const { slack } = this.#time;
    const { state, clock } = from;
    const { time, steps } = line;
    if (time === null)
      return steps.every(isTimeless) ? [from] : this.instantsOfUnlogged({ state }, null);
    if (clock !== undefined && !line.resetsClock) return this.instantsAround(from, time, slack);

    const spacing = this.#spacing;
    const longest = Math.max(0, ...runningCountdownsIn(this.#node.shape, state));
    return multiplesOf(spacing, 0, longest + spacing).map((duration) => ({
      state: runDown(this.#node.shape, state, duration),
      clock: { now: time, due: NOTHING_DUE },
    }));
  }

  /**
   * Returns the node's state at those times within `slack` of the timestamp `time` at which rules
   * may behave differently, such as when a countdown expires. The nearest time comes first.
   */
  instantsAround(from: LocalState, time: number, slack: number): readonly LocalState[] {
    const logged = time - from.clock!.now;
    const min = Math.max(0, logged - slack);
    const max = logged + slack;
    if (max < 0) return [];

    const bounds = this.#unitBoundaries(from.state, min, max);
    const isRunning = runningCountdownsIn(this.#node.shape, from.state).length > 0;
    const near = isRunning
      ? [min, max, ...bounds.flatMap((at) => [at - GRAIN, at, at + GRAIN])]
      : [];
    const { isDiscrete, resolution } = this.#time;
    const durations = isDiscrete
      ? [...bounds, ...multiplesOf(resolution, logged - resolution, logged + resolution), 0]
      : [Math.max(0, logged), ...near];
    return [...new Set(durations)]
      .filter((at) => at >= min && at <= max)
      .toSorted((a, b) => Math.abs(a - logged) - Math.abs(b - logged))
      .map((duration) => this.#elapse(from, duration));
  }

  /**
   * The log gives no time for some steps, so the search tries several times. Returns the node's
   * state at each candidate time, earliest first, with its countdowns reduced accordingly.
   * @param until the timestamp of the node's next log line; null if it is unknown.
   */
  instantsOfUnlogged(from: LocalState, until: number | null): readonly LocalState[] {
    const { resolution, longest, slack, isDiscrete } = this.#time;
    const gap = until === null || from.clock === undefined ? Infinity : until - from.clock.now;
    const last = isDiscrete ? gap - (gap % resolution) : gap;
    // The step, whose time is unknown, may start a countdown such as a lease. What remains of the
    // countdown at the node's next log line depends on when it started. So also try evenly spaced
    // times before that line, as far back as the longest countdown.
    const starts = gap === Infinity ? [] : multiplesOf(this.#spacing, 0, Math.min(last, longest));
    const durations = [0, ...this.#unitBoundaries(from.state, 0, gap + slack)];
    return [...new Set([...durations, ...starts.map((before) => last - before)])]
      .toSorted((a, b) => a - b)
      .map((duration) => this.#elapse(from, duration));
  }

  /**
   * Returns a timer that was overdue at a step, and whose firing would have changed the messages
   * that the step sends; null if there is none. Real timers always fire somewhat late, so lateness
   * is an error only if it has such a visible effect.
   */
  overdueAt(taken: TakenStep, time: number): { timer: Input; since: number } | null {
    const { handler, before, event, clock } = taken;
    if (clock === undefined || handler === null || !isEvent(handler)) return null;
    if (this.#node.faults.pause >= 0) return null;

    const ownDueTimes = [...clock.due].flatMap(([{ tag }, since]) =>
      tag === handler.tag ? [since] : [],
    );
    const sendsIn = (state: object) =>
      this.#fire(handler.rules[0]!, state, event, handler.name).map(({ outcome }) => outcome.sends);
    for (const [timer, since] of clock.due) {
      if (Math.min(time, ...ownDueTimes) - since <= this.#time.slack) continue;
      const fired = this.#fireIfDue(timer, before);
      const isVisible = (state: object): boolean => !equal(sendsIn(before), sendsIn(state));
      if (fired.length > 0 && fired.every(isVisible)) return { timer, since };
    }
    return null;
  }

  /**
   * Removes redundant candidates (`chains`) for a node's next steps. A candidate is redundant if
   * another reaches the same state just by waiting. For example, a candidate that ends at time 1
   * with 5 s left on a lease covers an otherwise equal candidate that ends at time 3 with 3 s left.
   * @param keyOf identifies a chain by its messages and state.
   * @param isNear whether the chains were tried at different times around one timestamp.
   * Differences within the tolerated error of timestamps are then ignored too.
   */
  dropRedundant(
    chains: readonly StepChain[],
    keyOf: (chain: StepChain) => string,
    isNear: boolean,
  ): readonly StepChain[] {
    if (chains.length < 2) return chains;

    const groups = new Map<string, TimedChain[]>();
    const kept: TimedChain[] = [];
    let last: { effect: unknown; key: string } | undefined;
    for (const chain of chains) {
      const lefts: number[] = [];
      const state = mapCountdowns(this.#node.shape, chain.state, (left) => {
        lefts.push(left);
        return 0;
      });
      const next = { path: chain, lefts, now: chain.clock?.now };

      // Group the candidates by their messages and resulting state, ignoring countdowns. `keyOf` is
      // slow, so the previous candidate's key is reused if the two differ only in timing, as they
      // usually do.
      const effect = [state, chain.taken.map(({ received, sends }) => [received, sends])];
      if (!equal(last?.effect, effect))
        last = { effect, key: keyOf({ taken: chain.taken, state }) };
      const group = groups.getOrInsertComputed(last!.key, () => []);

      const others = isNear ? group : group.slice(-1);
      if (others.some((other) => leadsTo(other, next))) continue;
      const later = isNear ? others.find((other) => leadsTo(next, other)) : undefined;
      if (later !== undefined) Object.assign(later, next);
      else if (!isNear || !others.some((other) => this.#subsumes(other, next)))
        for (const list of [group, kept]) list.push(next);
    }
    return kept.map(({ path: chain }) => chain);
  }

  /**
   * Timestamps are inexact, so a log line's steps are tried at several times. Returns whether the
   * attempt `other` is so similar to `nearer`, which is closer to the timestamp, that it can be
   * dropped. Each resulting countdown must meet two conditions:
   * - its two values differ by no more than the times of the two attempts do;
   * - if `other` is the earlier attempt, both values round up to the same multiple of the model's
   *   time resolution.
   */
  #subsumes(nearer: TimedChain, other: TimedChain): boolean {
    const shift = other.now! - nearer.now!;
    const unitOf = (left: number) => Math.ceil(left / this.#time.resolution);
    return nearer.lefts.every((left, at) => {
      const otherLeft = other.lefts[at]!;
      return (
        Math.abs(left - otherLeft) <= Math.abs(shift) &&
        (shift > 0 || unitOf(left) === unitOf(otherLeft))
      );
    });
  }

  /**
   * Lists the waiting times, from `min` to `max`, that bring one of the state's countdowns to a
   * multiple of the model's time resolution. With resolution 1 and 2.3 left, these are 0.3, 1.3 and
   * 2.3.
   */
  #unitBoundaries(state: object, min: number, max: number): readonly number[] {
    return [...new Set(runningCountdownsIn(this.#node.shape, state))].flatMap((left) =>
      multiplesOf(this.#time.resolution, Math.max(0, left - max), left - min).map(
        (to) => left - to,
      ),
    );
  }

  #elapse({ state: earlier, clock }: LocalState, duration: number): LocalState {
    const node = this.#node;
    const state = duration === 0 ? earlier : runDown(node.shape, earlier, duration);
    if (clock === undefined) return { state };

    const due = new Map<Input, number>();
    for (const timer of node.inputs) {
      if (this.#fireIfDue(timer, state).length === 0) continue;
      const left = Math.min(timeLeftOf(node, timer, earlier), duration);
      due.set(timer, left > 0 ? clock.now + left : (clock.due.get(timer) ?? clock.now));
    }
    return { state, clock: { now: clock.now + duration, due } };
  }

  /**
   * Returns the state after each outcome of a timer; none unless it is due and enabled.
   */
  #fireIfDue(timer: Input, state: object): readonly object[] {
    if (timeLeftOf(this.#node, timer, state) > 0) return [];
    return this.#fire(timer.rule, state, timer.payload, timer.name).map(
      ({ outcome }) => outcome.state,
    );
  }

  #fire(rule: AnyRule, state: object, event: object, name: string) {
    return outcomesOfRule(rule, state, event, this.#node.context, { rule: name });
  }
}

/**
 * A candidate sequence of one node's steps (`path`), with the timing after its last step: the time
 * left on each countdown (`lefts`), and the node's clock (`now`).
 */
interface TimedChain {
  path: StepChain;
  lefts: readonly number[];
  now: number | undefined;
}

/**
 * Whether a node gets from the countdowns and clock of `from` to those of `to` just by waiting. For
 * example, waiting 2 units turns the countdowns [5, 1] into [3, 0].
 */
const leadsTo = (from: TimedChain, to: TimedChain): boolean => {
  const duration =
    from.now === undefined
      ? Math.max(0, ...from.lefts.map((left, at) => left - to.lefts[at]!))
      : to.now! - from.now;
  return (
    duration >= 0 && from.lefts.every((left, at) => Math.max(0, left - duration) === to.lefts[at])
  );
};

const multiplesOf = (step: number, min: number, max: number): readonly number[] => {
  const first = Math.ceil(min / step);
  return Array.from({ length: Math.floor(max / step) - first + 1 }, (_, at) => (first + at) * step);
};

/** A state with its countdowns rounded for display. */
export const withRoundCountdowns = ({ shape }: Node, state: object): object =>
  mapCountdowns(shape, state, (left) => Number(left.toFixed(2)));
