/**
 * The wire format of orders with Ed25519 signatures: the order byte, then each signer's number and
 * signature, sorted by signer. The encoding is canonical.
 *
 * A signature covers the order and the campaign (run) name, so it is invalid in any other run.
 */
import { createPrivateKey, createPublicKey, generateKeyPairSync, sign, verify } from "node:crypto";
import type { Order } from "../rounds.ts";

const ORDERS: readonly Order[] = ["retreat", "attack"];
const SIGNATURE = 64;
const ENTRY = 1 + SIGNATURE;

/** The signatures of an order, by the signing general's number. */
type Signatures = ReadonlyMap<number, Uint8Array>;

export interface SignedOrder {
  readonly order: Order;
  readonly signatures: Signatures;
}

export interface Keys {
  readonly generals: readonly number[];
  sign(order: Order): Uint8Array;
  isGenuine(general: number, order: Order, signature: Uint8Array): boolean;
}

/** Generates the options `privateKey` and `publicKeys` of each general. */
export const generateKeys = (
  generals: number,
): readonly { readonly privateKey: string; readonly publicKeys: readonly string[] }[] => {
  const pairs = Array.from({ length: generals }, () =>
    generateKeyPairSync("ed25519", {
      privateKeyEncoding: { type: "pkcs8", format: "pem" },
      publicKeyEncoding: { type: "spki", format: "pem" },
    }),
  );
  const publicKeys = pairs.map(({ publicKey }) => publicKey);
  return pairs.map(({ privateKey }) => ({ privateKey, publicKeys }));
};

export const keysOf = (options: {
  readonly campaign: string;
  readonly privateKey: string;
  readonly publicKeys: readonly string[];
}): Keys => {
  const own = createPrivateKey(options.privateKey);
  const all = options.publicKeys.map((key) => createPublicKey(key));
  const bytesOf = (order: Order) =>
    new TextEncoder().encode(`SM(m) order ${order} in ${JSON.stringify(options.campaign)}`);
  const signed: Partial<Record<Order, Uint8Array>> = {};
  return {
    generals: [...all.keys()],
    sign: (order) => (signed[order] ??= sign(null, bytesOf(order), own)),
    isGenuine: (general, order, signature) =>
      general in all && verify(null, bytesOf(order), all[general]!, signature),
  };
};

export const encode = ({ order, signatures }: SignedOrder): Uint8Array => {
  const bytes = new Uint8Array(1 + ENTRY * signatures.size);
  bytes[0] = ORDERS.indexOf(order);
  const inOrder = [...signatures].toSorted(([one], [other]) => one - other);
  for (const [index, [general, signature]] of inOrder.entries()) {
    bytes[1 + index * ENTRY] = general;
    bytes.set(signature, 2 + index * ENTRY);
  }
  return bytes;
};

/** Parses a signed order; null if it is malformed. Does not verify the signatures. */
export const decode = (bytes: Uint8Array): SignedOrder | null => {
  const order = ORDERS[bytes[0]!];
  if (order === undefined || (bytes.length - 1) % ENTRY !== 0) return null;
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
