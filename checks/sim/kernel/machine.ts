/**
 * Implements `Machine`, the part of a host that survives its crashes: its name, clocks, disk and
 * event loop. Its members are documented in `interfaces.ts`.
 */
import { EventLoop } from "./event-loop.ts";
import type { Incarnation, Machine, Run, SimEvent, Storage } from "./interfaces.ts";

/**
 * A step that reads a clock more often than this is taken to be busy-waiting. Each further read
 * advances virtual time by 1 ms, so that the wait ends.
 */
const MAX_CLOCK_READS = 10_000;

interface MachineSetup {
  readonly name: string;
  readonly main: Machine["main"];
  readonly disk?: Storage | undefined;
  readonly env?: Machine["env"] | undefined;
}

export class KernelMachine implements Machine {
  incarnation: Incarnation | null = null;
  incarnations = 0;
  hasStarted = false;
  hasFinished = false;
  resumedAt = 0;
  mayExit = false;
  backlog: SimEvent[] | null = null;
  disk: Storage | null;
  clockOffset = 0;
  clockRate = 1;
  clockBase = 0;
  readonly loop = new EventLoop<SimEvent>();
  readonly run: Run;
  readonly name: string;
  readonly id: number;
  readonly main: Machine["main"];
  readonly env: Readonly<Record<string, string>>;

  /** Creates a machine without a process, and adds it to the run. */
  constructor(run: Run, { name, main, disk, env = {} }: MachineSetup) {
    this.run = run;
    this.name = name;
    this.id = run.machines.size;
    this.main = main;
    this.disk = disk ?? null;
    this.env = env;
    run.machines.set(name.toLowerCase(), this);
  }

  colocated(): Machine[] {
    if (this.disk === null) return [this];
    return [...this.run.machines.values()].filter(({ disk }) => disk === this.disk);
  }

  defer(event: SimEvent, isFirst = false): void {
    const { waiting } = this.loop;
    const at = isFirst ? waiting.findIndex(({ task }) => task.continues !== true) : -1;
    waiting.splice(at < 0 ? waiting.length : at, 0, event);
    this.run.waiting.add(this);
  }

  enqueue(event: SimEvent, isFirst = false): void {
    const { run } = this;
    if (event.due <= run.now && run.waiting.has(this)) this.defer(event, isFirst);
    else run.queue.push(event);
  }

  monotonic(): number {
    const { run } = this;
    run.clockReadAt = run.steps;
    if (++run.clockReads > MAX_CLOCK_READS) run.now++;
    return this.clockBase + run.now * this.clockRate;
  }

  wall(): number {
    return Math.floor(this.run.epoch + this.clockOffset + this.monotonic());
  }
}
