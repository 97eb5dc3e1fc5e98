/** Properties in linear temporal logic (LTL), without the next operator. */
import { expectNoMore, expectTable, refuse } from "./arguments.ts";
import { isPropertyOptions, messageIn } from "./property-options.ts";
import type { PropertyOptions } from "./protocol-rules.ts";
import type { Observation, Property, Seen } from "./protocol-types.ts";

type Separator =
  | " "
  | "\n"
  | "\t"
  | "("
  | ")"
  | "["
  | "]"
  | "<"
  | ">"
  | "!"
  | "&"
  | "|"
  | "="
  | "~";

type Words<
  Text,
  Word extends string = "",
  Found = never,
> = Text extends `${infer First}${infer Rest}`
  ? First extends Separator
    ? Words<Rest, "", Found | Word>
    : Words<Rest, `${Word}${First}`, Found>
  : Found | Word;

/** The names of the predicates in a formula. */
type Names<Text> = string extends Text ? string : Exclude<Words<Text> & string, "" | "U" | "W">;

/**
 * Requires every fair run to satisfy a formula of linear temporal logic (LTL) over named
 * predicates. See `eventually` for fairness.
 *
 * Its operators, from the tightest to the loosest: `!`, `[]` (always) and `<>` (eventually); `U`
 * (until) and `W` (weak until); `&&`; `||`; `=>` and `~>` (leads to).
 *
 * @example
 * ```ts
 * import { Schema as S, temporal, vocabulary } from "strategos/model";
 *
 * const { observe } = vocabulary({
 *   roles: { client: { state: S.Struct({ phase: S.Literal("idle", "waiting", "served") }) } },
 * });
 * const phases = observe({ client: ({ phase }) => phase });
 *
 * const patient = temporal(phases, "[](waits => waits U served)", {
 *   waits: ({ client }) => client.includes("waiting"),
 *   served: ({ client }) => client.includes("served"),
 * });
 * ```
 * @category Properties
 */
export const temporal: <O extends Observation, Text extends string>(
  observation: O,
  formula: Text,
  predicates: { readonly [Name in Names<Text>]: (seen: Seen<O>) => boolean },
  options?: PropertyOptions<[seen: Seen<O>]>,
) => Property = (observation, formula, predicates, ...extra: readonly unknown[]) => {
  const call = 'temporal(observe({ ... }), "[]<>p => []<>q", { p: predicate, q: predicate })';
  expectTable(observation, call);
  if (typeof formula !== "string") refuse("a formula", call);
  expectTable(predicates, call);
  const [options] = extra;
  const hasMessage = isPropertyOptions(options) && "message" in options;
  expectNoMore(hasMessage ? extra.slice(1) : extra, call);
  return {
    kind: "temporal",
    observation,
    formula,
    predicates,
    holds: () => false,
    ...messageIn(options),
  };
};
