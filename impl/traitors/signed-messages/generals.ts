/** The commander and a lieutenant of Signed Messages, SM(m). Who sent a message does not matter. */
import { Bytes, Natural, variant } from "../../codec.ts";
import type { General, Order } from "../rounds.ts";
import { decode, encode, type Keys, type SignedOrder } from "./signed-orders.ts";

const COMMANDER = 0;
const RETREAT = "retreat";

export const Message = variant("order", { round: Natural, bytes: Bytes });
export type Message = typeof Message.Type;

const sent = (to: readonly number[], signed: SignedOrder) => [
  { to, kind: "order" as const, bytes: encode(signed) },
];

export class Commander implements General<Message> {
  readonly decision: Order;
  readonly #keys: Keys;

  constructor(keys: Keys, order: Order) {
    this.#keys = keys;
    this.decision = order;
  }

  receive() {
    return [];
  }

  /** SM(m), step 1: the commander signs its order and sends it to every lieutenant. */
  endRound(round: number) {
    if (round > 0) return [];
    const keys = this.#keys;
    const order = this.decision;
    const signatures = new Map([[COMMANDER, keys.sign(order)]]);
    return sent(keys.generals.slice(1), { order, signatures });
  }
}

export class Lieutenant implements General<Message> {
  readonly #self: number;
  readonly #keys: Keys;
  readonly #relays: number;
  readonly #orders = new Set<Order>();
  #decision: Order | null = null;

  /** @param relays the m of SM(m): the number of relay rounds */
  constructor(self: number, keys: Keys, relays: number) {
    this.#self = self;
    this.#keys = keys;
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
  receive(_: number, { round, bytes }: Message) {
    const self = this.#self;
    const keys = this.#keys;
    const read = this.#decision === null ? decode(bytes) : null;
    if (read === null || this.#orders.has(read.order)) return [];
    const { order, signatures } = read;
    if (signatures.size !== round || !signatures.has(COMMANDER)) return [];
    // Verify the signatures last, since that is by far the slowest check.
    for (const [general, signature] of signatures)
      if (!keys.isGenuine(general, order, signature)) return [];
    this.#orders.add(order);
    const to = keys.generals.filter((general) => general !== self && !signatures.has(general));
    if (round > this.#relays || to.length === 0) return [];
    return sent(to, { order, signatures: new Map([...signatures, [self, keys.sign(order)]]) });
  }

  /** SM(m), step 3: decides after round m + 1, when all loyal lieutenants have the same orders. */
  endRound(round: number) {
    if (round !== this.#relays + 1) return [];
    const [order = RETREAT, another] = this.#orders;
    this.#decision = another === undefined ? order : RETREAT;
    return [];
  }
}
