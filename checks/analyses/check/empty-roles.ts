/**
 * Detects properties that fail, or hold trivially, because they see no node of a role. Properties
 * see only loyal nodes. Unless a model confines traitors to certain roles, even its only client can
 * be a traitor, and a property then gets an empty list of clients.
 */
import type { InvalidModel } from "../../base/errors.ts";
import { locateRules } from "../../base/host/host.ts";
import { mayBeTraitor } from "../../model/byzantine/traitors.ts";
import type { Instance } from "../../model/instance.ts";
import { declaredName } from "../../model/instance/for-each.ts";
import { modelPartOf } from "../../model/model-part.ts";
import type { CheckedProperty } from "../../model/properties/checked-property.ts";
import type { CheckReport } from "../../results/report.ts";
import { type ModelWarning, modelWarning } from "../../results/warnings.ts";

/**
 * Warns if a violation may be due only to an empty list of nodes. Properties are given only loyal
 * nodes, so if the only client is a traitor, a property gets no clients.
 * An empty role alone is normal: the only commander may well be a traitor. So the warning appears
 * only if all roles that the property reads are empty, or if the initial state violates it.
 */
export const emptyRolesOfViolation = (
  instance: Instance,
  { property, counterexample }: Pick<CheckReport, "property" | "counterexample">,
): readonly ModelWarning[] => {
  if (property === null || counterexample === null) return [];

  const { traitors, steps } = counterexample;
  const declared = declaredName(instance.model, property);
  const roles = observedRoles(instance, declared);
  const empty = roles.filter((role) => idsOf(instance, role).every((id) => traitors.includes(id)));
  return empty.length === roles.length || steps.length === 0
    ? confinementHints(instance, declared, empty)
    : [];
};

/**
 * If a property has thrown an error, warns of a likely cause: it reads a role whose nodes can all
 * be traitors, and then gets an empty list, since properties see only loyal nodes.
 */
export const emptyRolesOfError = (
  instance: Instance,
  { rule }: InvalidModel,
): readonly ModelWarning[] => {
  const part = modelPartOf(rule);
  if (part.kind !== "property") return [];

  const property = declaredName(instance.model, part.property);
  const isSmall = (role: string): boolean => idsOf(instance, role).length <= instance.traitors;
  return confinementHints(instance, property, observedRoles(instance, property).filter(isSmall));
};

export interface BlindProperty {
  readonly name: string;
  readonly reason: string;
}

/**
 * Reports the properties that check nothing because they are given only loyal nodes. If the
 * scenario makes all clients traitors, for example, these are the properties that read only
 * clients, and those declared `forEach` client.
 */
export const blindProperties = (
  instance: Instance,
  properties: readonly CheckedProperty[],
): readonly BlindProperty[] =>
  properties.flatMap(({ name, definition }) => {
    const observed = Object.keys(definition.observation).filter(
      (role) => role === "history" || idsOf(instance, role).length > 0,
    );
    const isEmpty = (role: string): boolean =>
      mayBeTraitor(instance, role) &&
      instance.confinement?.get(role) === idsOf(instance, role).length;
    const isBlind = observed.length > 0 && observed.every(isEmpty);
    const roles = isBlind ? observed : (definition.forEach ?? []).filter(isEmpty);
    return roles.length > 0
      ? [
          {
            name,
            reason: `${name} sees no node, since every ${roles.join(" and every ")} is a traitor`,
          },
        ]
      : [];
  });

const idsOf = ({ nodes }: Instance, role: string): readonly string[] =>
  nodes.filter((node) => node.role === role).map(({ id }) => id);

const observedRoles = (instance: Instance, property: string): readonly string[] =>
  Object.keys(instance.model.properties[property]?.observation ?? {}).filter(
    (role) => idsOf(instance, role).length > 0,
  );

const confinementHints = (
  instance: Instance,
  property: string,
  empty: readonly string[],
): readonly ModelWarning[] => {
  const { model, nodes } = instance;
  const other = nodes.find(({ role }) => !empty.includes(role))?.role;
  if (typeof model.traitors !== "string" || empty.length === 0 || other === undefined) return [];

  const declared = model.properties[property]!;
  const parts = Object.values(declared.kind === "temporal" ? declared.predicates : declared);
  const [place = null] = locateRules(parts.filter((part) => typeof part === "function"));
  return [{ ...modelWarning("no-loyal-node", property, empty[0]!, other, model.traitors), place }];
};
