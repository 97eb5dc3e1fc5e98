/**
 * Generates the conformance test cases of a model with time. Besides the cases of `ActionsWalk`, it
 * tests each duration that may elapse, and events at the instants that the search jumps over.
 *
 * In the model, a countdown of 0 does not say how long ago it expired. An implementation that
 * stores timestamps does know, and may confuse `<` with `<=`. So such states are tested both at the
 * instant of expiry and long afterwards.
 */
import type { Loss } from "../../impl/adapter.ts";
import { PairMap } from "../base/memory/pair-map.ts";
import type { Search } from "../engine/search/search.ts";
import type { Node } from "../model/instance.ts";
import { runningCountdownsIn } from "../model/schema/countdowns.ts";
import { driftOf } from "../semantics/actions.ts";
import { ActionsWalk, inputStimuli } from "./actions-walk.ts";
import { addPair, type CoveredPairs, emptyCoveredPairs } from "./covered-pairs.ts";
import { afterElapse, elapseEvent, hasClock, TIME_STEP } from "./clocks.ts";
import { type ExpectedStep, type TestCase, withEvents } from "./test-cases.ts";

/**
 * A second way to reach the local state `local`: the path to the explored state `row`, followed by
 * a wait of `duration`. The events of the local state are tested again after this detour.
 */
interface Detour {
  readonly row: number;
  readonly node: Node;
  readonly duration: number;
  readonly local: number;
}

/**
 * What a test does after it has advanced a node's clock: `none` stops there, and `inputs` tries the
 * node's timers and requests. A `Loss` restarts the node, and says which disk writes it has lost.
 */
type Sequel = "none" | "inputs" | Loss;

export class TimeWalk {
  readonly #search: Search;
  readonly #walk: ActionsWalk;
  /**
   * The (local state, duration of a wait) pairs that already have a test case, for each node and
   * each kind of event that follows the wait.
   */
  readonly #waited: readonly Readonly<Record<Sequel, PairMap>>[];
  /**
   * The (local state, restart event) pairs that already have a test in which a crashed node stays
   * down for a while and then restarts.
   */
  readonly #restarted: CoveredPairs;
  /** Per node and local state, the events that have been tested. */
  readonly #tested: readonly Map<number, ExpectedStep[]>[];
  readonly #detours = new Map<string, Detour>();

