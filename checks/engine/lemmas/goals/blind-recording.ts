/** Shows that a recorder's result does not depend on some fields, by running it on stand-ins. */
import { OpaqueVotesId } from "../../../../models/language/protocol.ts";
import { orNull } from "../../../base/values.ts";
import { asModelCode } from "../../../model/apply.ts";
import type { Field } from "../../../model/schema/shape.ts";

/** The kinds of value that are always objects, so that code learns nothing by passing one on. */
const OBJECT_KINDS = new Set(["set", "map", "struct", "list", "tuple"]);
const MAX_ADDITIONS = 5;

/**
 * Whether a test passes for all values of the hidden fields of a history. The test may pass them on
 * and `add` to them; any other use fails it, as does a throw.
 */
export const passesBlindly = (
  history: object,
  hidden: readonly Field[],
  test: (blind: object) => boolean,
): boolean => {
  let hasLooked = hidden.some(({ optional }) => optional);
  const look = (): undefined => void (hasLooked = true);

  // `add` returns the same set if it has the member. The bits of `present` try both for each call.
  let [present, additions, most] = [0, 0, 0];
  const standInFor = (kind: string): object => {
    const add = () => ((present >> additions++) & 1 ? standIn : standInFor(kind));
    const forAdd: ProxyHandler<object> = {
      has: (_, key) => key === OpaqueVotesId || key === Symbol.iterator || Boolean(look()),
      get: (_, key) => (key === OpaqueVotesId ? { add } : look()),
    };
    // Any operation on a proxy looks up a trap in its handler.
    const traps = new Proxy(kind === "set" ? forAdd : {}, {
      get: (known, trap) => Reflect.get(known, trap) ?? look(),
    });
    const standIn: object = new Proxy(kind === "list" || kind === "tuple" ? [] : {}, traps);
    return standIn;
  };

  const blind: Record<string, unknown> = { ...history };
  for (const { name, shape } of hidden)
    if (OBJECT_KINDS.has(shape.kind)) blind[name] = standInFor(shape.kind);
    else Object.defineProperty(blind, name, { enumerable: true, get: look });
  Object.freeze(blind);

  for (; present < 2 ** most; present++) {
    additions = 0;
    const passes = asModelCode("history", () => orNull(() => test(blind)));
    if (!passes || hasLooked || additions > MAX_ADDITIONS) return false;
    most = Math.max(most, additions);
  }
  return true;
};
