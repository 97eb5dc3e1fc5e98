/** Helpers that check OM(m) compositionally: from the results of its recursive calls. */
import { compose, type Composition } from "../../../checks/engine/composition/compose.ts";
import { host } from "../../../checks/base/host/host.ts";
import { instanceOf, type Instance } from "../../../checks/model/instance.ts";
import { propertiesOf } from "../../../checks/model/properties/checked-property.ts";
import model from "../../../models/traitors/oral-messages.ts";
import type { Model, Recursion } from "../../../models/language/protocol.ts";

export const UNLIMITED = { maxStates: Infinity, maxMemory: Infinity, timeout: Infinity };

export interface Size {
  readonly nodes: number;
  readonly traitors: number;
  readonly m?: number;
}

export const generals = (parameters: Size, bug?: string, of: Model = model): Instance =>
  instanceOf(of, {
    scenario: "three-generals-one-traitor",
    parameters: { m: parameters.traitors, ...parameters },
    ...(bug !== undefined && { bug }),
  });

export const composed = (
  instance: Instance,
  properties: readonly string[] = ["ic1", "ic2"],
): Promise<Composition> =>
  compose(instance, propertiesOf(instance, properties, true), UNLIMITED, host);

/** Returns the OM(m) model, with parts of its declared recursive structure replaced. */
export const generalsWith = (part: Partial<Record<keyof Recursion, unknown>>): Model => ({
  ...model,
  recursion: { ...model.recursion!, ...(part as Partial<Recursion>) },
});
