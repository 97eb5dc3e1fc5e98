/**
 * Takes the steps of a simulated run, and decides when the run is over. `sim/search/play.ts` drives
 * the run, by calling `step` until it returns false.
 *
 * In the code, a host is a `Machine`, and its process from a start to a crash is an `Incarnation`.
 *
 * The idea is discrete-event simulation. Every timer, message and disk call is an event in one
 * queue, and virtual time jumps from each event to the next. Wherever a real system could do
 * something else, such as crash or be slow, the search is offered a choice (`choices.ts`).
 *
 *     check the properties                      world/properties.ts
 *     perhaps crash the host that ran last      faults.ts, aimed-faults.ts
 *     pick the next event                       event-queue.ts, event-loop.ts
 *     perhaps inject a fault or a delay         faults.ts, orders.ts
 *     run the event, unless it has to wait
 *
 * For example, a reply is due at 2 ms and its timeout at 100 ms. By default the reply runs first.
 * If the search postpones the reply by 103 ms, it returns to the queue, and the timeout is picked.
 *
 * The code has a word for each way in which a due event can wait:
 * - *defer*: the event waits until its host's event loop reaches the right phase.
 * - *postpone*: the search delays one I/O event, which returns to the queue with a later time.
 * - *gate*: the network link of a message. While it is partitioned, the message cannot pass.
 * - *hold back* (`#tryHoldBack`): any of these three. The host's other events still run.
 * - *hold*: the whole host pauses, and its due events collect in its `backlog`.
 * - *stall*: a hold of a few ms, which the search chooses in order to imitate slow code.
 *
 * Invariant: the seed and the choices alone determine a run. Virtual time never goes back, and one
 * host runs at a time. Replay tokens refer to choices by their number, so a change in when the
 * scheduler offers a choice needs a new token version (`compatibility.ts`).
 *
 * Sources: the deterministic simulation of FoundationDB (Zhou et al., SIGMOD 2021), and
 * "Delay-bounded scheduling" (Emmi, Qadeer and Rakamarić, POPL 2011).
 */
import { grouped } from "../../base/text.ts";
import { DEFAULT_WORLD_DURATION, EXTRA_STEPS } from "../../results/constants.ts";
import { AimedFaults } from "./aimed-faults.ts";
import { enter } from "./context.ts";
import { type DistantTimers, distantTimersOf } from "./distant-timers.ts";
import { isLive, isReady } from "./event-loop.ts";
import { type Faults, faultsOf } from "./faults.ts";
import { type IdleConnections, idleConnectionsOf } from "./idle-connections.ts";
import type { Incarnation, Machine, Run, SimEvent } from "./interfaces.ts";
import { hold, raise } from "./lifecycle.ts";
import { type Orders, ordersOf } from "./orders.ts";

/**
 * Evaluates a world's properties between steps. A property that queries a real server suspends the
 * run, and the scheduler repeats the call when the response is there.
 */
export interface Monitor {
  /** Checks the invariants and witnesses in the current state. Returns false to end the run. */
  readonly check: () => boolean;
  /** Checks the invariants that read a clock, just before virtual time advances to `time`. */
  readonly checkUntil?: (time: number) => void;
  /**
   * Returns whether all liveness properties hold in the current state.
   * @param isFinal whether the run ends here, so that a false property is recorded as violated.
   */
  readonly checkLiveness: (isFinal: boolean) => boolean;
  /** Whether the run must go on although its time is up. */
  readonly isBusy?: () => boolean;
  /** The time at which a liveness property got its latest goal, for which `settle` starts again. */
  readonly waitingSince?: () => number;
}

export interface RunLimits {
  /**
   * The virtual time, in ms, after which no fault or delay begins. Null stands for the default:
   * `DEFAULT_WORLD_DURATION` ms, and then `EXTRA_STEPS` more events.
   */
  readonly duration: number | null;
  /** The virtual ms that liveness properties get to become true, once all faults are over. */
  readonly settle: number;
  /** A run with more steps than this is reported as an infinite loop. */
  readonly steps: number;
  /** The virtual time up to which the run is prolonged after its usual end, if it is. */
  readonly until?: number;
  /** A host that takes no step from the step with the number `from` on, as an experiment. */
  readonly removed?: { readonly host: string; readonly from: number } | undefined;
}

/** A prolonged run takes up to four times its usual steps, and this many more. */
const PROLONGED_STEPS = 5_000;

/**
 * Without the option `duration`, no fault or delay begins after this virtual time, in ms, however
 * few steps the run has taken.
 */
export const MAX_DURATION = 3_600_000;

/** Whether a picked event runs as the next step, or has been put aside to be picked again later. */
type Fate = "runs" | "waits";

