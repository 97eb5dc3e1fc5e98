/**
 * The canonical encoding of signed PBFT statements: JSON arrays of numbers and strings. Each starts
 * with the group name and the statement kind, for domain separation.
 */
import { createHash, createPrivateKey, createPublicKey, sign, verify } from "node:crypto";
import type { AtSlot, Batch, Request, ViewChange } from "./messages.ts";

type Fact = string | number | null | readonly Fact[];
export type Statement = readonly [kind: string, ...facts: readonly Fact[]];

export interface Keys {
  readonly sign: (statement: Statement) => Uint8Array;
  /** Verifies a node's signature of a statement; false for a node without a public key. */
  readonly isGenuine: (site: number, statement: Statement, signature: Uint8Array) => boolean;
}

/** The most signatures that are cached: more than a view change has with the default window. */
const CACHE_SIZE = 4_096;

/**
 * Signs and verifies with Ed25519. Recent signatures are cached, since they come again: a request's
 * in its pre-prepare, and a prepare's in certificates.
 *
 * @param group a unique group name, so that votes cannot be replayed in another group
 * @param privateKey in PEM
 * @param publicKeys the public key of each site, including clients, in PEM
 */
export const keysOf = (group: string, privateKey: string, publicKeys: readonly string[]): Keys => {
  const secret = createPrivateKey(privateKey);
  const keys = publicKeys.map((pem) => createPublicKey(pem));
  // Sites with the same key share their entries in the cache.
  const [own, ...owners] = [createPublicKey(secret), ...keys].map((key) =>
    keys.findIndex((other) => other.equals(key)),
  );

  const cache = new Map<string, Uint8Array>();
  const remember = (name: string, signature: Uint8Array): Uint8Array => {
    if (cache.size === CACHE_SIZE) cache.clear();
    cache.set(name, signature);
    return signature;
  };

  return {
    sign: (statement) => {
      const digest = digestOf(group, ...statement);
      const name = `${own} ${digest}`;
      return cache.get(name) ?? remember(name, sign(null, Buffer.from(digest), secret));
    },
    isGenuine: (site, statement, signature) => {
      const key = keys[site];
      const digest = digestOf(group, ...statement);
      if (key === undefined) return false;

      const name = `${owners[site]} ${digest}`;
      const known = cache.get(name);
      if (known !== undefined && Buffer.compare(known, signature) === 0) return true;

      if (!verify(null, Buffer.from(digest), key, signature)) return false;
      remember(name, signature);
      return true;
    },
  };
};

/**
 * Checks an option that is a key, and returns its public key in canonical PEM.
 *
 * @throws RangeError if it is no Ed25519 key of that type
 */
export const checkedKey = (name: string, type: "private" | "public", pem: string): string => {
  try {
    const key = type === "private" ? createPublicKey(createPrivateKey(pem)) : createPublicKey(pem);
    if (key.asymmetricKeyType === "ed25519") return key.export({ type: "spki", format: "pem" });
  } catch {
    // OpenSSL's message says only that its decoder has failed.
  }
  throw new RangeError(`${name} must be an Ed25519 key in PEM`);
};

export const digestOf = (...facts: readonly Fact[]): string =>
  createHash("sha256").update(JSON.stringify(facts)).digest("hex");

const BATCH_DIGESTS = new WeakMap<Batch, string>();

/** Hashes a batch, including the clients' signatures, so that those cannot be substituted. */
export const digestOfBatch = (batch: Batch): string => {
  const digest = BATCH_DIGESTS.get(batch) ?? digestOf(...batch.map(signedRequest));
  BATCH_DIGESTS.set(batch, digest);
  return digest;
};

const signedRequest = (request: Request): Fact => [
  requestStatement(request),
  Buffer.from(request.signature).toString("base64"),
];

export const requestStatement = (request: Omit<Request, "signature">): Statement => [
  "request",
  request.client,
  request.incarnation,
  request.number,
  request.operation,
];

export const prepareStatement = (view: number, slot: number, digest: string): Statement => [
  "prepare",
  view,
  slot,
  digest,
];

export const checkpointStatement = ({ slot, digest }: AtSlot): Statement => [
  "checkpoint",
  slot,
  digest,
];

export const viewChangeStatement = (change: Omit<ViewChange, "by" | "signature">): Statement => [
  "view-change",
  change.view,
  change.stable && [change.stable.slot, change.stable.digest],
  change.prepared.map(({ view, slot, digest }) => [view, slot, digest]),
];

/** The digest of the null request. */
export const NULL_DIGEST = digestOfBatch([]);
