/**
 * Keeps a smaller scenario true to the model's quorums. Six nodes with a quorum of five would be
 * cheaper with a quorum of one, but that is another protocol, and its verdict says nothing.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import { isSatisfied, parseComparisons } from "../../../base/arithmetic.ts";
import { orNull } from "../../../base/values.ts";
import type { Instance } from "../../../model/instance.ts";
import { sizeNamesOf, sizeParametersOf, sizeReaderOf } from "../../../model/instance/thresholds.ts";

/** Also matches the number of tolerated faults, from which rules compute quorums such as 2f + 1. */
const QUORUM_NAME = /quorum|threshold|majority|tolera|^[fqt]$/i;

/** Rules are opaque, so a quorum is recognised by its name, or as one of the `thresholds`. */
const isQuorum = (model: Model, parameter: string): boolean =>
  (QUORUM_NAME.test(parameter) && !Object.values(sizeParametersOf(model)).includes(parameter)) ||
  Object.hasOwn(model.thresholds ?? {}, parameter);

/** Whether the size meets the model's `resilience`, and its `predicts` expects no violation. */
const isResilient = ({ model, parameters }: Instance): boolean => {
  if (orNull(() => model.predicts?.(parameters)) === "violated") return false;

  const { resilience } = model;
  const readSize = sizeReaderOf(model);
  // A condition may distinguish the f actual faults from the t tolerated ones.
  const names = new Map([["f", "t"], ...sizeNamesOf(model)]);
  const comparisons =
    resilience === undefined ? null : orNull(() => parseComparisons(resilience, names));
  return (comparisons ?? []).every((comparison) =>
    isSatisfied(comparison, (variable) => readSize(parameters, variable)),
  );
};

/**
 * Whether `smaller` can stand in for `original` without breaking its quorums. It must have no
 * larger share of faulty nodes, and be resilient if `original` is. A quorum that the user gave as a
 * number fits only one number of nodes, so both numbers must then stay.
 * @param given the names of the parameters that are not left to their defaults.
 */
export const keepsQuorums = (
  original: Instance,
  smaller: Instance,
  given: readonly string[],
): boolean => {
  const { model } = original;
  const readSize = sizeReaderOf(model);
  const faultyShareOf = ({ parameters }: Instance): number =>
    readSize(parameters, "t") / readSize(parameters, "n");
  if (faultyShareOf(smaller) > faultyShareOf(original)) return false;
  if (isResilient(original) && !isResilient(smaller)) return false;

  return given
    .filter((name) => typeof original.parameters[name] === "number" && isQuorum(model, name))
    .every(
      (name) =>
        smaller.parameters[name] === original.parameters[name] &&
        smaller.nodes.length === original.nodes.length,
    );
};
