/** Nondeterministic choice: a rule's result that consists of several labelled outcomes. */
import { isRecord, refuse } from "./arguments.ts";
import type { Outcome } from "./protocol-rules.ts";

/** An outcome of a rule. `label` is undefined unless the rule chooses. */
export interface Alternative<State = object> {
  readonly label: string | undefined;
  readonly outcome: Outcome<State>;
}

/**
 * The result of `oneOf`. It passes for an `Outcome`, so that rules have one type of result. Reading
 * its `state` or `sends` throws, so that code which expects one outcome never sees a part of it.
 */
interface Choice<State> extends Outcome<State> {
  readonly oneOf: readonly Alternative<State>[];
}

/** Joins the labels of nested choices, as in `slow+charged`. */
export const LABEL_SEPARATOR = "+";

const CALL = "oneOf({ charged: become(...), declined: become(...) })";

// `Result` is inferred from the rule, so an error points at the field. Outside a table of rules, it
// is the union of the entries.
/**
 * Lets a rule choose among labelled outcomes, all of which the checker tries. An entry that is null
 * is not offered. If all are null, the rule is not enabled.
 *
 * @example
 * ```ts
 * import { become, oneOf, Schema as S, vocabulary } from "strategos/model";
 *
 * const { rules } = vocabulary({
 *   roles: { bank: { state: S.Struct({ isPaid: S.Boolean }), receives: { Charge: {} } } },
 * });
 * const bank = rules.bank({
 *   Charge: (node) => oneOf({ charged: become({ isPaid: true }), declined: become(node) }),
 * });
 * ```
 * @category Rules
 */
export function oneOf<
  Table extends Readonly<Record<string, Result | null>>,
  Result = NonNullable<Table[keyof Table]>,
>(outcomes: Table): Result | null;
export function oneOf(
  outcomes: Readonly<Record<string, Outcome<object> | null>>,
  ...extra: readonly unknown[]
): unknown {
  if (!isRecord(outcomes) || isResult(outcomes) || extra.length > 0)
    refuse("outcomes by their labels", CALL);

  const alternatives = Object.entries(outcomes).flatMap(([label, result]) => {
    if (label === "" || label.includes(LABEL_SEPARATOR))
      refuse(`a label that is not empty and has no "${LABEL_SEPARATOR}"`, CALL);
    if (result !== null && !isResult(result)) refuse(`become(...) or null for ${label}`, CALL);
    return labelled(label, result);
  });
  return alternatives.length === 0 ? null : choiceOf(alternatives);
}

/** Whether a rule's result was made by `oneOf`, perhaps in another copy of this module. */
export const isChoice = <State>(
  result: { readonly state: State } | null,
): result is Choice<State> =>
  typeof result === "object" && result !== null && "oneOf" in result && !hasOwnFields(result);

const hasOwnFields = (result: object): boolean =>
  Object.hasOwn(result, "state") || Object.hasOwn(result, "sends");

const isResult = (value: unknown): boolean =>
  typeof value === "object" && value !== null && "state" in value && "sends" in value;

/** Lists the outcomes of a rule's result: none for null, and one without a label for `become`. */
export const alternativesOf = <State>(
  result: Outcome<State> | null,
): readonly Alternative<State>[] => {
  if (result === null) return [];
  return isChoice(result) ? result.oneOf : [{ label: undefined, outcome: result }];
};

/**
 * Replaces each outcome of a rule's result, and keeps the labels. If `next` itself returns a
 * choice, the labels of both are joined.
 */
export const mapOutcomes = <State>(
  result: Outcome<State> | null,
  next: (outcome: Outcome<State>) => Outcome<State>,
): Outcome<State> | null => {
  if (!isChoice(result)) return result === null ? null : next(result);
  return choiceOf(result.oneOf.flatMap(({ label, outcome }) => labelled(label, next(outcome))));
};

const labelled = <State>(outer: string | undefined, result: Outcome<State> | null) =>
  alternativesOf(result).map(({ label, outcome }) => ({
    label: label === undefined ? outer : `${outer}${LABEL_SEPARATOR}${label}`,
    outcome,
  }));

const refuseToRead = (): never =>
  refuse("one outcome, but oneOf has several", `${CALL} as the result of the rule itself`);

const CHOICE = Object.defineProperties(
  {},
  { state: { get: refuseToRead }, sends: { get: refuseToRead } },
) as Outcome<never>;

/** Builds a choice from its labelled outcomes, of which there must be at least one. */
export const choiceOf = <State>(alternatives: readonly Alternative<State>[]): Outcome<State> => {
  const choice: Outcome<State> = Object.create(CHOICE);
  return Object.assign(choice, { oneOf: alternatives });
};
