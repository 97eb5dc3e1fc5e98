/** Tests SM(m) with real signatures: which messages a lieutenant accepts and which it rejects. */
import { describe, expect, it } from "vitest";
import {
  Commander,
  generateKeys,
  Lieutenant,
  type Order,
} from "../../impl/traitors/signed-messages.ts";
import { encode, keysOf } from "../../impl/traitors/signed-messages/signed-orders.ts";

const [ATTACK, RETREAT, CAMPAIGN] = ["attack", "retreat", "Athens"] as const;
const army = generateKeys(3);
const general = (self: number, campaign: string = CAMPAIGN) => keysOf({ ...army[self]!, campaign });
const lieutenant = (self = 1): Lieutenant => new Lieutenant(self, general(self), 1);
const receive = (node: Lieutenant, round: number, bytes: Uint8Array) =>
  node.receive(0, { kind: "order", round, bytes });

const signedBy = (signers: readonly number[], order: Order, campaign?: string): Uint8Array => {
  const signatures = signers.map(
    (signer) => [signer, general(signer, campaign).sign(order)] as const,
  );
  return encode({ order, signatures: new Map(signatures) });
};

const changed = (bytes: Uint8Array, at: number): Uint8Array => bytes.with(at, bytes[at]! ^ 1);

describe("an SM(m) lieutenant", () => {
  it("obeys a signed order, and relays it with its own signature added", () => {
    const [node, other] = [lieutenant(), lieutenant(2)];
    const [order] = new Commander(general(0), ATTACK).endRound(0);
    const [relay, ...more] = receive(node, 1, order!.bytes);
    expect([relay!.to, more]).toEqual([[2], []]);
    receive(other, 2, relay!.bytes);
    for (const one of [node, other]) one.endRound(2);
    expect([node.decision, other.decision]).toEqual([ATTACK, ATTACK]);
  });

  it("retreats if the commander has signed two different orders", () => {
    const node = lieutenant();
    receive(node, 1, signedBy([0], ATTACK));
    receive(node, 2, signedBy([0, 2], RETREAT));
    node.endRound(2);
    expect([node.orders.size, node.decision]).toEqual([2, RETREAT]);
  });

  const good = signedBy([0], ATTACK);
  it.each<readonly [string, number, Uint8Array]>([
    ["another order under the same signature", 1, changed(good, 0)],
    ["a signature with one wrong bit", 1, changed(good, 40)],
    ["an order that only a lieutenant has signed", 1, signedBy([2], ATTACK)],
    ["an order replayed in a later round", 2, good],
    ["an order from another campaign", 1, signedBy([0], ATTACK, "Sparta")],
    ["a truncated message", 1, good.slice(0, -1)],
    ["a message with trailing bytes", 1, Uint8Array.of(...good, 0)],
    ["an empty message", 1, new Uint8Array()],
    ["unsorted signers", 2, swapped(signedBy([0, 2], ATTACK))],
    ["an unknown signer", 2, signedBy([0, 2], ATTACK).with(66, 9)],
  ])("rejects %s", (_, round, bytes) => {
    const node = lieutenant();
    expect(receive(node, round, bytes)).toEqual([]);
    expect(node.orders.size).toBe(0);
  });
});

/** Swaps the two signature entries of an encoded order. */
function swapped(bytes: Uint8Array): Uint8Array {
  const middle = 1 + (bytes.length - 1) / 2;
  return Uint8Array.of(bytes[0]!, ...bytes.slice(middle), ...bytes.slice(1, middle));
}
