/** Takes the steps of a run in the order of virtual time, and decides when the run is over. */
import { grouped } from "../../base/text.ts";
import { DURATION, EXTRA_STEPS } from "../../results/constants.ts";
import type { ChoicePoint } from "./choices.ts";
import { enter } from "./context.ts";
import { type Faults, faultsOf } from "./faults.ts";
import { hold, raise } from "./lifecycle.ts";
import { isDelay, JITTER, type Incarnation, type Machine, type Run, type SimEvent } from "./run.ts";

/** Evaluates properties between steps. */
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
const MAX_DURATION = 3_600_000;

const LATE_MENU = [[String(JITTER[0])]];

export class Scheduler {
  readonly #run: Run;
  readonly #faults: Faults;
  readonly #monitor: Monitor;
  readonly #limits: RunLimits;
  readonly #duration: number;
  /** The choice points at which timers fire late, by machine id. */
  readonly #latePoints: ChoicePoint[] = [];
  /** The incarnation that took the latest step. */
  #last: Incarnation | null = null;
  #extraSteps = 0;
  /** When faults stopped. */
  #closedAt = 0;

  constructor(run: Run, monitor: Monitor, limits: RunLimits) {
    this.#run = run;
    this.#faults = faultsOf(run);
    this.#monitor = monitor;
    this.#limits = limits;
    this.#duration = limits.duration ?? DURATION;
  }

  /**
   * Takes one step, and returns false if the run is over instead. The caller must let Node drain
   * ticks and microtasks before the next call.
   */
  step(): boolean {
    const run = this.#run;
    if (!this.#isSound()) return false;
    if (this.#last?.isAlive === true) {
      this.#faults.after(this.#last.machine);
      if (!this.#last.isAlive && !this.#isSound()) return false;
    }
    for (;;) {
      const event = this.#first();
      if (event === undefined) this.#monitor.isSettled(true);
      if (event === undefined || this.#endsBefore(event)) return false;
      run.queue.shift();
      if (event.due > run.now) run.now = event.due;
      if (event.machine === null) event.task.run();
      else if (this.#isReady(event, event.machine)) return this.#take(event, event.machine);
    }
  }

  #isSound(): boolean {
    const run = this.#run;
    run.clockReads = 0;
    const isHolding = run.problem === null && this.#monitor.check();
    run.log?.onState();
    return isHolding && run.problem === null;
  }

  #first(): SimEvent | undefined {
    const { queue } = this.#run;
    for (let event = queue.peek(); event !== undefined; event = queue.peek()) {
      if (!event.isCancelled && event.incarnation?.isAlive !== false) return event;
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
    if (machine.backlog === null && event.gate?.admits() === false) return false;
    if (machine.backlog === null && !event.isChosen && machine.incarnation !== null) {
      const { length } = this.#run.choices.taken;
      event.isChosen = true;
      this.#faults.before(machine);
      const isStruck = this.#run.choices.taken.length > length;
      if (isStruck && machine.backlog === null) return this.#isReady(event, machine);
      if (!isStruck && event.task.kind === "timer") this.#delayTimer(machine);
    }
    machine.backlog?.push(event);
    return machine.backlog === null;
  }

  /** A timer fires late if its process is busy, which delays all its other events too. */
  #delayTimer(machine: Machine): void {
    if (machine.main === null) return;
    const { choices } = this.#run;
    const create = () => choices.point(`timer ${machine.name}`, "timing", () => LATE_MENU, isDelay);
    const point = (this.#latePoints[machine.id] ??= create());
    const delay = choices.choose(point);
    if (delay !== null) hold(machine, Number(delay), false);
  }

  #take({ task, gate, origin }: SimEvent, machine: Machine): boolean {
    const run = this.#run;
    const { incarnation, name, id } = machine;
    if (++run.steps > this.#limits.steps) {
      const steps = `${grouped(this.#limits.steps)} steps in ${grouped(Math.round(run.now))} ms`;
      const advice = "if the code is not in an infinite loop, lower `duration` or raise `steps`";
      run.report(`the run does not end: ${steps}; ${advice}`, name, origin?.stack ?? null);
      return false;
    }
    run.mix(run.now * 128 + id * 0x1000000 + task.kind.length);
    const { kind } = task;
    const from = gate?.from.name ?? null;
    run.log?.add({ time: run.now, kind, host: name, from, label: task.label(), origin });
    this.#last = incarnation;
    enter(incarnation);
    try {
      task.run();
    } catch (error) {
      if (incarnation === null) throw error;
      raise(incarnation, error, false);
    }
    return true;
  }
}
