/** Refinement: a property which says that one model implements another, more abstract one. */
import { expectFunctions, expectTable, expectThat, isRecord, refuse } from "./arguments.ts";
import type { Model, Observation, Property, Seen, Setting } from "./protocol-types.ts";

/** The types of a specification that a refinement mapping must agree with. */
interface Abstract {
  readonly states: object;
  readonly parameters: unknown;
}

/**
 * The function that maps observed values to a specification's states. It is a conditional type, so
 * that the compiler resolves it in time to type the returned literals.
 */
type Mapping<A, O> = A extends Abstract
  ? (
      seen: Seen<O>,
      abstract: Setting<Extract<keyof A["states"], string>, A["parameters"]>,
    ) => A["states"]
  : never;

/**
 * Requires that this model does only what a simpler model, its specification, allows. Every initial
 * state must map to an initial state of `specification`, and every step to one of its steps or to
 * no change. This is safety refinement under a refinement mapping (Abadi & Lamport).
 *
 * @param specification a model without messages. Its scenarios, bugs and properties are not used.
 * @param mapping gives the states of the specification's nodes, as a list for each role.
 * @param parameters computes the specification's parameters from those of the model. Any other has
 * the value of the model's parameter of the same name, or else its default.
 * @example
 * ```ts
 * import { int, type Model, refines, Schema as S, vocabulary } from "strategos/model";
 *
 * // A model with one node of the role `counter`, usually imported from its own file.
 * declare const specification: Model<
 *   unknown,
 *   { states: { counter: { total: number }[] }; parameters: object }
 * >;
 * const { observe } = vocabulary({
 *   roles: { shard: { state: S.Struct({ count: int(0, 3) }) } },
 * });
 * const counts = observe({ shard: ({ count }) => count });
 *
 * const actsAsOneCounter = refines(specification, counts, ({ shard }) => ({
 *   counter: [{ total: shard.reduce((sum, count) => sum + count, 0) }],
 * }));
 * ```
 * @category Properties
 */
export const refines = <A extends Abstract, O extends Observation>(
  specification: Model<unknown, A>,
  observation: O,
  mapping: Mapping<A, O>,
  parameters?: (own: never) => Partial<A["parameters"]>,
): Property => {
  const call = "refines(specification, observe({ ... }), mapping)";
  if (!isRecord(specification)) refuse("a model", call);
  expectTable(observation, call);
  expectFunctions(parameters === undefined ? [mapping] : [mapping, parameters], call);
  return {
    kind: "refines",
    specification,
    observation,
    mapping,
    ...(parameters !== undefined && { parameters }),
    holds: () => {
      expectThat(false, "a refinement depends on parameters, so only a check can evaluate it");
    },
  };
};
