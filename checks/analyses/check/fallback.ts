/**
 * Describes why an attempt at a check has rejected a reduction, and records such fallbacks in the
 * result of the attempt that succeeds.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { InvalidModel, OutsideSchema, unlessThrows } from "../../base/errors.ts";
import { listed } from "../../base/text.ts";
import { distinctStarts } from "../../engine/states/start-table.ts";
import { type Tables, tablesOf } from "../../engine/states/tables.ts";
import type { Instance } from "../../model/instance.ts";
import { KINDS, type PropertyKind } from "../../model/kinds.ts";
import {
  type CheckedProperty,
  isViolation,
  isWitness,
} from "../../model/properties/checked-property.ts";
import { NotReducible } from "../../model/reductions.ts";
import { assume } from "../../results/assumptions.ts";
import type { Fallback } from "../../results/report.ts";
import { RelayedVote } from "../../semantics/network/votes.ts";
import { assuming, isAboutAllRuns } from "./caveats.ts";
import type { CheckQuestion } from "./options.ts";
import type { InstanceResult } from "./result.ts";

/** A reduction that does not apply, could change the verdict, or costs more than it saves. */
export interface RejectedReduction {
  readonly kind: "rejected";
  /** A reduction of the scenario, `reduce` for partial-order reduction, or `versions`. */
  readonly reduction: NotReducible["reduction"];
  readonly reason: string;
  /** The properties that the search with the reduction had violated or met. */
  readonly reached: readonly CheckedProperty[];
  /**
   * The error to report if the check finds no safety violation after switching this reduction off.
   * It is set if a rule works only under `countsVotes`, because it expects a whole quorum in one
   * step and does not store single votes. Without the reduction that rule never gets its quorum, so
   * a pass would prove nothing.
   */
  readonly errorUnlessUnsafe?: InvalidModel;
  /** The memos of the abandoned search, if the search without the reduction may start from them. */
  readonly reusableTables?: Tables;
}

export const rejectReduction = (
  reduction: RejectedReduction["reduction"],
  reason: string,
): RejectedReduction => ({ kind: "rejected", reduction, reason, reached: [] });

/**
 * Returns the reduction to blame for an exception from the engine.
 * @throws the exception itself if no reduction can have caused it.
 */
export const blameReduction = (
  error: unknown,
  { instance, options }: CheckQuestion,
): RejectedReduction => {
  if (error instanceof NotReducible) return rejectReduction(error.reduction, error.message);
  if (error instanceof RelayedVote)
    return rejectReduction("countsVotes", `${error.rule}: ${error.message}`);

  const isModelError = error instanceof InvalidModel || error instanceof OutsideSchema;
  // The search with real versions meets a real error too, and reports it with their numbers.
  if (isModelError && options.versions === "normalised")
    return rejectReduction("versions", `with normalised versions, ${error.message}`);
  if (isModelError && instance.scenario.symmetric === true && !hasSymmetricStart(instance))
    return rejectReduction("symmetric", `in a state with permuted nodes: ${error.message}`);

  throw error;
};

/**
 * Whether the set of initial states is closed under node permutations. If not, symmetry reduction
 * runs the model on unreachable states, where even a correct model may throw.
 */
export const hasSymmetricStart = (instance: Instance): boolean => {
  const tables = tablesOf(instance, false, true);
  const { symmetry } = tables;
  const starts = Array.from(distinctStarts(tables), ({ columns }) => columns);
  const keys = new Set(starts.map((columns) => columns.join()));
  const isClosed = (columns: readonly number[]): boolean =>
    symmetry!.generators.every(({ permutation }) =>
      keys.has(symmetry!.image(columns, permutation).join()),
    );
  return unlessThrows(OutsideSchema, () => starts.every(isClosed)) ?? false;
};

/**
 * Lists in a result the reductions that earlier attempts have rejected, in the order of rejection.
 * @throws InvalidModel if the model needs one of them, and no safety property is violated.
 */
export const recordFallbacks = (
  result: InstanceResult,
  model: Model,
  rejected: readonly RejectedReduction[],
): InstanceResult => {
  let recorded = result;
  for (const rejection of rejected.toReversed()) {
    const { reduction, reason, errorUnlessUnsafe } = rejection;
    if (errorUnlessUnsafe !== undefined && !violatesSafety(result)) throw errorUnlessUnsafe;

    recorded = qualifyPasses(recorded, model, rejection);
    recorded = withEarlierFallback(recorded, { reduction, property: null, reason });
  }
  return recorded;
};

/**
 * Prepends an entry to a result's `fallbacks`, the list that tells users why earlier searches were
 * abandoned.
 */
export const withEarlierFallback = (
  result: InstanceResult,
  fallback: Fallback,
): InstanceResult => ({
  ...result,
  fallbacks: [fallback, ...(result.fallbacks ?? [])],
});

const violatesSafety = ({ properties }: InstanceResult): boolean =>
  properties.some(
    ({ kind, status }) =>
      status === "violated" && ["state", "step"].includes(KINDS[kind as PropertyKind].scope),
  );

/**
 * Switching off `countsVotes` or `lossy` can remove runs from a model, and so hide a violation. For
 * each of these reductions, this is the kind of assumption that the verdict may then get.
 */
const ASSUMED_WITHOUT: Partial<
  Readonly<Record<RejectedReduction["reduction"], "single-votes" | "lost-not-in-flight">>
> = {
  countsVotes: "single-votes",
  lossy: "lost-not-in-flight",
};

/**
 * Adds "assuming that ..." to a result in which a property may hold, or a witness may be missed,
 * only because `reduction` was switched off. That is suspected in two cases:
 * - the earlier search, with the reduction, violated the property or met the witness;
 * - the reduction is `countsVotes`, which delivers a whole quorum at once, and a rule rejects every
 *   vote now that votes arrive singly.
 */
const qualifyPasses = (
  result: InstanceResult,
  model: Model,
  { reduction, reached }: RejectedReduction,
): InstanceResult => {
  const holding = result.properties.filter(isAboutAllRuns).map(({ name }) => name);
  const assumption = ASSUMED_WITHOUT[reduction];
  if (assumption === undefined || holding.length === 0) return result;

  const changed = reached.filter(({ name }) => holding.includes(name));
  const cleared = changed.filter(isViolation).map(({ name }) => name);
  const missed = changed.filter(isWitness).map(({ name }) => name);
  const declining = reduction === "countsVotes" ? decliningRules(model, result) : [];
  const reasons = [
    ...(cleared.length > 0 ? [`${reduction} violates ${listed(cleared)}`] : []),
    ...(missed.length > 0 ? [`${reduction} meets ${listed(missed)}`] : []),
    ...(declining.length > 0 ? [`none is accepted by ${listed(declining)}`] : []),
  ];
  return reasons.length === 0 ? result : assuming(result, assume(assumption, reasons.join("; ")));
};

/**
 * Returns the names of the rules that were offered votes, but rejected every vote. Such a rule may
 * work only if a whole quorum arrives in one step, as under the `countsVotes` reduction. Switching
 * that reduction off then disables the rule, which may hide a violation. The earlier search with
 * the reduction does not rule that out, since it may have been abandoned early.
 */
const decliningRules = ({ votes = {} }: Model, { rules }: InstanceResult): readonly string[] => {
  const names = new Set(
    Object.entries(votes).flatMap(([role, tags]) =>
      Object.keys(tags).map((tag) => `${role}.${tag}`),
    ),
  );
  return rules
    .filter(({ rule, fired, declined }) => names.has(rule) && !fired && declined > 0)
    .map(({ rule }) => rule);
};
