/** Timers and immediates in virtual time. */
import { AsyncResource } from "node:async_hooks";
import type { Patches } from "../kernel/patch.ts";
import { type Life, type SimEvent, type Task, TICK } from "../kernel/run.ts";

type Callback = (...args: unknown[]) => void;

/** Node rounds a delay down, and uses 1 ms for one that is out of range. */
const durationOf = (delay: unknown): number => {
  const ms = Number(delay);
  return ms >= 1 && ms < 2 ** 31 ? Math.trunc(ms) : 1;
};

/** The timers of a life that were converted to numbers. */
const numbered = (): Map<number, Timer> => new Map();

/** As an `AsyncResource`, a timer keeps the user's `AsyncLocalStorage` context. */
export class Timer extends AsyncResource implements Task {
  readonly kind: "timer" | "immediate";
  readonly #life: Life;
  readonly #callback: Callback;
  readonly #args: readonly unknown[];
  /** In ms on the host's clock; null for an immediate. */
  readonly #duration: number | null;
  readonly #repeats: boolean;
  #event: SimEvent | null = null;
  #isCleared = false;
  #hasRef = true;
  #number = 0;

  constructor(
    life: Life,
    callback: Callback,
    args: readonly unknown[],
    duration: number | null,
    repeats = false,
  ) {
    super("SimTimer", { requireManualDestroy: true });
    this.kind = duration === null ? "immediate" : "timer";
    this.#life = life;
    this.#callback = callback;
    this.#args = args;
    this.#duration = duration;
    this.#repeats = repeats;
    if (duration !== null) life.run.timers.add(duration);
    this.refresh();
  }

  label(): string {
    if (this.#duration === null) return "immediate";
    return `${this.#repeats ? "interval" : "timer"} of ${this.#duration} ms`;
  }

  run(): void {
    if (this.#repeats) this.refresh();
    this.runInAsyncScope(this.#callback, this, ...this.#args);
  }

  refresh(): this {
    if (this.#event !== null) this.#event.isCancelled = true;
    const delay = this.#duration === null ? TICK : this.#duration / this.#life.machine.clockRate;
    if (!this.#isCleared) this.#event = this.#life.schedule(delay, this);
    return this;
  }

  close(): this {
    this.#isCleared = true;
    return this.refresh();
  }

  /** Has no other effect: a host never exits because it is idle. */
  unref(): this {
    this.#hasRef = false;
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    const timers = this.#life.extension(numbered);
    if (this.#number === 0) timers.set((this.#number = timers.size + 1), this);
    return this.#number;
  }
}

export const sleep = (life: Life, delay: unknown): Promise<void> =>
  new Promise((resolve) => void new Timer(life, () => resolve(), [], durationOf(delay)));

export const patchTimers = (patches: Patches): void => {
  const start =
    (repeats: boolean) =>
    (life: Life, callback: Callback, delay: unknown, ...args: unknown[]): Timer =>
      new Timer(life, callback, args, durationOf(delay), repeats);
  patches.method(globalThis, "setTimeout", start(false));
  patches.method(globalThis, "setInterval", start(true));
  patches.method(
    globalThis,
    "setImmediate",
    (life, callback: Callback, ...args: unknown[]) => new Timer(life, callback, args, null),
  );
  for (const name of ["clearTimeout", "clearInterval", "clearImmediate"])
    patches.method(globalThis, name, (life, timer: unknown) => {
      (timer instanceof Timer ? timer : life.extension(numbered).get(Number(timer)))?.close();
    });
};