  constructor(search: Search, untaken: ReadonlySet<number>) {
    const { nodes } = search.tables.instance;
    this.#search = search;
    this.#walk = new ActionsWalk(search, untaken);
    this.#restarted = emptyCoveredPairs(nodes);
    this.#waited = emptyCoveredPairs(nodes).map((byLoss) => ({
      ...byLoss,
      none: new PairMap(),
      inputs: new PairMap(),
    }));
    this.#tested = nodes.map(() => new Map());
  }

  /**
   * Yields the conformance test cases that arise in an explored state, except the cases already
   * yielded for earlier states.
   */
  *visit(row: number): Generator<TestCase> {
    for (const testCase of this.#walk.visit(row)) {
      this.#addIdleDetour(row, testCase);
      yield this.#recordTested(testCase);
    }

    const { tables, found } = this.#search;
    const { instance, cells, time, environment } = tables;
    const { resolution, longest } = instance.time!;
    const columns = found.columns(row);
    let minWait = Infinity;
    let maxWait = 0;
    for (let duration = resolution; duration <= longest; duration += resolution)
      if (time.mayElapse(columns, duration)) {
        minWait = Math.min(minWait, duration);
        maxWait = duration;
      }

    const { left } = environment.value(columns[cells.length]!);
    for (const node of instance.nodes.filter(hasClock)) {
      if (!this.#walk.isFollowed(row, node)) continue;
      const table = cells[node.index]!;
      const cell = columns[node.index]!;
      const local = table.local(cell);
      if (table.isUp(cell)) {
        const mayRunFast =
          (left[node.faults.drift] ?? 0) > 0 && time.mayDrift(columns, driftOf(node.index, false));
        yield* this.#elapses(row, node, local, Math.max(maxWait, mayRunFast ? resolution : 0));
        yield* this.#afterWaits(
          row,
          node,
          local,
          Math.min(minWait - resolution, maxWait),
          "inputs",
        );
      } else if (table.isDown(cell) && node.faults.restart >= 0)
        yield* this.#afterWaits(row, node, local, maxWait, this.#walk.lossBefore(row, node));
    }
  }

  /**
   * Yields test cases that repeat the events already tested in a local state, but reach that state
   * by waiting: either exactly until a countdown expires, or until long after all countdowns have
   * expired. The model cannot distinguish these moments, but code that stores timestamps can. Call
   * this after all states have been visited.
   */
  *repeats(): Generator<readonly [row: number, testCase: TestCase]> {
    for (const { row, node, duration, local } of this.#detours.values()) {
      const expectations = this.#tested[node.index]!.get(local);
      if (expectations === undefined) continue;
      const path = this.#walk.pathTo(row, node);
      const wait = elapseEvent(this.#search.tables.instance, duration);
      const past = withEvents(path.past, [wait], path.at, true);
      yield [row, { ...path, node, local, past, expectations, isRepeated: true }];
    }
  }

  #recordTested(testCase: TestCase): TestCase {
    const { node, local, expectations } = testCase;
    if (hasClock(node) && expectations[0]!.loss === undefined)
      this.#tested[node.index]!.getOrInsertComputed(local, () => []).push(...expectations);
    return testCase;
  }

  /**
   * Plans to repeat a local state's tests after the node has been idle for a long time. The model
   * does not record how long ago a countdown expired, so the implementation must react after the
   * wait as it does without the wait. Applies only if the node is up, no countdown is running, and
   * no timer has to fire.
   */
  #addIdleDetour(row: number, { node, local, expectations }: TestCase): void {
    if (!hasClock(node) || expectations[0]!.loss !== undefined) return;
    const { time, instance } = this.#search.tables;
    const { deadline, isDue } = time.clock(node.index, local);
    if (deadline < Infinity || (isDue && node.faults.pause < 0)) return;

    const duration = Math.max(instance.time!.longest, instance.time!.resolution);
    this.#detours.getOrInsertComputed(`${node.id} idles in ${local}`, () => ({
      row,
      node,
      duration,
      local,
    }));
  }

  /**
   * Plans to repeat a local state's tests at the exact instant when a countdown reaches 0, to catch
   * an implementation that confuses `<` with `<=`. One plan is kept for each local state just
   * before the expiry. The state after it would be too coarse a key, since it no longer shows which
   * countdown has just expired.
   */
  #addExpiryDetour(row: number, node: Node, from: number, duration: number): void {
    const { tables } = this.#search;
    const after = (time: number): number =>
      time === 0 ? from : afterElapse(tables, node, from, elapseEvent(tables.instance, time));
    const key = `${node.id} expires from ${after(duration - tables.instance.time!.resolution)}`;
    this.#detours.getOrInsertComputed(key, () => ({ row, node, duration, local: after(duration) }));
  }

  /**
   * Yields a test case that advances the node's clock by each untested duration up to `maxWait`.
   */
  *#elapses(row: number, node: Node, local: number, maxWait: number): Generator<TestCase> {
    const { instance, steps } = this.#search.tables;
    const durations = this.#coverWaits(node, local, maxWait, "none");
    if (durations.length === 0) return;

    const firstExpiry = Math.min(
      ...runningCountdownsIn(node.shape, steps.state(node.index, local)),
    );
    if (durations.includes(firstExpiry)) this.#addExpiryDetour(row, node, local, firstExpiry);
    const expectations = durations.map((duration) => ({
      event: elapseEvent(instance, duration),
      step: TIME_STEP,
    }));
    yield { ...this.#walk.pathTo(row, node), node, local, expectations };
  }

  /**
   * Yields test cases that advance a node's clock by up to `maxWait`, and then deliver a timer,
   * request or restart. They cover the instants that the model checker jumps over. Messages need no
   * such cases, since the checker visits every instant at which a message can arrive.
   */
  *#afterWaits(
    row: number,
    node: Node,
    from: number,
    maxWait: number,
    sequel: Exclude<Sequel, "none">,
  ): Generator<TestCase> {
    const { tables } = this.#search;
    const isDown = sequel !== "inputs";
    const stopped = isDown && { loss: sequel };
    for (const duration of this.#coverWaits(node, from, maxWait, sequel)) {
      const event = elapseEvent(tables.instance, duration);
      const local = afterElapse(tables, node, from, event);
      const stimuli = inputStimuli(node, isDown).map((input) => ({ ...input, ...stopped }));
      const covered = isDown ? this.#restarted : undefined;
      const expectations = this.#walk.cover({ node, local, stimuli }, covered);
      if (expectations.length === 0) continue;

      const { initial, past: prev, at } = this.#walk.pathTo(row, node);
      const situation = { node, initial, local, past: { prev, event, at, ...stopped }, at: at + 1 };
      const wait = { kind: "elapse", node: -1, subject: duration } as const;
      yield this.#recordTested({ ...situation, expectations, wait, isRepeated: isDown });
    }
  }

  /**
   * Returns the untested durations up to `maxWait` in ascending order, and marks them as covered.
   * If a duration is covered, so are all shorter durations.
   */
  #coverWaits(node: Node, local: number, maxWait: number, sequel: Sequel): readonly number[] {
    const { resolution } = this.#search.tables.instance.time!;
    const waited = this.#waited[node.index]![sequel];
    const durations: number[] = [];
    for (let time = maxWait; time > 0 && addPair(waited, local, time); time -= resolution)
      durations.push(time);
    return durations.toReversed();
  }
}
