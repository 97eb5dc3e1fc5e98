/**
 * The canonical encoding of signed PBFT statements: JSON arrays of numbers and strings. Each starts
 * with the group name and the statement kind, for domain separation.
 */
import { createHash, type KeyObject, sign, verify } from "node:crypto";
import type { Batch, Certificate, Checkpoint, Request, ViewChange } from "./messages.ts";

const DIGEST_LENGTH = 64;

type Fact = string | number | null | readonly Fact[];
export type Statement = readonly [kind: string, ...facts: readonly Fact[]];

export interface Keys {
  readonly sign: (statement: Statement) => Uint8Array;
  /** Verifies a node's signature of a statement; false for a node without a public key. */
  readonly isGenuine: (site: number, statement: Statement, signature: Uint8Array) => boolean;
}

/**
 * Signs and verifies with Ed25519.
 *
 * @param group a unique group name, so that votes cannot be replayed in another group
 * @param publicKeys the public key of each site, including clients
 */
export const keysOf = (
  group: string,
  privateKey: KeyObject,
  publicKeys: readonly KeyObject[],
): Keys => {
  const bytesOf = (statement: Statement) => Buffer.from(JSON.stringify([group, ...statement]));
  return {
    sign: (statement) => sign(null, bytesOf(statement), privateKey),
    isGenuine: (site, statement, signature) => {
      const key = publicKeys[site];
      return key !== undefined && verify(null, bytesOf(statement), key, signature);
    },
  };
};

export const digestOf = (...facts: readonly Fact[]): string =>
  createHash("sha256").update(JSON.stringify(facts)).digest("hex");

/** Whether a string has the length of a digest. Oversized votes could exhaust memory. */
export const isDigest = (digest: string): boolean => digest.length === DIGEST_LENGTH;

/** Hashes a batch, including the clients' signatures, so that those cannot be substituted. */
export const digestOfBatch = (batch: Batch): string =>
  digestOf(
    ...batch.map(({ client, number, operation, signature }) => [
      client,
      number,
      operation,
      Buffer.from(signature).toString("base64"),
    ]),
  );

export const requestStatement = ({ number, operation }: Omit<Request, "signature">): Statement => [
  "request",
  number,
  operation,
];

export const prepareStatement = (view: number, slot: number, digest: string): Statement => [
  "prepare",
  view,
  slot,
  digest,
];

export const checkpointStatement = ({
  slot,
  digest,
}: Omit<Checkpoint, "signatures">): Statement => ["checkpoint", slot, digest];

export const viewChangeStatement = (change: Omit<ViewChange, "by" | "signature">): Statement => [
  "view-change",
  change.view,
  change.stable && [change.stable.slot, change.stable.digest],
  change.prepared.map(certified),
];

const certified = ({ view, slot, batch }: Certificate): Fact => [view, slot, digestOfBatch(batch)];