export class Scheduler {
  readonly #run: Run;
  readonly #faults: Faults;
  readonly #aimed: AimedFaults;
  readonly #idle: IdleConnections;
  readonly #orders: Orders;
  readonly #monitor: Monitor;
  readonly #limits: RunLimits;
  readonly #duration: number;
  /** The simulated process that took the previous step. */
  #previous: Incarnation | null = null;
  /** Whether the search has already been offered a crash after the previous step. */
  #wasCrashOffered = false;
  /**
   * By default, faults and delays may be injected for `DEFAULT_WORLD_DURATION` ms, and then for
   * `EXTRA_STEPS` more events. This counts those extra events.
   */
  #extraSteps = 0;
  #faultsStoppedAt = 0;
  /** The last step that a prolonged run may take; null until it has reached its usual end. */
  #lastStep: number | null = null;
  /** The virtual time at which a prolonged run has reached its usual end. */
  #usualEnd = 0;
  /** Null until a prolonged run has only its distant timers left to fire. */
  #distant: DistantTimers | null = null;
  /** The virtual time by which liveness properties must hold again; null until those have fired. */
  #goalsDueAt: number | null = null;

  constructor(run: Run, monitor: Monitor, limits: RunLimits) {
    this.#run = run;
    this.#faults = faultsOf(run);
    this.#aimed = new AimedFaults(run);
    this.#idle = idleConnectionsOf(run);
    this.#orders = ordersOf(run);
    this.#monitor = monitor;
    this.#limits = limits;
    this.#duration = limits.duration ?? DEFAULT_WORLD_DURATION;
  }

