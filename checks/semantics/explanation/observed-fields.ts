/**
 * Names the state fields behind the values that a property observes. An observation such as
 * `({ phase }) => phase === "holding"` is opaque, so it is called on a proxy that records its reads.
 */
import { attempt } from "../../base/errors.ts";
import { FieldReads } from "../../model/functions/field-reads.ts";
import type { Node } from "../../model/instance.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import {
  type ObservedValue,
  observedValues,
  type Snapshot,
} from "../../model/properties/evaluate.ts";
import { sameJson, toJson } from "../../model/schema/to-json.ts";
import { visibleEntries, visiblePart } from "../../results/hidden-fields.ts";
import type { Why } from "../../results/trace.ts";

/**
 * Returns the fields that a property reads of the `culprits` in the last snapshot. There are none
 * if an observation throws on a proxy, as `structuredClone` does, or if the property is about facts,
 * which the nodes may have forgotten by then.
 * @param snapshots the states after 0, 1, 2, ... steps.
 */
export const observedFieldsOf = (
  { definition }: CheckedProperty,
  snapshots: readonly Snapshot[],
  culprits: readonly ObservedValue[],
): Pick<Why, "fields"> => {
  if (definition.claim !== undefined) return {};

  const last = snapshots.at(-1)!;
  const nodeReads = last.states.map(() => new FieldReads());
  const historyReads = new FieldReads();
  const watched = {
    ...last,
    states: last.states.map((state, index) =>
      last.isLoyal(index) ? nodeReads[index]!.watch(visiblePart(state)) : state,
    ),
    history: last.history && historyReads.watch(last.history),
  };
  if (attempt(() => observedValues(watched, definition.observation)) instanceof Error) return {};

  const fields = culprits.flatMap(({ node }) => {
    const reads = node === null ? historyReads : nodeReads[node.index]!;
    return visibleEntries(stateIn(last, node))
      .filter(([name, value]) => reads.has(name) && value !== undefined)
      .map(([name]) => fieldOf(snapshots, node, name));
  });
  return { fields };
};

const stateIn = ({ states, history = {} }: Snapshot, node: Node | null): object =>
  node === null ? history : states[node.index]!;

const fieldOf = (snapshots: readonly Snapshot[], node: Node | null, name: string) => {
  const valueIn = (snapshot: Snapshot) => toJson(Reflect.get(stateIn(snapshot, node), name));
  const value = valueIn(snapshots.at(-1)!);
  const since = snapshots.findLastIndex((snapshot) => !sameJson(valueIn(snapshot), value)) + 1;
  return { node: node?.id ?? null, name, value, ...(since > 0 && { since }) };
};
