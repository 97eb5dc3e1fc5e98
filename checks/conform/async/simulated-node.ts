/**
 * Runs one node of an asynchronous implementation in the simulator. The node is given a list of
 * moves (start, event, wait, restart), and its state and sent messages are recorded after each
 * move.
 *
 * A move is over when the node is quiescent: no microtask, immediate, disk call, message or short
 * sleep is pending. Longer timers are held back, since the model decides when a timeout occurs.
 */
import type { Loss } from "../../../impl/adapter.ts";
import type { Send } from "../../../models/language/protocol.ts";
import { grouped } from "../../base/text.ts";
import { describeValue } from "../../model/schema/print.ts";
import type { ChoicePoint } from "../../sim/kernel/choices.ts";
import { currentIncarnation } from "../../sim/kernel/context.ts";
import { kill } from "../../sim/kernel/lifecycle.ts";
import type { RunLog } from "../../sim/kernel/log.ts";
import { afterTurns, countTurns } from "../../sim/kernel/microtasks.ts";
import { JITTER } from "../../sim/kernel/time.ts";
import { KernelIncarnation } from "../../sim/kernel/incarnation.ts";
import type { Machine, Run, SimEvent, Task } from "../../sim/kernel/interfaces.ts";
import { KernelMachine } from "../../sim/kernel/machine.ts";
import { KernelRun } from "../../sim/kernel/run.ts";
import { KernelEvent } from "../../sim/kernel/event.ts";
import { Scheduler } from "../../sim/kernel/scheduler.ts";
import { placeOf } from "../../sim/kernel/places.ts";
import { hostOf } from "../../sim/world/host.ts";
import type { Host } from "../../sim/world/world.ts";
import { hasMethods } from "../implementation-calls.ts";
import { type NodeMove, Observation, type SuspensionPoint, type TimedEvent } from "../playback.ts";
import type { AsyncNode, NodeHost } from "./async-adapter.ts";
import { deepCopy } from "./deep-copy.ts";

export interface NodeSetup {
  readonly id: string;
  readonly start: (host: NodeHost) => unknown;
  readonly file: string;
  readonly shortSleep: number;
  /** The milliseconds of a unit of the model's time; undefined for a role without countdowns. */
  readonly unit: number | undefined;
  /**
   * An identity token that all simulated runs of one conformance test share. The simulator uses it
   * to distinguish them from the runs of a concurrent test.
   */
  readonly search: object;
}

/** Yields after each step of the scheduler, so that Node can run its ticks and microtasks. */
type Steps = Generator<void, void, void>;

/** A node that is not quiescent after this many scheduler steps is reported as looping. */
const MAX_STEPS = 10_000;
/** The latency of a slow disk call or message, in ms. */
const SLOW = String(JITTER[1]);
/** A scheduler monitor that checks nothing: conformance testing evaluates no properties. */
const NO_MONITOR = { check: () => true, checkLiveness: () => true };
const NO_LIMITS = { duration: Infinity, settle: Infinity, steps: Infinity };

export class SimulatedNode {
  readonly run: Run;
  /** The node's state and sent messages after each move (start, event, wait or restart) so far. */
  readonly observations: Observation[] = [];
  readonly #setup: NodeSetup;
  readonly #machine: Machine;
  readonly #scheduler: Scheduler;
  readonly #host = this.#nodeHost();
  #incarnation: NodeIncarnation;
  #node: AsyncNode | null = null;
  #sends: Send[] = [];
  /** The calls into the adapter whose promises are pending. */
  readonly #pendingCalls = new Set<{ readonly name: string }>();
  /**
   * The number of disk calls and messages for which the simulator has chosen a latency during the
   * current move (the start, event, wait or restart under test).
   */
  #latencies = 0;
  /**
   * Which disk call or message to delay while the node handles the current event, counted from 1; 0
   * for none.
   */
  #slowLatency = 0;
  /**
   * True while the test is interrupting a handler with a timer event, until a timer is known to
   * have fired. If `host.fireTimer` finds no pending timer during that time, the timeout cannot
   * really occur there, and the interleaving is marked as impossible.
   */
  #expectsTimer = false;
  #timersFired = 0;
  #crashesAtSend = false;
  /**
   * The model's time, in ms. Null for a role without countdowns, which reads the simulator's time
   * instead.
   */
  #clock: number | null;
  /**
   * If true, `host.fireTimer` fires only the timers that have expired on the model's clock. If
   * false, it fires the earliest timer, expired or not. Updated for each timer event.
   */
  #isPunctual = false;

