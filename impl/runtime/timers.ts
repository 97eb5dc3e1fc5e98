/** Named timers on one of Node's, so that postponing one only changes a number. */

/** Node fires a longer timer at once. */
const DELAY_MAX = 2 ** 31 - 1;

export class Timers<Name> {
  readonly #deadlines = new Map<Name, number>();
  readonly #fire: (name: Name) => void;
  #timeout: ReturnType<typeof setTimeout> | undefined;
  #wakesAt = Infinity;

  constructor(fire: (name: Name) => void) {
    this.#fire = fire;
  }

  set(name: Name, milliseconds: number): void {
    const deadline = performance.now() + milliseconds;
    this.#deadlines.set(name, deadline);
    this.#wakeAt(deadline);
  }

  cancel(name: Name): void {
    this.#deadlines.delete(name);
  }

  clear(): void {
    this.#deadlines.clear();
    clearTimeout(this.#timeout);
    this.#wakesAt = Infinity;
  }

  #wakeAt(time: number): void {
    if (!(time < this.#wakesAt)) return;
    this.#wakesAt = time;
    clearTimeout(this.#timeout);
    const delay = Math.min(Math.max(Math.ceil(time - performance.now()), 1), DELAY_MAX);
    this.#timeout = setTimeout(() => {
      // Sockets are read before an immediate runs. After a pause, the heartbeat that is waiting
      // there thus postpones the election timer.
      const now = performance.now();
      setImmediate(() => this.#fireDue(now));
    }, delay);
  }

  #fireDue(now: number): void {
    clearTimeout(this.#timeout);
    this.#wakesAt = -Infinity;
    const due = [...this.#deadlines].filter(([, deadline]) => deadline <= now);
    for (const [name, deadline] of due.toSorted(([, one], [, other]) => one - other)) {
      if (this.#deadlines.get(name) !== deadline) continue;
      this.#deadlines.delete(name);
      this.#fire(name);
    }
    this.#wakesAt = Infinity;
    let next = Infinity;
    for (const deadline of this.#deadlines.values()) next = Math.min(next, deadline);
    this.#wakeAt(next);
  }
}
