/** Timers and immediates in virtual time. */
import { AsyncResource } from "node:async_hooks";
import { type Life, type SimEvent, type Task, TICK } from "../kernel/run.ts";

export type Callback = (...args: unknown[]) => void;

/** Node rounds a delay down, and uses 1 ms for one that is out of range. */
export const durationOf = (delay: unknown): number => {
  const ms = (delay as number) * 1;
  return ms >= 1 && ms < 2 ** 31 ? Math.trunc(ms) : 1;
};

/** The timers of a life that were converted to numbers. */
const numbered = (): Map<string, Timer> => new Map();

/** The timer that was converted to this number. */
export const timerOf = (life: Life, id: number | string): Timer | undefined =>
  life.extension(numbered).get(String(id));

/** As an `AsyncResource`, a timer keeps the user's `AsyncLocalStorage` context. */
export class Timer extends AsyncResource implements Task {
  readonly kind: "timer" | "immediate";
  readonly #life: Life;
  readonly #callback: Callback;
  readonly #args: readonly unknown[];
  /** In ms on the host's clock; null for an immediate. */
  readonly #duration: number | null;
  readonly #repeats: boolean;
  /** Null once the timer has fired or was cleared. */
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

  /** Libraries read this and the next two fields of Node's timers. */
  get _destroyed(): boolean {
    return this.#event === null;
  }

  get _idleTimeout(): number {
    return this.#isCleared ? -1 : (this.#duration ?? -1);
  }

  get _onTimeout(): Callback | null {
    return this.#isCleared ? null : this.#callback;
  }

  /** Node's own `clearTimeout`, which its modules hold on to, clears a timer by this assignment. */
  set _onTimeout(_: null) {
    this.close();
  }

  label(): string {
    if (this.#duration === null) return "immediate";
    return `${this.#repeats ? "interval" : "timer"} of ${this.#duration} ms`;
  }

  run(): void {
    if (!this.#repeats) this.#event = null;
    try {
      this.runInAsyncScope(this.#callback, this, ...this.#args);
    } finally {
      if (this.#repeats) this.refresh();
    }
  }

  refresh(): this {
    if (this.#event !== null) this.#event.isCancelled = true;
    const delay = this.#duration === null ? TICK : this.#duration / this.#life.machine.clockRate;
    this.#event = this.#isCleared ? null : this.#life.schedule(delay, this);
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
    return this.#hasRef && (this.#duration !== null || this.#event !== null);
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    const timers = this.#life.extension(numbered);
    if (this.#number === 0) timers.set(String((this.#number = timers.size + 1)), this);
    return this.#number;
  }
}

export const sleep = (life: Life, delay: unknown): Promise<void> =>
  new Promise((resolve) => void new Timer(life, () => resolve(), [], durationOf(delay)));
