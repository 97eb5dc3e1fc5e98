/**
 * The wire format of orders with Ed25519 signatures: the order byte, then each signer's number and
 * signature, sorted by signer. The encoding is canonical.
 *
 * A signature covers the order and the campaign (run) name, so it is invalid in any other run.
 */
import { type KeyObject, sign, verify } from "node:crypto";
import { ATTACK, type Order, RETREAT } from "./oral-messages/generals.ts";

const SIGNATURE = 64;
const ENTRY = 1 + SIGNATURE;

/** The signatures of an order, by the signing general's number. */
type Signatures = ReadonlyMap<number, Uint8Array>;

export interface SignedOrder {
  readonly order: Order;
  readonly signatures: Signatures;
}

const signedBytes = (campaign: string, order: Order): Uint8Array =>
  new TextEncoder().encode(`SM(m) order ${order} in ${JSON.stringify(campaign)}`);

export const signOrder = (campaign: string, order: Order, key: KeyObject): Uint8Array =>
  sign(null, signedBytes(campaign, order), key);

export const isGenuine = (
  campaign: string,
  order: Order,
  signature: Uint8Array,
  key: KeyObject,
): boolean => verify(null, signedBytes(campaign, order), key, signature);

export const encode = ({ order, signatures }: SignedOrder): Uint8Array => {
  const bytes = new Uint8Array(1 + ENTRY * signatures.size);
  bytes[0] = order;
  const inOrder = [...signatures].toSorted(([one], [other]) => one - other);
  for (const [index, [general, signature]] of inOrder.entries()) {
    bytes[1 + index * ENTRY] = general;
    bytes.set(signature, 2 + index * ENTRY);
  }
  return bytes;
};

/** Parses a signed order; null if it is malformed. Does not verify the signatures. */
export const decode = (bytes: Uint8Array): SignedOrder | null => {
  const [order] = bytes;
  if ((order !== ATTACK && order !== RETREAT) || (bytes.length - 1) % ENTRY !== 0) return null;
  const signatures = new Map<number, Uint8Array>();
  let last = -1;
  for (let at = 1; at < bytes.length; at += ENTRY) {
    const general = bytes[at]!;
    if (general <= last) return null;
    signatures.set(general, bytes.slice(at + 1, at + ENTRY));
    last = general;
  }
  return { order, signatures };
};