  constructor(setup: NodeSetup, log: RunLog | null) {
    this.#setup = setup;
    const strategy = (point: ChoicePoint): string | null => this.#chooseLatency(point);
    // `version: 1` selects the simulator's older scheduling rules, which ignore the phases of
    // Node's event loop. The test can then interrupt a handler with a second event between any two
    // callbacks.
    const { search } = setup;
    this.run = new KernelRun({ seed: 1, strategy, delays: [], version: 1, log, search });
    this.#machine = new KernelMachine(this.run, { name: setup.id, main: () => {} });
    this.#scheduler = new Scheduler(this.run, NO_MONITOR, NO_LIMITS);
    this.#clock = setup.unit === undefined ? null : 0;
    this.run.onStep = () => this.#setClocks();
    this.#incarnation = this.#newIncarnation();
  }

  #newIncarnation(): NodeIncarnation {
    this.#setClocks();
    const now = (): number => this.#clock ?? this.run.now;
    return new NodeIncarnation(this.#machine, this.#setup.shortSleep, now);
  }

  /**
   * Resets the clocks that the implementation reads, such as `Date.now()`, to the model's time.
   * Short sleeps and I/O advance the simulator's time, but must seem to take none, since a step of
   * the model is instantaneous.
   */
  #setClocks(): void {
    if (this.#clock === null) return;
    for (const machine of this.run.machines.values())
      machine.clockBase = this.#clock - this.run.now;
  }

  /** Performs the moves in order. Stops if the node fails or the simulator reports a problem. */
  *play(moves: readonly NodeMove[]): Steps {
    for (const move of moves) {
      const earlierTimers = new Set(this.#incarnation.timers);
      this.#sends = [];
      this.#latencies = 0;
      this.#expectsTimer = false;
      this.#isPunctual = false;
      this.#slowLatency = move.kind === "overlap" ? move.point.slow : 0;
      const observation = new Observation();
      observation.sends = this.#sends;
      this.observations.push(observation);

      yield* this.#perform(move);
      const isDown = move.kind === "elapse" && move.quiet === null;
      if (!isDown && this.#checkHealth()) yield* this.#readState();
      observation.timers = this.#incarnation.timers
        .filter((timer) => !earlierTimers.has(timer))
        .map(({ ms }) => ms);
      if (!this.#checkHealth()) return;
    }
  }

  get #observation(): Observation {
    return this.observations.at(-1)!;
  }

  *#perform(move: NodeMove): Steps {
    if (move.kind === "start") this.#startNode();
    else if (move.kind === "restart") this.#restart(move.loss);
    else if (move.kind === "elapse") yield* this.#elapse(move.duration, move.quiet ?? 0);
    else if (move.kind === "overlap") yield* this.#overlap(move.event, move.second, move.point);
    else if (move.kind === "survey") yield* this.#findSuspensionPoints(move.event);
    else if (move.kind === "crash") yield* this.#crashAtFirstSend(move.event);
    else this.#enqueue(() => this.#take(move.event));
    yield* this.#settle();
  }

  /**
   * Lets `duration` units of the model's time pass.
   * @param quiet the time until the model enables a timer. The implementation's timers fire by
   * themselves if they expire earlier. A timer that expires after exactly `quiet` units stays
   * pending, since another event of the same instant may come first.
   */
  *#elapse(duration: number, quiet: number): Steps {
    const start = this.#clock!;
    const unit = this.#setup.unit!;
    const end = quiet > 0 ? start + quiet * unit : -Infinity;

    while (this.#checkHealth()) {
      const [next] = this.#incarnation.timers.toSorted(byDueTime);
      if (next === undefined || next.due >= end) break;
      this.#clock = Math.max(this.#clock!, next.due);
      this.#enqueue(() => fire(next));
      yield* this.#runSteps();
    }
    this.#clock = start + duration * unit;
  }

