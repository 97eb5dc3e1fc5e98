/**
 * Runs long work in slices of 30 ms. Between them it yields to the event loop, and checks timeout,
 * memory and abort signal. It decides how far the work gets, and never affects what is counted.
 */
import type { Host } from "./host/host.ts";

/** Seconds between two yields. */
const SLICE = 0.03;
/** Calls of `isSliceOver` for one look at the clock. */
const ASKS_APART = 8;
/** Calls of `runOut` for one look at the memory in use, which the operating system has to tell. */
export const LOOKS_APART = 64;

export interface PacerOptions {
  /** The time limit in seconds. */
  readonly timeout: number;
  /** The most memory for the whole process, in bytes. */
  readonly maxMemory?: number;
  /** The bytes that are needed soon: arrays grow when they are full. */
  readonly ahead?: () => number;
  readonly signal?: AbortSignal | undefined;
  /** Called by `isOver` before every yield, with the elapsed seconds. */
  readonly onPause?: (seconds: number) => void;
}

export class Pacer {
  readonly host: Host;
  /** Why `isOver` has ended the work. */
  stopped: "time" | "interrupt" | null = null;
  /** Whether the slice was over at the last look: a plain field, for inner loops. */
  wasSliceOver = false;
  readonly #options: PacerOptions;
  readonly #since: number;
  #sliceEnds: number;
  #asks = 0;
  #looks = 0;

  constructor(host: Host, options: PacerOptions) {
    this.host = host;
    this.#options = options;
    this.#since = host.now();
    this.#sliceEnds = this.#since + SLICE;
  }

  get seconds(): number {
    return this.host.now() - this.#since;
  }

  /** Begins another slice. */
  begin(): void {
    this.#sliceEnds = this.host.now() + SLICE;
    this.wasSliceOver = false;
  }

  /** Whether the slice is over, for steps so short that only every eighth looks at the clock. */
  get isSliceOver(): boolean {
    if (this.#asks++ % ASKS_APART === 0) this.wasSliceOver = this.isDue;
    return this.wasSliceOver;
  }

  /** Whether the work was stopped or its time is over, for a loop that cannot yield. */
  get isLate(): boolean {
    return this.stopped !== null || this.seconds >= this.#options.timeout;
  }

  /** Whether the slice is over by now. */
  get isDue(): boolean {
    return this.host.now() >= this.#sliceEnds;
  }

  /**
   * Call often in a long loop: yields when a slice is over, and returns true once there is no time
   * left or the signal was given. A tight loop asks `isDue` first.
   */
  async isOver(): Promise<boolean> {
    if (this.stopped !== null) return true;
    if (!this.isDue) return false;
    const { timeout, signal, onPause } = this.#options;
    onPause?.(this.seconds);
    await this.host.pause();
    this.begin();
    if (signal?.aborted === true) this.stopped = "interrupt";
    else if (this.seconds >= timeout) this.stopped = "time";
    return this.stopped !== null;
  }

  /**
   * The resource that has run out; null if none has. Memory is sampled at every 64th call, or
   * always with `mustLook`.
   */
  runOut(mustLook = false): "time" | "memory" | "heap" | null {
    const { timeout } = this.#options;
    if (timeout !== Infinity && this.seconds >= timeout) return "time";
    if (this.host.isHeapFull()) return "heap";
    const looks = mustLook || ++this.#looks % LOOKS_APART === 0;
    return looks && this.#isOutOfMemory() ? "memory" : null;
  }

  #isOutOfMemory(): boolean {
    const { maxMemory = Infinity, ahead } = this.#options;
    return maxMemory !== Infinity && this.host.memory() + (ahead?.() ?? 0) > maxMemory;
  }
}
