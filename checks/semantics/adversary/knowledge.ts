/** The signatures of loyal nodes that traitors have: all that were ever sent to one of them. */
import type { Instance } from "../../model/instance.ts";
import type { SignedValue } from "../../model/signatures.ts";
import type { EnvelopeTable } from "../network/envelopes.ts";

/** By `Signatures.keyOf`. */
export type Knowledge = ReadonlyMap<string, SignedValue>;

type Sources = {
  readonly instance: Pick<Instance, "nodes" | "indexOf" | "signatures">;
  readonly envelopes: Pick<EnvelopeTable, "receiver" | "tag" | "payload">;
};

/** The signed values in a message to a traitor that traitors could not make by themselves. */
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
    .within(shape, envelopes.payload(sent))
    .flatMap((signed) => [signed, ...signatures.partsOfCertificate(signed)])
    .filter((signed) => !signatures.canMake(signed, isOwn, () => false));
};

/** Names the signatures that traitors lack to send a message; null if they lack none. */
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
