/**
 * Verifies that traitors can make one given message. It accepts exactly the messages that
 * `signing.ts` enumerates, but its cost depends only on the size of the message. A certificate may
 * have millions of possible values, so whatever follows a known run must use this test.
 */
import { multisetOf } from "../../../models/language/counted-votes.ts";
import { contentsIn, type SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance } from "../../model/instance.ts";
import { print } from "../../model/schema/print.ts";
import type { EnvelopeTable, Interned } from "../network/envelopes.ts";

/** Whether traitors have collected the signed value with this key (see `Signatures.keyOf`). */
type HoldsKey = (key: string) => boolean;

interface SignedParts {
  readonly all: readonly SignedValue[];
  /** A mixed certificate that fits its schema, but that no choice of signers gives. */
  readonly malformed: SignedValue | undefined;
}

/** The most messages of one table whose signed parts are cached. */
const MAX_CACHED = 1 << 16;
const PARTS = new WeakMap<EnvelopeTable, Map<number, SignedParts>>();

/** Whether traitors can make a message from their own signatures and those that they hold. */
export const canForge = (
  interned: Interned,
  traitors: ReadonlySet<number>,
  envelope: number,
  holdsKey: HoldsKey,
): boolean => {
  if (interned.instance.signatures.isEmpty) return true;
  const { all, malformed } = signedPartsOf(interned, envelope);
  return malformed === undefined && !lackingAmong(all, interned.instance, traitors, holdsKey);
};

/** Says why traitors cannot make a message; null if they can. */
export const whyUnforgeable = (
  interned: Interned,
  traitors: ReadonlySet<number>,
  envelope: number,
  holdsKey: HoldsKey,
): string | null => {
  if (canForge(interned, traitors, envelope, holdsKey)) return null;

  const { instance } = interned;
  const { all, malformed } = signedPartsOf(interned, envelope);
  const lacking = lackingAmong(all, instance, traitors, holdsKey);
  return lacking === undefined
    ? `no votes make up the certificate ${print(malformed!.value)}`
    : `no traitor has the ${instance.signatures.lacking(lacking)}`;
};

const lackingAmong = (
  parts: readonly SignedValue[],
  { signatures, indexOf }: Instance,
  traitors: ReadonlySet<number>,
  holdsKey: HoldsKey,
): SignedValue | undefined => {
  const isTraitor = (id: string): boolean => traitors.has(indexOf.get(id)!);
  return parts.find((signed) => !signatures.canMake(signed, isTraitor, holdsKey));
};

const signedPartsOf = ({ instance, envelopes }: Interned, envelope: number): SignedParts => {
  const cache = PARTS.getOrInsertComputed(envelopes, () => new Map());
  if (cache.size === MAX_CACHED) cache.clear();
  return cache.getOrInsertComputed(envelope, () => {
    const all = instance.signatures.within(
      envelopes.type(envelope).shape,
      envelopes.event(envelope),
    );
    return { all, malformed: all.find((signed) => !isWellFormed(instance, signed)) };
  });
};

/**
 * Whether a mixed certificate has a possible number of members, and numbers its equal votes without
 * a gap. A bug that skips the check of signatures does not lift these rules.
 */
const isWellFormed = ({ signatures, nodes }: Instance, signed: SignedValue): boolean => {
  const { schema, value, isUnchecked } = signed;
  const shape = signatures.shape(schema);
  if (shape.kind !== "set") return true;

  const votes = contentsIn(value);
  const needed = shape.needed!;
  if (!signatures.keepsCounts) return votes.length > 0 && votes.length <= needed;
  return (
    votes.length >= needed &&
    (isUnchecked !== true || votes.length <= Math.max(needed, nodes.length)) &&
    signatures.keyOf({ schema, value: multisetOf(votes) }) === signatures.keyOf({ schema, value })
  );
};
