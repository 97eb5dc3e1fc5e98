/**
 * Ideal signatures. A signature is the signer's identity, a colon, and a hash of both that identity
 * and the content. A lie computes no hash, so it cannot forge one. A liar could sign anything, so its
 * signatures are valid for any content, and a changed message need not be signed again.
 *
 * The adapters of stepped programs compute the same, as `docs/reference/stepped-protocol.md` specifies.
 */
import { Buffer } from "node:buffer";
import { createHash } from "node:crypto";
import { types } from "node:util";
import { describeInput } from "../../../base/options.ts";
import type { ConsensusNode } from "../options.ts";

/** The tally of the uses of ideal signatures. */
export const IDEAL_SIGNATURE = "ideal signature";

const HEX_DIGITS = 16;

const isContent = (value: unknown): value is string | Uint8Array =>
  typeof value === "string" || types.isUint8Array(value);

const signatureOf = (signer: string, content: string | Uint8Array): string => {
  const hash = createHash("sha256").update(`${signer}:`).update(content).digest("hex");
  return `${signer}:${hash.slice(0, HEX_DIGITS)}`;
};

/** @param onVerify is called at each verification. */
export const idealSignatures = (
  id: string,
  liars: readonly string[],
  onVerify: () => void,
): Pick<ConsensusNode, "sign" | "verify"> => ({
  sign: (content) => {
    if (isContent(content)) return signatureOf(id, content);
    throw new TypeError(`node.sign: expected a text or bytes, actual ${describeInput(content)}`);
  },
  verify: (signer, content, signature) => {
    onVerify();
    if (typeof signer !== "string" || !isContent(content) || !isContent(signature)) return false;
    const text = typeof signature === "string" ? signature : Buffer.from(signature).toString();
    return liars.includes(signer)
      ? text.startsWith(`${signer}:`)
      : text === signatureOf(signer, content);
  },
});
