/**
 * Enforces limits of time and memory. A `Pacer` runs long work in 30 ms slices, and between them
 * yields to the event loop and checks the limits and the abort signal. It can stop work early, but
 * never changes results. Work that cannot yield uses `replay-deadline.ts` instead.
 */
import { Deadline } from "./deadline.ts";
import { Interrupted, OutOfMemory } from "./errors.ts";
import { type Platform, isInterruptPending } from "./host/host.ts";

/** Length of a time slice: seconds between yields to the event loop. */
const SLICE = 0.03;
/** Tight loops read the clock only once per this many polls, since reading it is slow. */
const CLOCK_INTERVAL = 8;
/** Memory usage, which needs a system call, is sampled once per this many checks of the limits. */
export const MEMORY_INTERVAL = 64;

/** Why work was cancelled from outside: by its time limit, or by its abort signal. */
export type Cancellation = "time" | "interrupt";
/** Why work has stopped early. `heap` is V8's heap, which holds objects but no typed arrays. */
export type StopReason = Cancellation | "memory" | "heap";

/** The limits that all long work shares. */
export interface Limits {
  /** The time limit in seconds. */
  readonly timeout: number;
  /** Memory limit for the whole process, in bytes. */
  readonly maxMemory: number;
}

/** Returns a function that says whether the abort signal or the deadline has cancelled the work. */
export const cancellationAt =
  (deadline: Deadline, signal?: AbortSignal) => (): Cancellation | null => {
    if (signal?.aborted === true) return "interrupt";
    return deadline.isPast ? "time" : null;
  };

/** Like `cancellationAt`, with a deadline that starts now. */
export const cancellationBy = (given: {
  readonly timeout?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}): (() => Cancellation | null) => cancellationAt(new Deadline(given.timeout), given.signal);

/**
 * Whether a signal is aborted, or will be once the event loop has seen Ctrl-C. This lets Ctrl-C
 * stop work that never yields to the event loop.
 */
export const isAborted = (signal: AbortSignal | undefined): boolean =>
  signal !== undefined && (signal.aborted || isInterruptPending());

export interface PacerOptions extends Pick<Limits, "timeout">, Partial<Omit<Limits, "timeout">> {
  /** Bytes about to be allocated by growing arrays; counted against the memory limit. */
  readonly ahead?: () => number;
  readonly signal?: AbortSignal | undefined;
  /** Called with the elapsed seconds each time `yieldAndCheckStop` yields, to report progress. */
  readonly onPause?: (seconds: number) => void;
}

/** Runs work and returns its result; null if a limit interrupts it, or an allocation fails. */
export const unlessExhausted = async <T>(work: () => Promise<T>): Promise<T | null> => {
  try {
    return await work();
  } catch (error) {
    if (error instanceof Interrupted || error instanceof OutOfMemory) return null;
    throw error;
  }
};

export class Pacer {
  /**
   * How often any work on this thread has run out of time or memory, even if no report says so. If
   * this grows during a check, the result may depend on the machine, and is not reproducible.
   */
  static exhaustions = 0;
  readonly host: Platform;
  /** Why `yieldAndCheckStop` has stopped the work; null while the work may continue. */
  stopped: Cancellation | null = null;
  /** Whether the time slice had ended at the last check; a plain field, cheap for inner loops. */
  wasSliceOver = false;
  readonly #options: PacerOptions;
  readonly #since: number;
  #sliceEnds: number;
  #slicePolls = 0;
  #memoryPolls = 0;

  constructor(host: Platform, options: PacerOptions) {
    this.host = host;
    this.#options = options;
    this.#since = host.now();
    this.#sliceEnds = this.#since + SLICE;
  }

  get seconds(): number {
    return this.host.now() - this.#since;
  }

  /** Starts a new time slice. */
  begin(): void {
    this.#sliceEnds = this.host.now() + SLICE;
    this.wasSliceOver = false;
  }

  /**
   * Returns whether the time slice has ended, and records that in `wasSliceOver`. It reads the
   * clock only on every eighth call, so it suits loops with very short iterations.
   */
  pollSliceEnd(): boolean {
    if (this.#slicePolls++ % CLOCK_INTERVAL === 0) this.wasSliceOver = this.shouldYield;
    return this.wasSliceOver;
  }

  /** Whether the work was stopped or has timed out. Loops that cannot yield test this. */
  get isLate(): boolean {
    return this.stopped !== null || this.seconds >= this.#options.timeout;
  }

  /** Whether the current time slice has ended. Always reads the clock. */
  get shouldYield(): boolean {
    return this.host.now() >= this.#sliceEnds;
  }

  /**
   * Call often in a long loop: yields at the end of a time slice, and returns true after a timeout
   * or abort. Tight loops should test `shouldYield` first.
   */
  async yieldAndCheckStop(): Promise<boolean> {
    if (this.stopped !== null) return true;
    if (!this.shouldYield) return false;

    const { timeout, signal, onPause } = this.#options;
    onPause?.(this.seconds);
    await this.host.pause();
    this.begin();

    if (signal?.aborted === true) this.stopped = "interrupt";
    else if (this.seconds >= timeout) this.stopped = "time";
    return this.stopped !== null;
  }

  /** Yields to the event loop and starts a new time slice. Returns why work must stop, or null. */
  async pause(seconds?: number): Promise<StopReason | null> {
    await this.host.pause(seconds);
    this.begin();
    return this.#options.signal?.aborted === true ? "interrupt" : this.exhausted(true);
  }

  /** Returns why work must stop, or null, without yielding. */
  poll(): StopReason | null {
    return isAborted(this.#options.signal) ? "interrupt" : this.exhausted();
  }

  /**
   * The resource that is exhausted, or null. Memory is sampled on every 64th call, or always with
   * `mustSample`.
   */
  exhausted(mustSample = false): Exclude<StopReason, "interrupt"> | null {
    const resource = this.#exhausted(mustSample);
    if (resource !== null) Pacer.exhaustions++;
    return resource;
  }

  #exhausted(mustSample: boolean): Exclude<StopReason, "interrupt"> | null {
    const { timeout } = this.#options;
    if (timeout !== Infinity && this.seconds >= timeout) return "time";
    if (this.host.isHeapFull()) return "heap";
    const shouldSample = mustSample || ++this.#memoryPolls % MEMORY_INTERVAL === 0;
    return shouldSample && this.#isOutOfMemory() ? "memory" : null;
  }

  #isOutOfMemory(): boolean {
    const { maxMemory = Infinity, ahead } = this.#options;
    return maxMemory !== Infinity && this.host.memory() + (ahead?.() ?? 0) > maxMemory;
  }
}
