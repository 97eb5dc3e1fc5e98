/**
 * Finds out where traitors got the signatures of loyal nodes that they present. In PBFT, a traitor's
 * `NewView` is built from the `ViewChange` messages that loyal replicas have sent to it.
 */
import type { SignedValue } from "../../model/byzantine/signatures.ts";
import type { Instance } from "../../model/instance.ts";
import { revive } from "../../model/schema/json.ts";
import { derivableFrom } from "../adversary/knowledge.ts";
import type { InFlightMessage } from "./in-flight.ts";

/**
 * Returns a minimal subset of the messages that traitors have `received` which lets them build
 * `message`. A certificate may hide its signers, so several subsets may do. Those messages are
 * preferred that come first in the list.
 */
export type SignatureTracer = <M extends InFlightMessage>(
  message: InFlightMessage,
  received: readonly M[],
  traitors: readonly string[],
) => readonly M[];

export const signatureTracer = ({ nodes, indexOf, signatures }: Instance): SignatureTracer => {
  const signedIn = ({ to, tag, payload }: InFlightMessage): readonly SignedValue[] => {
    const type = nodes[indexOf.get(to) ?? -1]?.receives.find((other) => other.tag === tag);
    return type === undefined ? [] : signatures.within(type.shape, revive(type.shape, payload));
  };
  const keys = new WeakMap<InFlightMessage, readonly string[]>();
  const keysIn = (message: InFlightMessage): readonly string[] =>
    keys.getOrInsertComputed(message, () =>
      derivableFrom(signatures, signedIn(message)).map(signatures.keyOf),
    );

  return (message, received, traitors) => {
    const makeableWith = (sources: typeof received, values: readonly SignedValue[]) => {
      const held = new Set(sources.flatMap(keysIn));
      const isTraitor = (id: string): boolean => traitors.includes(id);
      return values.filter((value) => signatures.canMake(value, isTraitor, (key) => held.has(key)));
    };
    const needed = makeableWith(received, signedIn(message));
    const suffice = (sources: typeof received): boolean =>
      makeableWith(sources, needed).length === needed.length;
    if (suffice([])) return [];

    let sources = received;
    for (const candidate of received.toReversed()) {
      const others = sources.filter((source) => source !== candidate);
      if (suffice(others)) sources = others;
    }
    return sources;
  };
};
