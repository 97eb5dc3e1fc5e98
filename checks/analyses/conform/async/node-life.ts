/** A process of the implementation, whose long timers wait until the adapter fires them. */
import { Life, type Machine, SimEvent, type Task } from "../../../sim/kernel/run.ts";

export interface HeldTimer {
  readonly event: SimEvent;
  /** The duration, in ms. */
  readonly ms: number;
}

export class NodeLife extends Life {
  readonly #shortSleep: number;
  #held: HeldTimer[] = [];

  constructor(machine: Machine, shortSleep: number) {
    super(machine);
    this.#shortSleep = shortSleep;
    this.started = { monotonic: machine.monotonic(), wall: machine.wall() };
  }

  /** The pending long timers, in the order in which they were started. */
  get timers(): readonly HeldTimer[] {
    return (this.#held = this.#held.filter(({ event }) => !event.isCancelled));
  }

  /** Keeps a long timer out of the queue, since the model decides when a timeout occurs. */
  override schedule(delay: number, task: Task): SimEvent {
    if (task.kind !== "timer" || delay <= this.#shortSleep) return super.schedule(delay, task);
    const event = new SimEvent(this.run.now + delay, this.machine, this, task);
    event.origin = this.run.log?.origin() ?? null;
    this.#held.push({ event, ms: delay });
    return event;
  }

  /** Fires the matching timer that is due first. Returns false if there is none. */
  fireTimer(matches: (ms: number) => boolean): boolean {
    const timers = this.timers.filter(({ ms }) => matches(ms));
    const event = timers.toSorted((a, b) => a.event.due - b.event.due)[0]?.event;
    if (event === undefined) return false;
    event.isCancelled = true;
    this.run.now = Math.max(this.run.now, event.due);
    event.task.run();
    return true;
  }
}
