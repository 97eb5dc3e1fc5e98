/** Decides, without running a rule, when a check tries lemmas on symbolic graphs by itself. */
import type { Model } from "../../../../models/language/protocol.ts";
import { orNull } from "../../../base/values.ts";
import { instanceOf } from "../../../model/instance.ts";
import { propertiesOf } from "../../../model/properties/checked-property.ts";
import { estimateForgeries, hasTooManyForgeries } from "../../simulate/forgery-estimate.ts";
import { selectionOf } from "../identity.ts";
import { isDecidableByLemmas, suitsSymbolicGraphs } from "../lemmas/applicability.ts";
import { type InternalCheckOptions, needsGlobalStates } from "../options.ts";
import { pinnedResultOf } from "../pinned-result.ts";
import { PORTFOLIO_TUNING } from "./tuning.ts";

/** A search that lists this many forgeries for each state takes twice as long as one without. */
const FORGERIES_PER_STATE = 500;

/**
 * Returns the number of states that the search may store before lemmas get their turn. That is 0 if
 * the search would not get anywhere, and null if lemmas get no such turn.
 */
export const statesBeforeProof = (model: Model, options: InternalCheckOptions): number | null => {
  const { minStateLimit, statesBeforeProof: states } = {
    ...PORTFOLIO_TUNING,
    ...options.tuning?.portfolio,
  };
  const {
    maxStates = Infinity,
    counterexamples = 1,
    goOn,
    maxDepth,
    reduce,
    onSearched,
    fastest,
  } = options;
  if (model.traitors === undefined || states === null || maxStates < minStateLimit.shortTurn)
    return null;
  if (
    needsGlobalStates(options) ||
    goOn ||
    counterexamples > 1 ||
    (maxDepth ?? reduce ?? onSearched) !== undefined
  )
    return null;

  // The search reports a model or an option that is invalid.
  return orNull(() => {
    const instance = instanceOf(model, selectionOf(options));
    const properties = propertiesOf(instance, options.properties, options.parameters !== undefined);
    const deciding = properties.filter(({ decides }) => decides);
    if (!suitsSymbolicGraphs({ instance, properties }) || !deciding.some(isDecidableByLemmas))
      return null;
    if (!fastest && pinnedResultOf(model, instance.scenarioName, options) === "counts") return null;
    if (hasTooManyForgeries(instance)) return 0;

    // A race has lemmas anyway.
    const forgeries = instance.traitors === 0 ? 0 : estimateForgeries(instance);
    return !fastest && deciding.every(isDecidableByLemmas)
      ? Math.ceil(states / (1 + forgeries / FORGERIES_PER_STATE))
      : null;
  });
};
