/** Evaluates properties on the nodes' final decisions, as computed by compositional checking. */
import type { Observed } from "../../../models/language/protocol.ts";
import { UsageError } from "../../base/errors.ts";
import { deepFreeze } from "../../model/freeze.ts";
import type { Node } from "../../model/instance.ts";
import { KINDS, type PropertyScope } from "../../model/kinds.ts";
import { evaluatePredicate, observedBy, type ObserveFunction } from "../../model/observed.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import { guardedContext } from "../../model/warnings.ts";
import type { Part } from "./outcomes.ts";
import type { Setup } from "./strategy.ts";

/**
 * Rejects properties that cannot be evaluated on final states alone.
 * @throws UsageError
 */
export const rejectUnsupported = (properties: readonly CheckedProperty[]): void => {
  for (const { name, definition } of properties)
    if (definition.forEach !== undefined)
      throw new UsageError(`property "${name}" cannot be checked by composition: it names a node`);
    else if (
      !IS_SUPPORTED[KINDS[definition.kind].scope] ||
      definition.observation["history"] !== undefined
    )
      throw new UsageError(`property "${name}" cannot be checked by composition: it needs a path`);
};

/** The kinds of property that compositional checking supports: it computes only final states. */
const IS_SUPPORTED: Readonly<Record<PropertyScope, boolean>> = {
  state: true,
  final: true,
  deadlock: false,
  step: false,
  run: false,
};

/**
 * Whether the nodes' final decisions violate a property or meet a witness. Nodes of one role are
 * symmetric, so one assignment of decisions to nodes represents all.
 */
export const settles = (
  setup: Pick<Setup, "roles" | "starts">,
  { definition, name }: CheckedProperty,
  part: Part,
  outcome: readonly number[],
): boolean => {
  const { commander, lieutenants } = setup.roles;
  const { starts } = setup;
  const loyal = lieutenants.slice(0, part.loyal);
  const states = new Map<Node, object>(
    loyal.map((node, at) => [node, starts.lieutenant[outcome[at]!]!]),
  );
  if (part.commander === "loyal") states.set(commander, starts.commander[part.order]!);
  const seen = Object.entries(definition.observation).map(([role, look]) => {
    const nodes = [...states].filter(([node]) => node.role === role);
    return [role, nodes.map(([node, state]) => observed(look as ObserveFunction, node, state))];
  });
  const holds = evaluatePredicate(
    (...it) => definition.holds(...it),
    [Object.fromEntries(seen) as object],
    `property ${name}`,
  );
  return holds === KINDS[definition.kind].isWitness;
};

const observed = (look: ObserveFunction, { role, context }: Node, state: object): Observed => {
  const observerContext = deepFreeze(guardedContext({ ...context, up: true, inboxEmpty: true }));
  return observedBy(() => look(state, observerContext), { rule: `observation of ${role}` });
};
