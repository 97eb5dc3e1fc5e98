/** Ed25519 keys for all nodes of the PBFT model. */
import { generateKeyPairSync, type KeyPairKeyObjectResult } from "node:crypto";
import { type Keys, keysOf, type Statement } from "../../../traitors/pbft/signing.ts";

const PAIRS: KeyPairKeyObjectResult[] = [];
const pairOf = (site: number) => (PAIRS[site] ??= generateKeyPairSync("ed25519"));

/** Signature cache: signing is slow, and a conformance check repeats the same signatures. */
const SIGNED = new Map<string, Uint8Array>();
const nameOf = (site: number, statement: Statement) => `${site} ${JSON.stringify(statement)}`;

export const signersOf = (sites: number): readonly Keys[] => {
  const pairs = Array.from({ length: sites }, (_, site) => pairOf(site));
  const publicKeys = pairs.map(({ publicKey }) => publicKey);
  return pairs.map(({ privateKey }, self) => {
    const keys = keysOf("one run of the model", privateKey, publicKeys);
    return {
      sign: (statement) => {
        const name = nameOf(self, statement);
        const known = SIGNED.get(name) ?? keys.sign(statement);
        SIGNED.set(name, known);
        return known;
      },
      isGenuine: (site, statement, signature) =>
        SIGNED.get(nameOf(site, statement)) === signature ||
        keys.isGenuine(site, statement, signature),
    };
  });
};
