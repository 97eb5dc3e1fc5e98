import type { Addressed, Boot } from "../core.ts";
import { NOTHING, type Step } from "../step.ts";

/** The nodes of a protocol that numbers them from 0, and those to which this one is connected. */
export class Group {
  readonly self: number;
  readonly size: number;
  readonly others: readonly number[];
  readonly #connected = new Set<number>();

  /** @throws RangeError if the nodes have other numbers */
  constructor({ self, peers }: Boot) {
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

  /** Notes a link's state. Returns the messages of `greet` if it has come up. */
  link<Message extends Addressed = never>(
    { peer, up }: { readonly peer: number; readonly up: boolean },
    greet: () => Step<Message> = () => NOTHING,
  ): Step<Message> {
    this.#connected.delete(peer);
    if (!up || !this.has(peer)) return NOTHING;
    this.#connected.add(peer);
    return greet();
  }
}
