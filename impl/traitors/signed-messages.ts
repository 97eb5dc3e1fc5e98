/**
 * Signed Messages, SM(m), without I/O: one general of Lamport, Shostak & Pease, "The Byzantine
 * Generals Problem" (1982), section 4. The host runs the synchronous rounds: it supplies the round
 * of each message and signals the end of each round. It need not authenticate senders, since orders
 * are signed.
 *
 * Generals are numbered: 0 is the commander, 1 to n are the lieutenants.
 */
import type { KeyObject } from "node:crypto";
import { type Addressed, NOTHING, type Step, send } from "../step.ts";
import { type Order, RETREAT } from "./oral-messages/generals.ts";
import { decode, encode, isGenuine, signOrder } from "./signed-orders.ts";

const COMMANDER = 0;

export interface Message extends Addressed {
  readonly bytes: Uint8Array;
}

/** A node's static configuration in the Byzantine Generals protocol: its number and the keys. */
export interface GeneralConfig {
  /** A unique name for this protocol run, so that signed orders cannot be replayed in another. */
  readonly campaign: string;
  readonly self: number;
  readonly privateKey: KeyObject;
  /** The public key of each general. */
  readonly keys: readonly KeyObject[];
}

export class Commander {
  readonly order: Order;
  readonly #config: GeneralConfig;

  constructor(config: GeneralConfig, order: Order) {
    this.#config = config;
    this.order = order;
  }

  /** SM(m), step 1: the commander signs its order and sends it to every lieutenant. */
  endRound(round: number): Step<Message> {
    if (round > 0) return NOTHING;
    const { campaign, privateKey, keys } = this.#config;
    const signatures = new Map([[COMMANDER, signOrder(campaign, this.order, privateKey)]]);
    const to = [...keys.keys()].filter((general) => general !== COMMANDER);
    return send({ to, bytes: encode({ order: this.order, signatures }) });
  }
}

export class Lieutenant {
  readonly #config: GeneralConfig;
  readonly #relays: number;
  readonly #orders = new Set<Order>();
  #decision: Order | null = null;

  /** @param relays the m of SM(m): the number of relay rounds */
  constructor(config: GeneralConfig, relays: number) {
    this.#config = config;
    this.#relays = relays;
  }

  get orders(): ReadonlySet<Order> {
    return this.#orders;
  }

  get decision(): Order | null {
    return this.#decision;
  }

  /**
   * SM(m), step 2: records a new order, countersigns it and relays it. Ignores messages that are
   * malformed, late or incorrectly signed.
   */
  receive(round: number, bytes: Uint8Array): Step<Message> {
    const { campaign, self, privateKey, keys } = this.#config;
    const read = this.#decision === null ? decode(bytes) : null;
    if (read === null || this.#orders.has(read.order)) return NOTHING;
    const { order, signatures } = read;
    if (signatures.size !== round || !signatures.has(COMMANDER)) return NOTHING;
    // Verify the signatures last, since that is by far the slowest check.
    for (const [general, signature] of signatures) {
      const key = keys[general];
      if (key === undefined || !isGenuine(campaign, order, signature, key)) return NOTHING;
    }
    this.#orders.add(order);
    const to = [...keys.keys()].filter((general) => general !== self && !signatures.has(general));
    if (round > this.#relays || to.length === 0) return NOTHING;
    const own = signOrder(campaign, order, privateKey);
    const signed = { order, signatures: new Map([...signatures, [self, own]]) };
    return send({ to, bytes: encode(signed) });
  }

  /** SM(m), step 3: decides after round m + 1, when all loyal lieutenants have the same orders. */
  endRound(round: number): void {
    if (round !== this.#relays + 1) return;
    const [order = RETREAT, another] = this.#orders;
    this.#decision = another === undefined ? order : RETREAT;
  }
}
