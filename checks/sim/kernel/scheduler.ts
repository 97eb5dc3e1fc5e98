/** Takes the steps of a run in the order of virtual time, and decides when the run is over. */
import { grouped } from "../../base/text.ts";
import { DURATION, EXTRA_STEPS } from "../../results/constants.ts";
import { enter } from "./context.ts";
import { isLive, isReady } from "./event-loop.ts";
import { type Faults, faultsOf } from "./faults.ts";
import { hold, raise } from "./lifecycle.ts";
import { type Orders, ordersOf } from "./orders.ts";
import type { Incarnation, Machine, Run, SimEvent } from "./run.ts";

/** Evaluates properties between steps. If it suspends the run, it is asked again. */
export interface Monitor {
  /** Checks the current state. Returns false to end the run. */
  readonly check: () => boolean;
  /** Whether all liveness properties hold now. If `isLast`, those that do not are violated. */
  readonly isSettled: (isLast: boolean) => boolean;
}

export interface RunLimits {
  /** When faults stop; null for the default. */
  readonly duration: number | null;
  readonly settle: number;
  readonly steps: number;
}

/** The extra steps of the default duration end at this time, in ms. */
export const MAX_DURATION = 3_600_000;

export class Scheduler {
  readonly #run: Run;
  readonly #faults: Faults;
  readonly #orders: Orders;
  readonly #monitor: Monitor;
  readonly #limits: RunLimits;
  readonly #duration: number;
  /** The incarnation that took the latest step. */
  #last: Incarnation | null = null;
  /** Whether the choices after that step have been made. */
  #isLastOver = false;
  #extraSteps = 0;
  /** When faults stopped. */
  #closedAt = 0;

  constructor(run: Run, monitor: Monitor, limits: RunLimits) {
    this.#run = run;
    this.#faults = faultsOf(run);
    this.#orders = ordersOf(run);
    this.#monitor = monitor;
    this.#limits = limits;
    this.#duration = limits.duration ?? DURATION;
  }

