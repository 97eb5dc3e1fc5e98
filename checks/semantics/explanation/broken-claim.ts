/** Names the facts that break a claim, and the nodes that have held them. */
import {
  countingFacts,
  factReadersOf,
  firstBreach,
  holdersNeeded,
} from "../../model/facts/fact-property.ts";
import { holdingsIn } from "../../model/facts/fact-records.ts";
import type { Node } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { Snapshot } from "../../model/properties/evaluate.ts";
import { print } from "../../model/schema/print.ts";
import { toJson } from "../../model/schema/to-json.ts";
import type { Why } from "../../results/trace.ts";

const ENDINGS = {
  conflict: "these facts conflict",
  unique: "only one node may hold this fact",
  never: "this fact is forbidden",
};

/**
 * Explains a property over facts, and returns null for any other.
 * @param snapshots the states of the run, or only its last ones.
 * @param earlier states that nodes had before the first snapshot.
 */
export const brokenClaimOf = (
  { name, definition: { claim, kind } }: CheckedProperty,
  snapshots: readonly Snapshot[],
  earlier: readonly { readonly node: Node; readonly state: object }[] = [],
): Pick<Why, "nodes" | "seen" | "message"> | null => {
  if (claim === undefined) return null;
  const { instance, history, isLoyal } = snapshots.at(-1)!;
  const readers = factReadersOf(instance, name);
  const nodes = instance.nodes.filter(({ role, index }) => readers.has(role) && isLoyal(index));
  const later = snapshots.flatMap(({ states }) =>
    nodes.map((node) => ({ node, state: states[node.index]! })),
  );
  const held = [...earlier, ...later].flatMap(({ node: { role, context, id }, state }) =>
    (readers.get(role)?.(state, context) ?? []).map((fact) => ({ fact, by: id })),
  );
  const holdings = [...held, ...holdingsIn(history!, claim.field!)];
  const counting = countingFacts(holdings, holdersNeeded(instance, name, claim));
  const breach = firstBreach(name, claim, counting);
  if (breach === null) return null;

  const seen = nodes.flatMap(({ id }) => {
    const own = breach.entries.filter(({ holders }) => holders.includes(id));
    return own.length === 0 ? [] : { node: id, value: toJson(own.map(({ fact }) => fact)) };
  });
  const ids = seen.map(({ node }) => node);
  const clauses = breach.entries.map(
    ({ fact, holders }) =>
      `${ids.filter((id) => holders.includes(id)).join(" and ") || "earlier, a node"} held ${print(fact)}`,
  );
  return {
    ...(kind === "always" && { message: `${clauses.join(", and ")}: ${ENDINGS[breach.rule]}` }),
    nodes: ids,
    seen,
  };
};
