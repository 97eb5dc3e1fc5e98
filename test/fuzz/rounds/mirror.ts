/** Tests that the engine and the reference explorer reach the same states of the correct nodes. */
import { RELAXABLE_DEFAULTS } from "../../../checks/results/constants.ts";
import {
  always,
  atQuiescence,
  sometimes,
  type Context,
  type Model,
} from "../../../models/language/protocol.ts";
import { SCENARIO } from "../names.ts";
import { nameOf } from "./arena.ts";
import type { ReferenceResult } from "./reference.ts";

/**
 * How many of the reference explorer's states the engine must show reachable. Each needs a separate
 * `sometimes` property, and a few suffice.
 */
const MAX_WITNESSES = 24;

/**
 * Builds a model whose properties hold if the engine reaches only states that the reference
 * reached, and reaches a sample of them.
 */
export const mirrorOf = (model: Model, { reached, outside, ended }: ReferenceResult): Model => {
  const { parameters, within } = model.scenarios[SCENARIO]!;
  const roles = Object.keys(model.vocabulary.roles);
  const observation = Object.fromEntries(
    roles.map((role) => [role, (state: object, context: Context) => nameOf(context, state)]),
  );
  const stateIn = (seen: object): string => {
    const named = new Map<string, readonly string[]>(Object.entries(seen));
    return roles.flatMap((role) => named.get(role) ?? []).join("\n");
  };
  const known = new Set([...reached, ...outside]);
  const sample = [...reached].filter((_, at) => at % Math.ceil(reached.size / MAX_WITNESSES) === 0);
  const witnesses = sample.map((state, at) => [
    `reaches-${at + 1}`,
    sometimes(observation, (seen) => stateIn(seen) === state),
  ]);
  return {
    ...model,
    properties: {
      "is-known": always(observation, (seen) => known.has(stateIn(seen))),
      "ends-as-known": atQuiescence(observation, (seen) => ended.has(stateIn(seen))),
      ...Object.fromEntries(witnesses),
    },
    scenarios: {
      [SCENARIO]: { parameters, accepts: RELAXABLE_DEFAULTS, ...(within && { within }) },
    },
  };
};