  *#readState(): Steps {
    const observation = this.#observation;
    const read = (state: unknown): void => {
      observation.state = deepCopy(state);
    };
    this.#enqueue(() => this.#call("state()", () => this.#node!.state(), read));
    yield* this.#settle();
    observation.failure &&= { ...observation.failure, isOfState: true };
  }

  #startNode(name = "starting", start = (): unknown => this.#setup.start(this.#host)): void {
    this.#enqueue(() =>
      this.#call(name, start, (node) => {
        if (!hasMethods<AsyncNode>(node, "take", "state")) {
          const message = `${name} must give a node with take() and state()`;
          return this.#report(`${message}, but gives ${describeValue(node)}`, null);
        }
        this.#node = node;
        this.#recordSends(node.sent);
      }),
    );
  }

  #restart(loss: Loss): void {
    const old = this.#node!;
    const machine = this.#machine;
    this.#kill();
    if (loss === "unsynced") machine.disk?.losePower("all");
    this.#pendingCalls.clear();

    this.#incarnation = this.#newIncarnation();
    if (old.restarted === undefined) this.#startNode();
    else this.#startNode("restarted()", () => old.restarted!(loss));
  }

  #take({ isPunctual, ...fields }: TimedEvent): void {
    const event = Object.freeze(fields);
    if (event.kind === "timer") this.#isPunctual = isPunctual === true;
    const take = (): unknown => this.#node!.take(event);
    this.#call(`take(${event.tag})`, take, (sends) => this.#recordSends(sends));
  }

  /**
   * Delivers an event, and records each point at which a second event could interrupt its
   * asynchronous handler. These points lie between the microtasks that follow the delivery, and
   * between later callbacks such as disk completions.
   */
  *#findSuspensionPoints(event: TimedEvent): Steps {
    const { points } = this.#observation;
    let steps = 0;
    let latencies = 0;
    const addTurns = (count: number): void => {
      for (let turns = 0; turns < count; turns++) points.push({ steps: 0, turns, slow: 0 });
    };

    this.#enqueue(() => countTurns(() => this.#take(event), addTurns));
    for (const _ of this.#runSteps()) {
      yield;
      steps++;
      if (this.#peekEvent() === undefined) break;
      // A handler that uses callbacks and no promises has no microtasks, so no point has been
      // recorded for it yet. It can still be interrupted right after its synchronous part.
      if (points.length === 0) points.push({ steps: 0, turns: 0, slow: 0 });
      points.push({ steps, turns: 0, slow: 0 });
      while (latencies < this.#latencies) points.push({ steps, turns: 0, slow: ++latencies });
    }
  }

  /** Delivers `first`, runs the node up to a suspension point, and delivers `second` there. */
  *#overlap(first: TimedEvent, second: TimedEvent, { steps, turns, slow }: SuspensionPoint): Steps {
    const observation = this.#observation;
    const interrupt = (): void => {
      const firedBefore = this.#timersFired;
      this.#expectsTimer = second.kind === "timer";
      this.#take(second);
      // A timeout can interrupt the first event's handler only if the implementation has a timer
      // pending here. The adapter may call `fireTimer` several times. If any call has fired a
      // timer, the interleaving is possible, even if other calls have found no timer.
      if (this.#timersFired > firedBefore) {
        this.#expectsTimer = false;
        observation.isPossible = true;
      }
    };

    observation.suspension = { steps, turns, isSlow: slow > 0, awaits: null, source: null };
    const begin = (): void => this.#take(first);
    if (steps === 0) return this.#enqueue(() => afterTurns(begin, turns, interrupt));

    this.#enqueue(begin);
    const end = this.run.steps + steps;
    yield* this.#runSteps(() => this.run.steps === end);
    const next = this.#peekEvent();
    if (next?.origin) {
      const awaits = next.task.label();
      const source = placeOf(next.origin.stack);
      observation.suspension = { ...observation.suspension, awaits, source };
    }
    this.#enqueue(interrupt);
  }

  *#crashAtFirstSend(event: TimedEvent): Steps {
    this.#crashesAtSend = true;
    this.#enqueue(() => this.#take(event));
    yield* this.#runSteps(() => this.#sends.length > 0);
    this.#crashesAtSend = false;
    if (this.#sends.length > 0 || this.#checkHealth()) this.#restart("nothing");
  }

  /**
   * Crashes the node's simulated process, and cancels its remote calls in flight. Code that is
   * running cannot be stopped, but no longer affects the disk or any remote object.
   */
  #kill(): void {
    if (!this.#incarnation.isAlive) return;
    for (const event of this.run.queue.pending)
      if (event.gate?.from === this.#machine) event.isCancelled = true;
    kill(this.#machine, "crash", "crashes");
  }

  /** Queues a function as the next step of the node's process, ahead of all other callbacks. */
  #enqueue(run: () => void): void {
    const label = (): string => "a call of the adapter";
    const task = { kind: "immediate", phase: "check", label, run } as const;
    this.run.queue.push(new KernelEvent(0, this.#machine, this.#incarnation, task));
  }

  /**
   * Calls into the adapter, and passes the result to `onResult`, after awaiting it if it is a
   * promise. An error is recorded as the failure of the current move.
   */
  #call(name: string, call: () => unknown, onResult: (result: unknown) => void): void {
    const incarnation = this.#incarnation;
    const fail = (error: unknown): void => {
      if (incarnation.isAlive) this.#observation.failure ??= { error, isOfState: false };
    };

    try {
      const result = call();
      if (!hasMethods<PromiseLike<unknown>>(result, "then")) return onResult(result);
      const pending = { name };
      this.#pendingCalls.add(pending);
      result.then((value) => this.#pendingCalls.delete(pending) && onResult(value), fail);
    } catch (error) {
      fail(error);
    }
  }

  #recordSends(sends: unknown): void {
    if (Array.isArray(sends)) this.#sends.push(...(deepCopy(sends) as Send[]));
    // The adapter should return a list of messages. Any other value is recorded as it is, so that
    // the comparison with the model reports it as invalid.
    else if (sends !== undefined) this.#observation.sends = sends;
    if (this.#crashesAtSend && this.#sends.length > 0) this.#kill();
  }

  /** Runs the scheduler until the node is quiescent or has failed, or `isOver` returns true. */
  *#runSteps(isOver: () => boolean = () => false): Steps {
    for (let steps = 0; !isOver() && this.#checkHealth(); steps++) {
      if (steps === MAX_STEPS && this.#peekEvent() !== undefined) return this.#reportLoop();
      if (!this.#scheduler.step()) return;
      yield;
    }
  }

  /**
   * Runs the node to quiescence. Reports a problem if a promise of the adapter is still pending.
   */
  *#settle(): Steps {
    yield* this.#runSteps();
    const [call] = this.#pendingCalls;
    if (call === undefined || !this.#checkHealth()) return;

    const timer = this.#incarnation.timers.at(-1);
    const eventAdvice = "if it waits for a later event, do not return its promise";
    const timerAdvice = timer && `if it waits for the timer of ${timer.ms} ms, raise shortSleep; `;
    const message = `${call.name} never settles, and nothing is left to run: ${timerAdvice ?? ""}${eventAdvice}`;
    this.#report(message, timer?.event ?? null);
  }

  #reportLoop(): void {
    const busy = `the node is not quiescent after ${grouped(MAX_STEPS)} steps`;
    const next = this.#peekEvent()!;
    const advice = "if that repeats by design, set shortSleep below its duration";
    this.#report(`${busy}, and its ${next.task.label()} is next: ${advice}`, next);
  }

  #report(message: string, cause: SimEvent | null): void {
    this.run.report(message, this.#setup.id, cause?.origin?.stack ?? null);
  }

  /**
   * Returns the event that runs next, or undefined if the node is quiescent. Cancelled events and
   * events of dead processes are dropped from the head of the queue.
   */
  #peekEvent(): SimEvent | undefined {
    const { queue } = this.run;
    while (queue.peek()?.isCancelled === true || queue.peek()?.incarnation?.isAlive === false)
      queue.shift();
    return queue.peek();
  }

  /**
   * Records an uncaught error or a process exit as the failure of the current move. Returns whether
   * the run can continue.
   */
  #checkHealth(): boolean {
    const { uncaught, problem } = this.run;
    if (uncaught !== null || !this.#incarnation.isAlive) {
      const error = uncaught === null ? "the process exits" : uncaught.error;
      this.#observation.failure ??= { error, isOfState: false };
    }
    return problem === null && this.#observation.failure === null;
  }

  /**
   * Tells the simulator how long an operation takes: `SLOW` for the disk call or message whose
   * number is `#slowLatency`, and null (the default) for every other choice. Timers are never
   * slowed, since that would also delay the event with which the test means to interrupt the
   * handler.
   */
  #chooseLatency(point: ChoicePoint): string | null {
    const isLatency =
      point.kind === "timing" && !point.name.startsWith("timer ") && point.allows(SLOW);
    return isLatency && ++this.#latencies === this.#slowLatency ? SLOW : null;
  }

  /**
   * Fires the earliest matching timer or, if the current event is restricted to due timers, all
   * matching timers that are due. Returns whether any timer fired.
   */
  #fireTimers(matches: (ms: number) => boolean): boolean {
    const timers = this.#incarnation.timers.filter(({ ms }) => matches(ms)).toSorted(byDueTime);
    const fired = timers.filter(({ due }, at) =>
      this.#isPunctual ? due <= this.#clock! : at === 0,
    );
    for (const timer of fired) {
      if (this.#clock === null) this.run.now = Math.max(this.run.now, timer.due);
      fire(timer);
    }
    return fired.length > 0;
  }

  #nodeHost(): NodeHost {
    const host = (): Host => hostOf(this.#incarnation, this.#setup.file, () => {});
    return {
      get life() {
        return host().life;
      },
      import: (specifier) => host().import(specifier),
      sleep: (ms) => host().sleep(ms),
      remote: (name, target) => host().remote(name, target),
      send: (to, tag, payload = {}) => {
        if (currentIncarnation()?.isAlive !== false)
          this.#recordSends([{ to: typeof to === "string" ? [to] : to, tag, payload }]);
      },
      fireTimer: (matches = () => true) => {
        const hasFired = this.#fireTimers(matches);
        if (hasFired) this.#timersFired++;
        else if (this.#expectsTimer) this.#observation.isPossible = false;
        return hasFired;
      },
    };
  }
}

