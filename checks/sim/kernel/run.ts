/**
 * Implements `Run`, one execution of a world: its virtual time, event queue, machines and choices.
 * Its members are documented in `interfaces.ts`, and `scheduler.ts` takes its steps.
 */
import {
  type AssumptionScope,
  type WorldAssumption,
  worldCaveatText,
  type WorldWarning,
} from "./caveats.ts";
import {
  type ChoiceKind,
  type ChoiceMenu,
  type ChoicePoint,
  type ChoiceStrategy,
  RunChoices,
} from "./choices.ts";
import { type Compatibility, compatibilityOf, type TokenVersion } from "./compatibility.ts";
import { isLive, isReady } from "./event-loop.ts";
import { EventQueue } from "./event-queue.ts";
import { KernelEvent } from "./event.ts";
import { Extensible } from "./extensible.ts";
import { hashPrefix } from "./hash.ts";
import type { DelayBounds, Machine, Run, RunProblem, SimEvent } from "./interfaces.ts";
import type { RunLog } from "./log.ts";
import { EPOCH, isDelay, JITTER, LATENCY, TICK } from "./time.ts";

/**
 * The most pending events of one queue that the simulator examines when it lists the events that
 * could run next. Without a limit, a run with thousands of pending events would take quadratic
 * time.
 */
export const MAX_PENDING = 512;

/**
 * Code that calls `setImmediate` more often than this while an injected fault or delay is still in
 * effect is assumed to be busy-waiting. Further immediates then advance virtual time in larger
 * jumps.
 */
const MAX_SPINS = 1_000;

interface RunSetup extends Pick<Run, "seed" | "delays" | "log" | "search"> {
  readonly strategy: ChoiceStrategy;
  readonly reach?: DelayBounds | undefined;
  readonly version: TokenVersion;
}

export class KernelRun extends Extensible implements Run {
  epoch = EPOCH;
  now = 0;
  quietAt = 0;
  setUpUntil = 0;
  hasApps = false;
  steps = 0;
  digest = 0;
  nextEventId = 0;

  problem: RunProblem | null = null;
  uncaught: Run["uncaught"] = null;
  blamesEndlessStep: Run["blamesEndlessStep"] = () => false;
  cause: Run["cause"] = null;
  isAudited = false;
  clockReads = 0;
  clockReadAt = 0;
  readonly warnings: Run["warnings"] = new Map();
  readonly assumptions = new Map<string, WorldAssumption>();
  readonly passAssumptions = new Map<string, WorldAssumption>();
  readonly timers = new Set<number>();

  readonly onEnd: (() => void)[] = [];
  readonly outside: (() => Promise<void>)[] = [];
  onMidStepCrash: (host: string) => void = () => {};
  runAbortably: Run["runAbortably"] = (work) => work(new AbortController().signal);
  onStep: Run["onStep"] = null;
  onPrint: Run["onPrint"] = null;

  readonly machines = new Map<string, Machine>();
  readonly queue = new EventQueue<SimEvent>();
  readonly waiting = new Set<Machine>();

  readonly seed: number;
  readonly delays: readonly number[];
  readonly reach: DelayBounds;
  readonly compatibility: Compatibility;
  readonly choices: RunChoices;
  readonly log: RunLog | null;
  readonly search: object;
  /**
   * Counts the `setImmediate` calls made while an injected fault or delay was still in effect, to
   * detect busy-waiting.
   */
  #spins = 0;

  constructor({ seed, strategy, delays, reach, version, log, search }: RunSetup) {
    super();
    this.search = search;
    this.seed = seed;
    this.delays = delays;
    this.reach = reach ?? { longest: LATENCY, given: [], arrivals: new Map() };
    this.compatibility = compatibilityOf(version);
    this.log = log;
    this.choices = new RunChoices(strategy, (deviation) => log?.deviate(deviation));
  }

  get isSuspended(): boolean {
    return this.outside.length > 0;
  }

  pending(): readonly SimEvent[] {
    const found: SimEvent[] = [];
    const collect = (events: readonly SimEvent[]): void => {
      for (let at = 0; at < events.length && at < MAX_PENDING; at++)
        if (events[at]!.machine !== null && isLive(events[at]!)) found.push(events[at]!);
    };

    for (const { loop } of this.waiting) collect(loop.waiting);
    collect(this.queue.pending);
    return found;
  }

  scheduleInternal(delay: number, action: () => void): SimEvent {
    const task = { kind: "immediate", phase: "check", label: () => "", run: action } as const;
    const event = new KernelEvent(this.now + delay, null, null, task);
    this.queue.push(event);
    return event;
  }

  noteDisturbance(duration: number): void {
    this.quietAt = Math.max(this.quietAt, this.now + duration);
  }

  nextImmediateDelay(): number {
    if (!this.compatibility.fastForwardsPolling || this.now >= this.quietAt) return TICK;
    this.#spins++;
    if (this.#spins <= MAX_SPINS) return TICK;

    // The code is busy-waiting with `setImmediate`, and would need millions of steps to get through
    // a long delay. So let each further call advance virtual time halfway to the next timer or I/O.
    const awaited = this.queue.pending.filter((event) => isLive(event) && !isReady(event));
    const nextDue = awaited.reduce((earliest, { due }) => Math.min(earliest, due), this.quietAt);
    return Math.max(1, Math.floor((nextDue - this.now) / 2 / TICK)) * TICK;
  }

  chooseOutcome<T extends string>(name: string, outcomes: readonly [T, ...T[]]): T {
    return this.#chooseAmong(name, "outcome", outcomes);
  }

  chooseOtherOrder(name: string): boolean {
    return this.choices.variesOrders && this.#chooseAmong(name, "order", ["no", "yes"]) === "yes";
  }

  #chooseAmong<T extends string>(name: string, kind: ChoiceKind, values: readonly [T, ...T[]]): T {
    const menu = (): ChoiceMenu => values.slice(1).map((value) => [value]);
    const allows = (value: string): boolean => menu().flat().includes(value);
    const point = this.choices.point(name, { kind, menu, allows });
    return (this.choices.choose(point) as T | null) ?? values[0];
  }

  jitterPoint(name: string, extraDelays: readonly number[] = []): ChoicePoint {
    const menu = (): ChoiceMenu =>
      [...new Set([...JITTER, ...extraDelays])].map((delay) => [`${delay}`]);
    return this.choices.point(name, { kind: "timing", menu, allows: isDelay });
  }

  chooseLatency(point: ChoicePoint, defaultLatency = LATENCY): number {
    const value = this.choices.choose(point);
    if (value === null) return defaultLatency;
    this.noteDisturbance(Number(value));
    return Number(value);
  }

  mix(value: number): void {
    this.digest = (Math.imul(this.digest ^ value, 0x01000193) + (this.digest >>> 15)) | 0;
  }

  mixData(data: string | Uint8Array): void {
    this.mix(hashPrefix(data));
  }

  assume(assumption: WorldAssumption, scope: AssumptionScope = "any"): void {
    const assumptions = scope === "any" ? this.assumptions : this.passAssumptions;
    assumptions.set(worldCaveatText(assumption), assumption);
  }

  warn(warning: WorldWarning, stackOf?: () => Error | null): void {
    const text = worldCaveatText(warning);
    if (!this.warnings.has(text)) this.warnings.set(text, { warning, stack: stackOf?.() ?? null });
  }

  report(message: string, host: string | null, stack: Error | null, isEndlessStep = false): void {
    this.problem ??= { message, host, stack, ...(isEndlessStep && { isEndlessStep }) };
  }
}
