/**
 * The timeouts of undici's connections. They are timers of the platform, like those of TCP: a trace
 * names them by their purpose, and a search does not wait for them as it does for a host's timers.
 */
import { currentIncarnation } from "../../kernel/context.ts";
import type { SimEvent } from "../../kernel/interfaces.ts";

/** The period of the interval with which undici checks its long timeouts, in ms. */
const TICK_MS = 499;

class ConnectionTimer {
  readonly #incarnation = currentIncarnation()!;
  readonly #delay: number;
  readonly #label: () => string;
  readonly #run: () => void;
  #event: SimEvent | null = null;

  constructor(delay: number, label: () => string, run: () => void) {
    this.#delay = delay;
    this.#label = label;
    this.#run = run;
    this.refresh();
  }

  refresh(): void {
    const incarnation = this.#incarnation;
    const delay = this.#delay / incarnation.machine.clockRate;
    this.clear();
    this.#event = incarnation.setTimer(delay, this.#label, this.#run, this.#delay);
  }

  clear(): void {
    if (this.#event !== null) this.#event.isCancelled = true;
  }

  unref(): void {}
}

/** undici closes an idle connection with an error, whose stack trace is costly and never shown. */
const withoutStacks = (run: () => void): void => {
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    run();
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
};

type SetTimeout = <T>(callback: (argument: T) => void, ms: number, argument: T) => ConnectionTimer;

/** Replaces `setTimeout` in the client of HTTP/1, which uses it only to close an idle connection. */
export const setIdleTimeout: SetTimeout = (callback, ms, argument) => {
  currentIncarnation()!.run.timers.add(ms);
  const label = (): string => `socket is idle for ${ms} ms`;
  return new ConnectionTimer(ms, label, () => withoutStacks(() => callback(argument)));
};

/** Fires when undici's interval would, without the 600 steps of that interval in five minutes. */
const setFastTimeout: SetTimeout = (callback, ms, argument) => {
  const ticks = Math.max(2, Math.ceil(ms / TICK_MS));
  const label = (): string => `fetch times out after ${ms} ms`;
  return new ConnectionTimer(ticks * TICK_MS, label, () => callback(argument));
};

const clear = (timer: ConnectionTimer): void => timer.clear();

/** Replaces undici's module of coarse timers. */
export const fastTimers = { setFastTimeout, clearFastTimeout: clear, clearTimeout: clear };
