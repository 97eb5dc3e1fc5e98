/**
 * Decides whether composition may check a property, and computes what the property observes.
 * An observation that reads no made-up field has the same value in a real state as in the state
 * that stands for it.
 */
import type { Observed } from "../../../models/language/protocol.ts";
import { attempt, InvalidModel } from "../../base/errors.ts";
import { FieldReads, trackingReads } from "../../model/functions/field-reads.ts";
import { initialOutcomes } from "../../model/initial.ts";
import { checkedInitialState, type Node } from "../../model/instance.ts";
import { guardedContext } from "../../model/misspelt-reads.ts";
import { type ObserveFunction, runObservation, textOf } from "../../model/observed.ts";
import { type CheckedProperty, propertyScope } from "../../model/properties/checked-property.ts";
import type { MadeUpField } from "./made-up-fields.ts";
import type { ComposedInstance } from "./strategy.ts";

/** What a property observes of a node, for each order. A list is empty if its role is unobserved. */
export interface ShownValues {
  readonly commander: readonly Observed[];
  /** Unless the property is about final states, one more value follows: that before a decision. */
  readonly lieutenant: readonly Observed[];
}

/**
 * Returns a text that continues the property's name if composition cannot decide the property.
 * @throws InvalidModel
 */
export const shownValuesOf = (
  { instance, roles, starts }: ComposedInstance,
  madeUp: readonly MadeUpField[],
  property: CheckedProperty,
): ShownValues | string => {
  const { kind, observation, forEach } = property.definition;
  const scope = propertyScope(property);
  if (scope !== "state" && scope !== "final")
    return `is of the kind ${kind}, which needs whole runs`;
  if (observation["history"] !== undefined) return "reads the history, which needs whole runs";
  if (forEach !== undefined) return "names a node";

  const initial = roles.lieutenants
    .slice(0, scope === "state" ? 1 : 0)
    .map((node) => checkedInitialState(node, initialOutcomes(instance)[node.index]![0]!.state));
  const commander = valuesOfRole([roles.commander], starts.commander, madeUp, property);
  if (typeof commander === "string") return commander;
  const lieutenant = valuesOfRole(
    roles.lieutenants,
    [...starts.lieutenant, ...initial],
    madeUp,
    property,
  );
  return typeof lieutenant === "string" ? lieutenant : { commander, lieutenant };
};

const valuesOfRole = (
  nodes: readonly Node[],
  states: readonly object[],
  madeUp: readonly MadeUpField[],
  property: CheckedProperty,
): readonly Observed[] | string => {
  const role = nodes[0]?.role ?? "";
  const observe = property.definition.observation[role] as ObserveFunction | undefined;
  if (observe === undefined) return [];

  const reads = new FieldReads();
  let readsInbox = false;
  const valuesOf = (node: Node): readonly Observed[] => {
    const context = guardedContext({
      ...node.context,
      up: true,
      timely: true,
      get inboxEmpty(): boolean {
        readsInbox = true;
        return true;
      },
    });
    const place = { rule: `observation of ${role}` };
    return states.map((state) =>
      trackingReads([reads], (watch) =>
        runObservation(() => observe(watch(state, reads), context), place),
      ),
    );
  };
  // An observation may throw only because a field is made up, so its reads are examined first.
  const values = attempt(() => nodes.map(valuesOf));

  const isFinal = propertyScope(property) === "final";
  const read = madeUp.find(
    (entry) => entry.role === role && reads.has(entry.field) && !(isFinal && entry.isRightAtEnd),
  );
  if (read !== undefined) return `reads ${role}.${read.field}, which ${read.reason}`;
  if (readsInbox && !isFinal) return "reads inboxEmpty, which needs the messages in flight";
  if (values instanceof InvalidModel) throw values;
  if (new Set(values.map(textOf)).size > 1) return `observes which ${role} a node is`;
  return values[0]!;
};