  /**
   * Takes one step, and returns false if the run is over instead. The caller must let Node drain
   * ticks and microtasks before the next call, and wait while the run is suspended.
   */
  step(): boolean {
    const run = this.#run;
    if (!this.#isSound()) return false;
    if (run.isSuspended) return true;
    if (!this.#isLastOver && this.#last?.isAlive === true) {
      this.#isLastOver = true;
      this.#faults.after(this.#last.machine);
      if (!this.#last.isAlive && !this.#isSound()) return false;
      if (run.isSuspended) return true;
      this.#catchUp(this.#last.machine);
    }
    for (;;) {
      const waiting = run.waiting.size === 0 ? undefined : this.#admitted();
      if (waiting !== undefined) {
        if (this.#isReady(waiting, waiting.machine!)) return this.#take(waiting, waiting.machine!);
        continue;
      }
      const event = this.#first();
      if (event === undefined) this.#monitor.isSettled(true);
      if (event === undefined || this.#endsBefore(event) || run.isSuspended) return run.isSuspended;
      run.queue.shift();
      if (event.due > run.now) run.now = event.due;
      if (event.machine === null) event.task.run();
      else if (this.#isReady(event, event.machine)) return this.#take(event, event.machine);
    }
  }

  #isSound(): boolean {
    const run = this.#run;
    run.clockReads = 0;
    const isHolding = run.problem === null && (run.isSuspended || this.#monitor.check());
    if (!isHolding || !run.isSuspended) run.log?.onState();
    return isHolding && run.problem === null;
  }

  /** After a step that took time, the phases order all events that have become due meanwhile. */
  #catchUp(machine: Machine): void {
    const { hasPhases, now } = this.#run;
    if (hasPhases && now > machine.loop.lastAt && machine.backlog === null) hold(machine, 0, null);
  }

  /** Removes and returns a waiting event whose phase has come. */
  #admitted(): SimEvent | undefined {
    for (const machine of this.#run.waiting) {
      if (machine.backlog !== null && machine.incarnation !== null) continue;
      const event = machine.loop.takeWaiting();
      if (machine.loop.waiting.length === 0) this.#run.waiting.delete(machine);
      if (event !== undefined) return event;
    }
    return undefined;
  }

  #first(): SimEvent | undefined {
    const { queue } = this.#run;
    for (let event = queue.peek(); event !== undefined; event = queue.peek()) {
      if (isLive(event)) return event;
      queue.shift();
    }
    return undefined;
  }

  #endsBefore(event: SimEvent): boolean {
    const { choices, now, quietAt } = this.#run;
    if (choices.isOpen) {
      if (event.due <= this.#duration) return false;
      const isExtended = this.#limits.duration === null && event.due <= MAX_DURATION;
      if (isExtended && this.#extraSteps++ < EXTRA_STEPS) return false;
      choices.isOpen = false;
      this.#closedAt = Math.max(now, this.#duration);
    }
    // The effects of a late fault need time to show.
    if (event.due <= quietAt + this.#duration / 4) return false;
    const isLast = event.due > Math.max(quietAt, this.#closedAt) + this.#limits.settle;
    return this.#monitor.isSettled(isLast) || isLast;
  }

  /** Makes the choices before an event. Returns false if the event has to wait. */
  #isReady(event: SimEvent, machine: Machine): boolean {
    if (machine.backlog === null && !this.#isAdmitted(event, machine)) return false;
    const { choices, steps, hasPhases } = this.#run;
    const { chosenAt } = event;
    // Steps that have overtaken an event may take time as well. A due timer lets no second poll pass.
    const isOpen =
      chosenAt === null || (chosenAt < steps && this.#last?.machine === machine && isReady(event));
    if (machine.backlog === null && isOpen && machine.incarnation !== null) {
      const { length } = choices.taken;
      event.chosenAt = steps;
      if (chosenAt === null) this.#faults.before(machine);
      const isStruck = choices.taken.length > length;
      if (isStruck && machine.backlog === null) return this.#isReady(event, machine);
      if (!isStruck && machine.main !== null) this.#orders.stall(event, machine);
      if (machine.backlog !== null && hasPhases) {
        machine.defer(event, true);
        return false;
      }
    }
    machine.backlog?.push(event);
    return machine.backlog === null;
  }

  /** Whether the event's phase has come, and neither a delay nor a partition keeps it back. */
  #isAdmitted(event: SimEvent, machine: Machine): boolean {
    const { source } = event.task;
    if (this.#run.hasPhases && !machine.loop.admits(event)) {
      machine.defer(event);
      return false;
    }
    const isOpen = source !== undefined && !event.isOffered && event.gate?.isCut !== true;
    if (isOpen && this.#orders.postpones(event, source)) return false;
    return event.gate?.admits() !== false;
  }

  #take(event: SimEvent, machine: Machine): boolean {
    const run = this.#run;
    const { task, gate, origin } = event;
    const { incarnation, name, id } = machine;
    if (++run.steps > this.#limits.steps) {
      const steps = `${grouped(this.#limits.steps)} steps in ${grouped(Math.round(run.now))} ms`;
      const advice = "if the code is not in an infinite loop, lower `duration` or raise `steps`";
      run.report(`the run does not end: ${steps}; ${advice}`, name, origin?.stack ?? null);
      return false;
    }
    if (run.hasPhases) machine.loop.enter(event, run.now, run.events);
    run.onStep?.(event);
    run.sequence = (Math.imul(run.sequence, 31) + event.id) | 0;
    run.mix(run.now * 128 + id * 0x1000000 + task.kind.length);
    const { kind } = task;
    const from = gate?.from.name ?? null;
    run.log?.add({ time: run.now, kind, host: name, from, label: task.label(), origin });
    this.#last = incarnation;
    this.#isLastOver = false;
    enter(incarnation);
    run.isInCallback = true;
    try {
      task.run();
    } catch (error) {
      if (incarnation === null) throw error;
      raise(incarnation, error, false);
    }
    run.isInCallback = false;
    return true;
  }
}
