/** Selects the properties of a simulation, and reports which of them it has checked. */
import type { Instance } from "../../model/instance.ts";
import { isNamed } from "../../model/instance/for-each.ts";
import {
  isWitness,
  propertiesOf,
  selectedProperties,
  type CheckedProperty,
} from "../../model/properties/checked-property.ts";
import type { NotChecked, SimulateOptions, SimulateReport } from "../../results/simulate-report.ts";
import { isLiveness } from "./liveness.ts";

export type Checked = Pick<SimulateReport, "properties" | "partlyChecked" | "notChecked">;

export class SimulatedProperties {
  readonly all: readonly CheckedProperty[];
  /** The names of the selected properties, in declaration order. */
  readonly #selected: readonly string[];

  constructor(
    instance: Instance,
    { properties, parameters }: Pick<SimulateOptions, "properties" | "parameters">,
  ) {
    const { scenario, bug } = instance;
    const isPlain = bug === null && properties === undefined && parameters === undefined;
    const pinned = isPlain && scenario.expect?.verdict === "violated" ? scenario.expect : null;
    // `check` reports liveness last. In simulation a liveness violation could come first and hide
    // the violation that the scenario expects.
    this.all = propertiesOf(instance, properties, parameters !== undefined).map((property) =>
      pinned !== null && isLiveness(property)
        ? { ...property, decides: isNamed(property.name, pinned.property) }
        : property,
    );
    this.#selected = selectedProperties(instance, properties).map(({ name }) => name);
  }

  /** @param gapOf why the schedules say nothing about a property that none violates, or null. */
  checked(
    violated: string | null,
    gapOf: (property: CheckedProperty) => NotChecked["reason"] | null,
  ): Checked {
    const whyNotChecked = (name: string): NotChecked["reason"] | null => {
      if (name === violated) return null;
      const property = this.all.find((one) => one.name === name);
      if (property === undefined) return "rounds";
      return property.decides || isWitness(property) ? gapOf(property) : "other-expected";
    };
    const notChecked = this.#selected.flatMap((name) => {
      const reason = whyNotChecked(name);
      return reason === null ? [] : [{ name, reason }];
    });
    const checked = this.all.filter(({ name }) => whyNotChecked(name) === null);
    return {
      properties: checked.map(({ name }) => ({ name })),
      partlyChecked: checked.filter(isLiveness).map(({ name }) => ({ name })),
      notChecked,
    };
  }
}
