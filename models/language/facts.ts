/**
 * Properties over *facts*: what has ever been true of one node. They are data rather than
 * predicates over all nodes, so that a solver can read them.
 */
import { expectSchema, expectTable, expectThat, isRecord, refuse } from "./arguments.ts";
import type { Claim, FactRules, Facts, Property } from "./protocol-rules.ts";
import type { Schema as S } from "./schema.ts";
import { declareProperty } from "./unlisted.ts";

const FACTS = "facts(Schema, observe({ role: (node) => [fact] }))";

/**
 * Declares the facts that nodes hold, for `consistent` and `sometimesHeld`. The observation lists
 * the facts of a node's state, and the checker remembers them for the rest of the run. With
 * `holders`, a number or a parameter's name, a fact counts only once that many nodes have held it.
 *
 * @example
 * ```ts
 * import { facts, int, Schema as S, vocabulary } from "strategos/model";
 *
 * const Proposal = S.Struct({ ballot: int(1, 3), value: int(1, 2) });
 * const { observe } = vocabulary({
 *   parameters: S.Struct({ quorum: int(1, 5) }),
 *   roles: { acceptor: { state: S.Struct({ accepted: S.NullOr(Proposal) }) } },
 * });
 * const accepted = observe({ acceptor: ({ accepted }) => (accepted ? [accepted] : []) });
 *
 * const chosen = facts(Proposal, accepted, { holders: "quorum" });
 * ```
 * @category Properties
 */
export const facts = <Schema extends S.Schema.AnyNoContext>(
  schema: Schema,
  observation: Readonly<
    Record<string, (state: never, context: never) => readonly S.Schema.Type<Schema>[]>
  >,
  options: { readonly holders?: number | string } = {},
): Facts<S.Schema.Type<Schema>> => {
  expectSchema(schema, FACTS);
  expectTable(observation, FACTS);
  if ("history" in observation || Object.keys(observation).length === 0)
    refuse("an observation of roles, without the history variable", FACTS);

  const call = 'facts(Schema, observation, { holders: "quorum" })';
  expectKeys(options, ["holders"], call);
  const { holders = 1 } = options;
  if (typeof holders !== "string" && !(Number.isInteger(holders) && holders >= 1))
    refuse("a positive whole number or a parameter's name as holders", call);
  return { schema, observation, holders };
};

/**
 * Requires that the facts which nodes hold in a run, at whatever times, fit together (an
 * invariant). Give at least one of `conflict`, `unique` and `never`.
 *
 * @example
 * ```ts
 * import { consistent, type Facts } from "strategos/model";
 *
 * declare const decided: Facts<{ slot: number; value: string }>;
 * declare const termsLed: Facts<number>;
 *
 * const agreement = consistent(decided, {
 *   conflict: (one, other) => one.slot === other.slot && one.value !== other.value,
 * });
 * const oneLeaderPerTerm = consistent(termsLed, { unique: true });
 * ```
 * @category Properties
 */
export const consistent = <Fact>(of: Facts<Fact>, rules: FactRules<Fact>): Property => {
  const call = "consistent(facts(...), { conflict: (one, other) => ... })";
  expectFacts(of);
  expectKeys(rules, ["conflict", "unique", "never"], call);
  const tests = { ...rules, ...(rules.unique === true && { unique: () => true }) };
  expectTable(tests, call);
  if (Object.values(tests).every((test) => test === undefined))
    refuse("conflict, unique or never", call);
  return propertyOf("always", { facts: of, ...tests } as Claim);
};

/**
 * Requires that in at least one run, enough nodes hold a fact that passes the test (a witness). It
 * exposes a model whose facts are `consistent` only because there are none.
 *
 * @example
 * ```ts
 * import { type Facts, sometimesHeld } from "strategos/model";
 *
 * declare const decided: Facts<{ slot: number; value: string }>;
 *
 * const decides = sometimesHeld(decided);
 * const fillsSlotTwo = sometimesHeld(decided, ({ slot }) => slot === 2);
 * ```
 * @category Properties
 */
export const sometimesHeld = <Fact>(
  of: Facts<Fact>,
  test: (fact: Fact) => boolean = () => true,
): Property => {
  expectFacts(of);
  if (typeof test !== "function") refuse("a function", "sometimesHeld(facts(...), (fact) => ...)");
  return propertyOf("sometimes", { facts: of, never: test } as Claim);
};

const propertyOf = (kind: "always" | "sometimes", claim: Claim): Property =>
  declareProperty({
    kind,
    observation: claim.facts.observation,
    claim,
    holds: () => {
      expectThat(false, "facts depend on the whole run, so only a check can evaluate them");
    },
  });

const expectFacts = (value: object): void => {
  if (!isRecord(value) || !("schema" in value && "holders" in value))
    refuse("facts as the first argument", FACTS);
};

const expectKeys = (options: object, known: readonly string[], call: string): void => {
  if (!isRecord(options)) refuse("a record as the last argument", call);
  for (const key of Object.keys(options))
    if (!known.includes(key)) refuse(`${known.join(" or ")}, not "${key}"`, call);
};
