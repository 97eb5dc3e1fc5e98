/** Records the inferred claims that a search relies on, so that they can be verified later. */
import { PairMap } from "../../../base/memory/pair-map.ts";
import type { MessageType } from "../../../model/instance.ts";
import type { Tables } from "../../states/tables.ts";
import type { Delivery } from "./fixpoint.ts";

/**
 * A message type is left alone once its refuted claims have cost this many times the states of
 * the largest search so far, plus a constant. That bounds the cost of restarts.
 */
const MAX_WASTE = { times: 2, states: 20_000 } as const;

/** Thrown to abandon a search that relied on a refuted claim. */
export class RefutedClaim extends Error {}

export class Claims {
  readonly #tables: Tables;
  readonly #inference: Inference;
  readonly #types: Set<MessageType>;
  /** For each message type, the states of the searches that its claims have invalidated. */
  readonly #wasted = new Map<MessageType, number>();
  #largest = 0;
  #used = new PairMap();

  /** @param types the message types to make claims about. */
  constructor(tables: Tables, inference: Inference, types: ReadonlySet<MessageType>) {
    this.#tables = tables;
    this.#inference = inference;
    this.#types = new Set(types);
  }

  /** Whether no message type is left to make claims about. */
  get isOff(): boolean {
    return this.#types.size === 0;
  }

  /** Whether the claim holds as far as is known. If so, the search relies on it from now on. */
  assume(local: number, envelope: number): boolean {
    const isClaimed = this.#types.has(this.#tables.envelopes.type(envelope));
    if (!isClaimed || !this.#inference.holds(local, envelope)) return false;
    this.#used.set(local, envelope, 0);
    return true;
  }

  /**
   * Whether all claims that the search relies on still hold.
   * @param states the size of the search, which has to be repeated otherwise.
   */
  verify(states: number): boolean {
    this.#inference.refresh();
    const refuted = [...this.#used.keys()].filter((pair) => !this.#inference.holds(...pair));
    this.#largest = Math.max(this.#largest, states);
    const types = new Set(refuted.map(([, envelope]) => this.#tables.envelopes.type(envelope)));
    for (const type of types) {
      const wasted = (this.#wasted.get(type) ?? 0) + states;
      this.#wasted.set(type, wasted);
      if (wasted > MAX_WASTE.times * this.#largest + MAX_WASTE.states) this.#types.delete(type);
    }
    return refuted.length === 0;
  }

  /** Call it when a new search begins. */
  clear(): void {
    this.#used = new PairMap();
  }
}

/**
 * A claim about a message in a local state of its receiver, made from what the search has seen so
 * far. More knowledge can refute a claim, and never establishes one that was denied.
 */
export interface Inference {
  holds(local: number, envelope: number): boolean;
  /** Forgets the claims made so far, so that `holds` decides them from current knowledge. */
  refresh(): void;
}

/**
 * Applies each generator of the symmetry group to a pair. A stored state stands for its whole
 * orbit, so a claim must hold for these images too.
 */
export const imagesIn = (tables: Tables, [local, envelope]: Delivery): readonly Delivery[] =>
  (tables.symmetry?.generators ?? []).map((images) => [
    images.localOf(tables.envelopes.receiver(envelope), local),
    images.envelopeOf(envelope),
  ]);
