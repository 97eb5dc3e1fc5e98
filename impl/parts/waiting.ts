import { done, type Event, refused, unknown } from "../core.ts";

const WAITING_MAX = 1024;

/** The requests that wait for one result, such as a decision. */
export class Waiting<Result> {
  readonly #ids: number[] = [];

  get size(): number {
    return this.#ids.length;
  }

  get isFull(): boolean {
    return this.size === WAITING_MAX;
  }

  /** Keeps a request, or returns its refusal if too many wait. */
  add(id: number): readonly Event<Result>[] {
    if (this.isFull) return [refused(id, "busy")];
    this.#ids.push(id);
    return [];
  }

  /** Answers all requests, unless the result is still null. */
  answers(result: Result | null): readonly Event<Result>[] {
    return result === null ? [] : this.#ids.splice(0).map((id) => done(id, result));
  }

  /** Answers that the outcome of all requests is unknown. */
  abandon(reason: string): readonly Event<Result>[] {
    return this.#ids.splice(0).map((id) => unknown(id, reason));
  }
}
