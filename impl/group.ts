/** What the cores share that have a fixed group of nodes, and a goal that clients wait for. */
import { type Boot, done, type Event, refused, type Types } from "./core.ts";

/** The nodes of a protocol that numbers them from 0, and those to which this one is connected. */
export class Group {
  readonly self: number;
  readonly size: number;
  readonly others: readonly number[];
  readonly #connected = new Set<number>();

  /** @throws RangeError if the nodes have other numbers */
  constructor({ self, peers }: Boot<Types>) {
    if (!peers.includes(self) || peers.some((_, at) => !peers.includes(at)))
      throw new RangeError(
        `the nodes must be numbered from 0 and include node ${self}, but are ${peers.join(", ")}`,
      );
    this.self = self;
    this.size = peers.length;
    this.others = peers.filter((peer) => peer !== self);
  }

  get isConnected(): boolean {
    return this.#connected.size === this.others.length;
  }

  has(node: number): boolean {
    return node < this.size;
  }

  isUp(peer: number): boolean {
    return peer === this.self || this.#connected.has(peer);
  }

  link({ peer, up }: { readonly peer: number; readonly up: boolean }): void {
    if (up && this.has(peer)) this.#connected.add(peer);
    else this.#connected.delete(peer);
  }
}

const WAITING_MAX = 1024;

/** The requests that wait for one result, such as a decision. */
export class Waiting<Result> {
  readonly #ids: number[] = [];

  /** Keeps a request, or returns its refusal if too many wait. */
  add(id: number): readonly Event<Result>[] {
    if (this.#ids.length === WAITING_MAX) return [refused(id, "busy")];
    this.#ids.push(id);
    return [];
  }

  /** Answers all requests, unless the result is still null. */
  answers(result: Result | null): readonly Event<Result>[] {
    return result === null ? [] : this.#ids.splice(0).map((id) => done(id, result));
  }
}
