/** Remembers the properties that a module declares, to find those that its model does not list. */
import type { Model, Observation, Property } from "./protocol-types.ts";
import { restatementOf } from "./restated-properties.ts";

/** A model's key of its `Declarations`. JSON and digests skip a symbol, and copies keep it. */
const DeclarationsId: unique symbol = Symbol.for("strategos/declarations");

/** What has been declared with one vocabulary. */
interface Declarations {
  /** The properties from before its first model. */
  readonly properties: Property[];
  /** The table of properties of its only model; null if it has several. */
  listed?: Model["properties"] | null;
}

const BY_OBSERVATION = new WeakMap<Observation, Declarations>();

export const declareObservation = (observation: Observation, declarations: Declarations): void =>
  void BY_OBSERVATION.set(observation, declarations);

/**
 * Remembers a property, so that the checker can report it if the model does not list it. Returns
 * its argument.
 */
export const declareProperty = <P extends Property>(property: P): P => {
  const declarations = BY_OBSERVATION.get(property.observation);
  if (declarations !== undefined && declarations.listed === undefined)
    declarations.properties.push(property);
  return property;
};

/**
 * Links a model to the properties that were declared with its vocabulary, and returns the model.
 */
export const declareModel = (model: Model, declarations: Declarations): Model => {
  declarations.listed = declarations.listed === undefined ? model.properties : null;
  return Object.assign(model, { [DeclarationsId]: declarations });
};

/**
 * Returns the properties that were declared for a model but are missing from its `properties`.
 * Empty for a model that is derived from another, or shares its vocabulary with one.
 */
export const unlistedOf = (model: Model): readonly Property[] => {
  const declarations = (model as { [DeclarationsId]?: Declarations })[DeclarationsId];
  if (declarations?.listed !== model.properties) return [];

  // `forEach` copies a property, so its predicate identifies it.
  const predicateOf = (property: Property): unknown => Reflect.get(property, "holds");
  const forms = Object.values(model.properties).flatMap((property) => [
    property,
    restatementOf(model, property)?.overFacts ?? property,
  ]);
  const listed = new Set(forms.map(predicateOf));
  return declarations.properties.filter((property) => !listed.has(predicateOf(property)));
};
