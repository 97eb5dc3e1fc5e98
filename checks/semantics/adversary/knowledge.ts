/** Adversary knowledge: every signature of a loyal node that was ever sent to a traitor. */
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance } from "../../model/instance.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";

/** The signed values that traitors have collected, keyed by `Signatures.keyOf`. */
export type Knowledge = ReadonlyMap<string, SignedValue>;

type Sources = {
  readonly instance: Pick<Instance, "nodes" | "indexOf" | "signatures">;
  readonly envelopes: Pick<EnvelopeTable, "receiver" | "tag" | "payload">;
};

/**
 * Returns the signed values that traitors learn from a message: those they could not forge
 * themselves.
 */
export const learntFrom = (
  { instance, envelopes }: Sources,
  traitors: ReadonlySet<number>,
  sent: number,
): readonly SignedValue[] => {
  const { nodes, indexOf, signatures } = instance;
  const receiver = envelopes.receiver(sent);
  const isOwn = (id: string): boolean => traitors.has(indexOf.get(id)!);
  if (signatures.isEmpty || !traitors.has(receiver)) return [];
  const { shape } = nodes[receiver]!.receives[envelopes.tag(sent)]!;
  return signatures
    .withLookalikes(signatures.within(shape, envelopes.payload(sent)))
    .flatMap((signed) => [signed, ...signatures.partsOfCertificate(signed)])
    .filter((signed) => !signatures.canMake(signed, isOwn, () => false));
};

/** Describes the signatures that traitors lack to forge a message; null if none is missing. */
export const missingFor = (
  { instance, envelopes }: Sources,
  traitors: ReadonlySet<number>,
  sent: number,
  has: (key: string) => boolean,
): string | null => {
  const { nodes, indexOf, signatures } = instance;
  const { shape } = nodes[envelopes.receiver(sent)]!.receives[envelopes.tag(sent)]!;
  const isOwn = (id: string): boolean => traitors.has(indexOf.get(id)!);
  const missing = signatures.missing(shape, envelopes.payload(sent), isOwn, has);
  return missing && signatures.lacking(missing);
};
