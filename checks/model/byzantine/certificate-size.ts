/**
 * Refuses a call whose result depends on what the size of a certificate means, in a model that
 * counts in certificates and has not said. If three nodes have signed a, a and b, then `proof.size`
 * and `[...proof]` may show three signers or two distinct votes.
 *
 * The certificate notices that it is read (`counted-votes.ts`), so the spelling does not matter. The
 * call is then repeated with the other meaning. If no result differs, both meanings have the same
 * runs. Otherwise `check` and `simulate` compare the verdicts of the two meanings.
 */
import { withSizeMeaning } from "../../../models/language/counted-votes.ts";
import { mergeWatch, type SizeMeaning } from "../../../models/language/merged-votes.ts";
import { equal } from "../../../models/language/protocol.ts";
import { type DefectLocation, InvalidModel } from "../../base/errors.ts";
import { globalScope, onTermination } from "../../base/host/host.ts";
import { isCompound, orNull } from "../../base/values.ts";

const QUESTION =
  "its result depends on whether a certificate has a member for each signer, or for each distinct vote";
const REMEDY =
  "give the model countsInCertificates: true for signers, or false for distinct votes, which cannot be counted";

export class AmbiguousSize extends InvalidModel {
  /** @param outcomes what each of the two meanings leads to, if they have been compared. */
  constructor(place: DefectLocation, outcomes?: { signers: string; distinct: string }) {
    const compared =
      outcomes && ` (with signers, ${outcomes.signers}; with distinct votes, ${outcomes.distinct})`;
    super(`${QUESTION}${compared ?? ""}; ${REMEDY}`, place);
  }
}

/**
 * Repeats a call that has read an undecided certificate, and hides the equal votes from it.
 * @throws AmbiguousSize unless the call returns `result` again.
 */
export const refuseAmbiguousSize = (
  result: unknown,
  call: () => unknown,
  place: DefectLocation,
): void => {
  if (mergeWatch.hidesCopies) return;
  if (!equal([result], callWithoutCopies(call))) throw new AmbiguousSize(place);
};

/** Like `refuseAmbiguousSize`, for a call that has thrown. @throws AmbiguousSize if it now returns. */
export const refuseAmbiguousFailure = (call: () => unknown, place: DefectLocation): void => {
  if (!mergeWatch.hidesCopies && callWithoutCopies(call) !== null) throw new AmbiguousSize(place);
};

/** Returns a list with the call's result, or null if it throws. */
const callWithoutCopies = (call: () => unknown): readonly unknown[] | null => {
  mergeWatch.hidesCopies = true;
  const other = orNull(() => [call()]);
  mergeWatch.hidesCopies = false;
  return other;
};

const globals = globalScope as { structuredClone: typeof structuredClone };
/** The global `structuredClone`, while a running rule sees `cloneWithMeaning` in its place. */
let nativeClone: typeof structuredClone | null = null;

/** Wraps a rule, so that the certificates which it builds or clones keep their counts and meaning. */
export const withCounts =
  <Input extends readonly unknown[], Result>(
    rule: (...input: Input) => Result,
    meaning: SizeMeaning,
  ) =>
  (...input: Input): Result => {
    mergeWatch.sizeMeaning = meaning;
    if (meaning !== "signers") {
      nativeClone ??= globals.structuredClone;
      globals.structuredClone = cloneWithMeaning;
    }
    try {
      return rule(...input);
    } finally {
      leaveRule();
    }
  };

const leaveRule = (): void => {
  if (nativeClone !== null) globals.structuredClone = nativeClone;
  nativeClone = null;
  mergeWatch.sizeMeaning = null;
};

/** JavaScript's own clone of a certificate is a plain set, which would not notice its reads. */
const cloneWithMeaning: typeof structuredClone = (value, options) => {
  const clone = nativeClone!(value, options);
  const seen = new WeakSet<object>();
  const pending: unknown[] = [clone];
  for (const part of pending) {
    if (!isCompound(part) || seen.has(part)) continue;
    seen.add(part);
    pending.push(...(part instanceof Set || part instanceof Map ? part : Object.values(part)));
    if (part instanceof Set) withSizeMeaning(part, mergeWatch.sizeMeaning!);
  }
  return clone;
};

// The watchdog terminates a call without running the rest of it.
onTermination(() => {
  mergeWatch.hidesCopies = false;
  leaveRule();
});