  /**
   * Takes one step, unless the run has to wait for a real server. Returns false if the run is over.
   * Before the next call, the caller must let Node drain its ticks and microtasks, which belong to
   * this step, and wait while `run.isSuspended`.
   */
  step(): boolean {
    const run = this.#run;

    this.#distant?.endStep();
    if (!this.#checkProperties()) return false;
    if (!this.#finishPreviousStep()) return false;
    if (run.isSuspended) return true;

    for (;;) {
      const event = this.#pickEvent();
      // The simulator's own last action may have failed the run, as the time limit of a set-up does.
      if (event === undefined)
        return run.uncaught === null ? run.isSuspended : this.#checkProperties();

      const machine = event.machine!;
      const fate = this.#injectFaultsAndDelays(event, machine);
      if (fate === "runs") return this.#runEvent(event, machine);
    }
  }

  /**
   * Checks the properties in the current state. Returns false if the run must end, because of a
   * violation or an error in the world itself (`run.problem`).
   */
  #checkProperties(): boolean {
    const run = this.#run;
    run.clockReads = 0;
    run.cause = null;

    const mayContinue = run.problem === null && (run.isSuspended || this.#monitor.check());
    const willCheckAgain = mayContinue && run.isSuspended;
    if (!willCheckAgain) run.log?.onState();

    return mayContinue && run.problem === null;
  }

  /**
   * Lets the search crash the host that took the previous step. Returns false if the state after
   * such a crash ends the run.
   */
  #finishPreviousStep(): boolean {
    const run = this.#run;
    const incarnation = this.#previous;
    if (!run.isSuspended && this.#faults.restartRequested() && !this.#checkProperties())
      return false;
    if (run.isSuspended || this.#wasCrashOffered || incarnation?.isAlive !== true) return true;

    this.#wasCrashOffered = true;
    const wasAimedAt = this.#aimed.injectAfterStep(incarnation.machine);
    if (incarnation.isAlive) this.#faults.injectAfterStep(incarnation.machine);
    if ((wasAimedAt || !incarnation.isAlive) && !this.#checkProperties()) return false;

    if (!run.isSuspended) this.#collectOverdueEvents(incarnation.machine);
    return true;
  }

  /**
   * Makes the events that became due during a slow step of a host run in Node's order: by
   * event-loop phase, not by due time. It pauses the host for 0 ms, since a pause collects all due
   * events and then releases them in that order.
   */
  #collectOverdueEvents(machine: Machine): void {
    const { compatibility, now } = this.#run;
    const tookTime = now > machine.loop.lastAt;
    if (compatibility.hasLoopPhases && tookTime && machine.backlog === null) hold(machine, 0, null);
  }

  /**
   * Removes and returns the next event of a host, and runs the simulator's own actions that precede
   * it, such as the end of a partition. Returns undefined if the run is over or suspended.
   */
  #pickEvent(): SimEvent | undefined {
    for (;;) {
      const event = this.#takeWaitingEvent() ?? this.#takeQueuedEvent();
      if (event === undefined || event.machine !== null) return event;
      event.task.run();
    }
  }

  /** Removes and returns an event that has waited for its event-loop phase, if any may run. */
  #takeWaitingEvent(): SimEvent | undefined {
    const { waiting } = this.#run;
    if (waiting.size === 0) return undefined;

    for (const machine of waiting) {
      const isPaused = machine.backlog !== null && machine.incarnation !== null;
      if (isPaused) continue;

      const event = machine.loop.takeWaiting();
      if (machine.loop.waiting.length === 0) waiting.delete(machine);
      if (event !== undefined) return event;
    }
    return undefined;
  }

  /**
   * Removes and returns the earliest event of the queue, and advances virtual time to it. Returns
   * undefined if the run is over or suspended.
   */
  #takeQueuedEvent(): SimEvent | undefined {
    const run = this.#run;
    let next = this.#skipToLiveEvent();
    if (this.#idle.offerBefore(next)) next = this.#skipToLiveEvent();
    if (next === undefined) {
      if (this.#lastStep === null || this.#firesDistantTimers) this.#monitor.checkLiveness(true);
      return undefined;
    }

    if (run.choices.isOpen) this.#stopFaultsAfterDuration(next.due);
    if (!run.choices.isOpen && this.#tryEndProlongedRun(next.due)) return undefined;
    if (run.isSuspended) return undefined;

    // A skip to a distant timer may have reordered the queue.
    const event = this.#distant === null ? next : this.#skipToLiveEvent()!;
    run.queue.shift();
    if (event.due > run.now) {
      this.#monitor.checkUntil?.(event.due);
      run.now = event.due;
    }
    return event;
  }

  /**
   * Drops events from the head of the queue while they are cancelled or their process has ended,
   * and returns the new head.
   */
  #skipToLiveEvent(): SimEvent | undefined {
    const { queue } = this.#run;
    for (let event = queue.peek(); event !== undefined; event = queue.peek()) {
      if (isLive(event)) return event;
      queue.shift();
    }
    return undefined;
  }

  /** Stops offering faults and delays if the next event is due after the run's duration. */
  #stopFaultsAfterDuration(nextDue: number): void {
    const { setUpUntil } = this.#run;
    if (nextDue <= setUpUntil + this.#duration) return;

    const mayExtend = this.#limits.duration === null && nextDue <= MAX_DURATION;
    if (mayExtend && this.#extraSteps < EXTRA_STEPS) {
      this.#extraSteps++;
      return;
    }

    this.#run.choices.isOpen = false;
    this.#faultsStoppedAt = Math.max(this.#run.now, setUpUntil + this.#duration);
  }

  /**
   * Like `tryEndRun`, but goes on up to `limits.until`, and then to the distant timers. Liveness is
   * checked at the usual end, and again after those timers.
   */
  #tryEndProlongedRun(nextDue: number): boolean {
    const run = this.#run;
    if (this.#lastStep === null) {
      if (!this.#tryEndRun(nextDue)) return false;
      if (run.isSuspended) return true;
      this.#lastStep = Math.min(4 * run.steps + PROLONGED_STEPS, this.#limits.steps);
      this.#usualEnd = run.now;
    }

    const { until = 0, settle, steps } = this.#limits;
    if (this.#distant === null && nextDue <= until && run.steps < this.#lastStep) return false;
    if (!this.#firesDistantTimers || run.steps >= steps) return true;

    this.#distant ??= distantTimersOf(run);
    if (this.#goalsDueAt === null && this.#distant.tryContinue(this.#usualEnd)) return false;

    this.#goalsDueAt ??= run.now + settle;
    const isTimeUp = nextDue > this.#goalsDueAt;
    return this.#monitor.checkLiveness(isTimeUp) || isTimeUp;
  }

  get #firesDistantTimers(): boolean {
    const { until = 0, duration } = this.#limits;
    return this.#run.compatibility.firesDistantTimers && until > 0 && duration === null;
  }

  /**
   * Checks the liveness properties after faults have stopped. Returns true if the run ends before
   * the next event: either they all hold, or their time is up.
   */
  #tryEndRun(nextDue: number): boolean {
    if (this.#monitor.isBusy?.()) return false;
    const { quietAt } = this.#run;
    // Keep running for a quarter of the run's `duration` after the last fault or delay is over
    // (`quietAt`), so that a violation which it causes has time to occur.
    if (nextDue <= quietAt + this.#duration / 4) return false;

    const since = Math.max(quietAt, this.#faultsStoppedAt, this.#monitor.waitingSince?.() ?? 0);
    const isTimeUp = nextDue > since + this.#limits.settle;
    return this.#monitor.checkLiveness(isTimeUp) || isTimeUp;
  }

  /**
   * Decides whether the next event runs now or waits. It waits if, for example, its host is paused
   * or its link is partitioned. Otherwise the search may inject a new fault or delay here.
   */
  #injectFaultsAndDelays(event: SimEvent, machine: Machine): Fate {
    if (machine.backlog !== null) {
      machine.backlog.push(event);
      return "waits";
    }
    if (this.#tryHoldBack(event, machine)) return "waits";

    return this.#mayDisturbHost(event, machine) ? this.#disturbHost(event, machine) : "runs";
  }

  /**
   * Returns true if the event cannot run now, and has been stored for later. There are three
   * causes: the host's event loop is not yet in the event's phase, the search chooses to delay this
   * I/O, or a partition blocks this message.
   */
  #tryHoldBack(event: SimEvent, machine: Machine): boolean {
    if (this.#run.compatibility.hasLoopPhases && !machine.loop.admits(event)) {
      machine.defer(event);
      return true;
    }

    const { gate } = event;
    const { source } = event.task;
    const mayPostpone = source !== undefined && !event.isOffered && gate?.isCut !== true;
    if (mayPostpone && this.#orders.tryPostpone(event, source)) return true;

    return gate !== null && !gate.tryPass();
  }

  /**
   * Whether the search may inject a fault before this event, or keep the host busy for a few ms so
   * that the event runs late.
   */
  #mayDisturbHost(event: SimEvent, machine: Machine): boolean {
    if (machine.incarnation === null) return false;
    if (event.chosenAt === null) return true;

    // The search already had a chance to keep the host busy before this event. It gets another
    // chance if a different callback of the host has run since, because that callback may be slow
    // too. This applies only to events that wait for no timer or I/O, such as a `setImmediate`
    // callback. A due timer gets no second chance: that could let more I/O overtake the timer,
    // whereas Node runs a due timer before it polls for I/O again.
    const wasOvertaken = event.chosenAt < this.#run.steps && this.#previous?.machine === machine;
    return wasOvertaken && isReady(event);
  }

  /** Lets the search inject a fault before a host's event, or else keep the host busy briefly. */
  #disturbHost(event: SimEvent, machine: Machine): Fate {
    const isFirstOffer = event.chosenAt === null;
    event.chosenAt = this.#run.steps;

    const hasFault = isFirstOffer && this.#faults.injectBeforeStep(machine);
    if (!hasFault && machine.main !== null) this.#orders.maybeStall(event, machine);

    // A `backlog` means that the host has just been paused or made busy. This event was about to
    // run, so `true` puts it ahead of the host's other waiting events. Replays of old tokens have
    // no event-loop phases, and keep the event in the backlog instead.
    if (machine.backlog !== null) {
      if (this.#run.compatibility.hasLoopPhases) machine.defer(event, true);
      else machine.backlog.push(event);
      return "waits";
    }

    // If a fault was just injected, decide again whether the event can run: a new partition may
    // block the very message that was about to be delivered.
    return hasFault ? this.#injectFaultsAndDelays(event, machine) : "runs";
  }

  /** Runs an event's callback in its host. Returns false instead if the run has too many steps. */
  #runEvent(event: SimEvent, machine: Machine): boolean {
    const run = this.#run;
    const { incarnation } = machine;

    const { removed } = this.#limits;
    if (removed?.host === machine.name && run.steps + 1 >= removed.from) {
      event.isCancelled = true;
      return true;
    }

    run.steps++;
    if (run.steps > this.#limits.steps) {
      this.#reportEndlessRun(event, machine);
      return false;
    }

    if (run.compatibility.hasLoopPhases) machine.loop.enter(event, run.now, run.nextEventId);
    run.onStep?.(event);
    this.#distant?.beginStep(event);
    this.#recordStep(event, machine);
    this.#previous = incarnation;
    this.#wasCrashOffered = false;

    enter(incarnation);
    run.cause = event.cause;
    try {
      event.task.run();
    } catch (error) {
      if (incarnation === null) throw error;
      raise(incarnation, error, false);
    }
    return true;
  }

  /**
   * Adds a step to the run's log. Also mixes the step into the run's digest, which tells whether two
   * runs took the same steps, as a replay must.
   */
  #recordStep({ task, gate, origin }: SimEvent, machine: Machine): void {
    const run = this.#run;
    const { kind } = task;

    run.mix(run.now * 128 + machine.id * 0x1000000 + kind.length);

    const from = gate?.from.name ?? null;
    run.log?.add({ time: run.now, kind, host: machine.name, from, label: task.label(), origin });
  }

  #reportEndlessRun({ origin }: SimEvent, { name }: Machine): void {
    const run = this.#run;
    const steps = `${grouped(this.#limits.steps)} steps in ${grouped(Math.round(run.now))} ms`;
    const advice = "if the code is not in an infinite loop, lower `duration` or raise `steps`";
    run.report(`the run does not end: ${steps}; ${advice}`, name, origin?.stack ?? null);
  }
}
