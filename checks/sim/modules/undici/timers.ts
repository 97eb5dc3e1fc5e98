/**
 * The timeouts of undici's connections. They are timers of the platform, like those of TCP: a trace
 * names them by their purpose, and a search does not wait for them as it does for a host's timers.
 */
import { currentIncarnation } from "../../kernel/context.ts";
import type { SimEvent } from "../../kernel/interfaces.ts";
import { UNDICI_TIMEOUTS } from "../../net/platform-timeouts.ts";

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

/**
 * Runs a function without capturing stack traces. undici closes an idle connection with an error,
 * whose stack trace is costly and never shown.
 */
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

/** The ms after which a coarse timer has fired at the latest. */
const coarseDelayOf = (ms: number): number => Math.max(2, Math.ceil(ms / TICK_MS)) * TICK_MS;

/** Lets the search derive a delay from a coarse timer, unless its length is undici's default. */
const noteCoarseTimer = ({ name }: Function, ms: number): void => {
  const run = currentIncarnation()?.run;
  const { connect, response } = UNDICI_TIMEOUTS;
  const isDefault = ms === (name === "onParserTimeout" ? response : connect);
  if (run?.compatibility.hasUndici && !isDefault) run.timers.add(coarseDelayOf(ms));
};

/** Fires when undici's interval would, without the 600 steps of that interval in five minutes. */
const setFastTimeout: SetTimeout = (callback, ms, argument) => {
  noteCoarseTimer(callback, ms);
  const label = (): string => `fetch times out after ${ms} ms`;
  return new ConnectionTimer(coarseDelayOf(ms), label, () => callback(argument));
};

const clear = (timer: ConnectionTimer): void => timer.clear();

/** Replaces undici's module of coarse timers. */
export const fastTimers = { setFastTimeout, clearFastTimeout: clear, clearTimeout: clear };

/** Whether a file is the module of coarse timers in a host's own copy of undici. */
export const isUndiciTimers = (file: string): boolean =>
  file.replaceAll("\\", "/").endsWith("/node_modules/undici/lib/util/timers.js");

const watchCoarseTimers = (timers: Record<string, Function | undefined>): void => {
  for (const name of ["setTimeout", "setFastTimeout"]) {
    const start = timers[name];
    if (start === undefined) continue;
    timers[name] = (callback: Function, ms: number, argument: unknown): unknown => {
      noteCoarseTimer(callback, ms);
      return start(callback, ms, argument);
    };
  }
};

/** Wraps the function of that module, whose timers show the search only their common interval. */
export const withWatchedTimers =
  (run: Function) =>
  (exports: object, require: unknown, module: NodeJS.Module, ...paths: string[]): void => {
    run.call(exports, exports, require, module, ...paths);
    watchCoarseTimers(module.exports);
  };
