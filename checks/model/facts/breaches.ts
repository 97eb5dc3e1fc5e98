/** The meaning of a claim about facts, which searches, explanations and proofs share. */
import type { Claim, Observed } from "../../../models/language/protocol.ts";

/** A way to break a claim: all these facts count and, for `unique`, have had two holders. */
export interface Breach<Entry> {
  readonly rule: "conflict" | "unique" | "never";
  readonly entries: readonly Entry[];
}

type Test = (...facts: readonly Observed[]) => boolean;

/**
 * Lists the ways in which some distinct facts can break a claim.
 * @param passes calls one of the claim's functions.
 */
export function* breachesAmong<Entry extends { readonly fact: Observed }>(
  { conflict, unique, never }: Claim,
  entries: readonly Entry[],
  passes: (test: Test, ...facts: readonly Observed[]) => boolean,
): Generator<Breach<Entry>> {
  for (const [at, one] of entries.entries()) {
    if (never && passes(never, one.fact)) yield { rule: "never", entries: [one] };
    if (unique && passes(unique, one.fact)) yield { rule: "unique", entries: [one] };
    if (conflict === undefined) continue;
    for (const other of entries.slice(0, at))
      if (passes(conflict, other.fact, one.fact) || passes(conflict, one.fact, other.fact))
        yield { rule: "conflict", entries: [other, one] };
  }
}
