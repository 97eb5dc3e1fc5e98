/**
 * Implements `SimEvent`, a task that is scheduled for some virtual time. Its fields are documented
 * in `interfaces.ts`.
 */
import type { DeliveryGate, Incarnation, Machine, SimEvent, Task } from "./interfaces.ts";
import type { Origin } from "./log.ts";

export class KernelEvent implements SimEvent {
  due: number;
  order = 0;
  id = 0;
  earliest = 0;
  since = 0;
  isCancelled = false;
  isOffered = false;
  isPostponed = false;
  latency: SimEvent["latency"] = null;
  chosenAt: number | null = null;
  gate: DeliveryGate | null = null;
  cause: SimEvent["cause"] = null;
  origin: Origin | null = null;
  readonly machine: Machine | null;
  readonly incarnation: Incarnation | null;
  readonly task: Task;

  constructor(due: number, machine: Machine | null, incarnation: Incarnation | null, task: Task) {
    this.due = due;
    this.machine = machine;
    this.incarnation = incarnation;
    this.task = task;
  }
}