/** A timer longer than `shortSleep`, which is kept out of the simulator's event queue. */
interface HeldTimer {
  readonly event: SimEvent;
  /** The duration with which the timer was started, in ms. */
  readonly ms: number;
  /** The time at which the timer expires, in ms on the node's clock. */
  readonly due: number;
}

const byDueTime = (a: HeldTimer, b: HeldTimer): number => a.due - b.due;

const fire = ({ event }: HeldTimer): void => {
  if (event.isCancelled) return;
  event.isCancelled = true;
  event.task.run();
};

/** A process of the implementation, whose long timers wait until the adapter fires them. */
class NodeIncarnation extends KernelIncarnation {
  readonly #shortSleep: number;
  readonly #now: () => number;
  #held: HeldTimer[] = [];

  constructor(machine: Machine, shortSleep: number, now: () => number) {
    super(machine);
    this.#shortSleep = shortSleep;
    this.#now = now;
    this.started = { monotonic: machine.monotonic(), wall: machine.wall() };
  }

  /** The pending long timers, in the order in which they were started. */
  get timers(): readonly HeldTimer[] {
    this.#held = this.#held.filter(({ event }) => !event.isCancelled);
    return this.#held;
  }

  /**
   * Schedules a task, except that a timer longer than `shortSleep` is only recorded. Such a timer
   * is a protocol timeout, and must not fire until the model says so.
   */
  override schedule(delay: number, task: Task): SimEvent {
    if (task.kind !== "timer" || delay <= this.#shortSleep) return super.schedule(delay, task);
    const event = new KernelEvent(this.run.now + delay, this.machine, this, task);
    event.origin = this.run.log?.origin() ?? null;
    this.#held.push({ event, ms: delay, due: this.#now() + delay });
    return event;
  }
}
