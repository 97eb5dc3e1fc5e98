/** The timeout of an HTTP/2 session or stream, which any activity restarts. */
import type { EventEmitter } from "node:events";
import { Timer } from "../../builtins/timers.ts";
import type { Incarnation } from "../../kernel/interfaces.ts";
import { tryStopAtStreamTimeout } from "../platform-timeouts.ts";

export class IdleTimer {
  readonly #incarnation: Incarnation;
  readonly #emitter: EventEmitter;
  #timer: Timer | null = null;

  constructor(incarnation: Incarnation, emitter: EventEmitter) {
    this.#incarnation = incarnation;
    this.#emitter = emitter;
  }

  /** Implements `setTimeout` of an HTTP/2 session or stream. A timeout of 0 turns the timer off. */
  set(timeout: number, callback?: () => void): void {
    const emit = (): void => {
      if (!tryStopAtStreamTimeout(this.#incarnation, this.#emitter, timeout))
        this.#emitter.emit("timeout");
    };
    this.#timer?.close();
    this.#timer = timeout > 0 ? new Timer(this.#incarnation, emit, [], Math.ceil(timeout)) : null;
    if (callback !== undefined) this.#emitter[timeout > 0 ? "once" : "off"]("timeout", callback);
  }

  touch(): void {
    this.#timer?.refresh();
  }
}
