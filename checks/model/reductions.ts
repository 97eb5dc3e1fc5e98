/** Disables state-space reductions for checks in which they would be unsound. */
import type { Model, Scenario } from "../../models/language/protocol.ts";
import type { InvalidModel } from "../base/errors.ts";
import { listed } from "../base/text.ts";
import type { Reduction } from "../results/constants.ts";

/** Thrown if a reduction could change the verdict. `check` then restarts without it. */
export class NotReducible extends Error {
  override readonly name = "NotReducible";
  readonly reduction: Reduction | "reduce";
  /** The properties that the reduced search had found violated. */
  violated: readonly string[] = [];
  /** Set if the model has another meaning without the reduction, so that a pass would say nothing. */
  instead: InvalidModel | null = null;
  constructor(reduction: Reduction | "reduce", reason: string) {
    super(reason);
    this.reduction = reduction;
  }
}

/** Builds the error for a model function that does not commute with a node permutation. */
export const asymmetry = (
  { nodes }: { readonly nodes: readonly { readonly index: number; readonly id: string }[] },
  name: string,
  permutation: readonly number[],
): NotReducible => {
  const moved = nodes.filter(({ index }) => permutation[index] !== index).map(({ id }) => id);

  return new NotReducible("symmetric", `${name} distinguishes ${listed(moved)}`);
};

/** An equivalent scenario with the given state-space reductions disabled. */
export const unreduced = (
  { vocabulary }: Model,
  scenario: Scenario,
  without: readonly Reduction[],
): Scenario => {
  const rest: Scenario = {
    ...scenario,
    ...Object.fromEntries(without.map((name) => [name, undefined])),
  };
  const hasMessages = Object.values(vocabulary.roles).some(
    ({ receives = {} }) => Object.keys(receives).length > 0,
  );
  if (scenario.lossy === rest.lossy || !hasMessages) return rest;
  return {
    ...rest,
    faults: { ...rest.faults, drop: Infinity },
    unused: [...(rest.unused ?? []), "drop"],
  };
};
