/**
 * Implements `Incarnation`, the process of a host from one start to its exit or crash. Simulated
 * built-ins schedule their callbacks through it. Its members are documented in `interfaces.ts`.
 */
import { Random } from "../../base/random.ts";
import { inheritedCause } from "./cause.ts";
import { KernelEvent } from "./event.ts";
import { Extensible } from "./extensible.ts";
import { hashPrefix } from "./hash.ts";
import type { Death, Incarnation, Machine, Run, SimEvent, Task } from "./interfaces.ts";
import { deepStack } from "./log.ts";
import type { RefusalReason } from "./refusal-reason.ts";
import { EPOCH } from "./time.ts";

/**
 * Thrown at a host that does something that the simulator cannot control, such as opening a real
 * socket. The search ends even if the host catches this error.
 */
export class Refusal extends Error {
  override readonly name = "Refusal";
}

export class KernelIncarnation extends Extensible implements Incarnation {
  isAlive = true;
  started = { monotonic: 0, wall: EPOCH };
  handleUncaught: Incarnation["handleUncaught"] = null;
  addAdvice?: (message: string) => string;
  readonly onDeath = new Set<(death: Death) => void>();
  readonly run: Run;
  readonly machine: Machine;
  readonly number: number;
  readonly random: Random;

  /** Makes the new incarnation the running process of the machine, but schedules no step. */
  constructor(machine: Machine) {
    super();
    this.run = machine.run;
    this.machine = machine;
    this.number = machine.incarnations++;
    this.random = new Random(this.run.seed ^ hashPrefix(machine.name), this.number);
    machine.incarnation = this;
  }

  schedule(delay: number, task: Task): SimEvent {
    const { run } = this;
    const event = new KernelEvent(run.now + delay, this.machine, this, task);
    event.origin = run.log?.origin() ?? null;
    event.cause = inheritedCause(run.cause, task, delay);
    event.since = run.now;
    event.id = run.nextEventId++;

    if (run.compatibility.hasLoopPhases) this.machine.loop.add(event);
    if (task.continues === true) this.machine.enqueue(event, true);
    else run.queue.push(event);
    return event;
  }

  setTimer(delay: number, label: () => string, run: () => void, duration?: number): SimEvent {
    return this.schedule(delay, { kind: "timer", phase: "timers", duration, label, run });
  }

  note(text: string): void {
    if (this.isAlive) this.run.log?.note(text);
  }

  get isOutputRead(): boolean {
    return this.isAlive && (this.run.log !== null || this.run.onPrint !== null);
  }

  print(chunk: string | Uint8Array): void {
    if (!this.isOutputRead) return;
    const text = Buffer.from(chunk).toString();
    this.note(text.trimEnd());
    this.run.log?.print(this.machine.name, this.run.now, text);
    this.run.onPrint?.(this.machine, text);
  }

  report(message: string): void {
    this.run.report(message, this.machine.name, deepStack());
  }

  refuse(reason: RefusalReason): never {
    const isComplete = typeof reason === "string";
    const message = isComplete ? reason : reason.unsupported;
    this.report(isComplete ? message : (this.addAdvice?.(message) ?? message));
    throw new Refusal(message);
  }

  end(death: Death): void {
    if (!this.isAlive) return;
    this.isAlive = false;
    this.machine.incarnation = null;
    for (const listener of this.onDeath) listener(death);
  }
}
