/**
 * Keeps a smaller scenario true to the model's quorums. Six nodes with a quorum of five would be
 * cheaper with a quorum of one, but that is another protocol, and its verdict says nothing.
 */
import type { Model } from "../../../../models/language/protocol.ts";
import type { Instance } from "../../../model/instance.ts";
import { sizeReaderOf } from "../../../model/instance/thresholds.ts";

const QUORUM_NAME = /quorum|threshold|majority/i;

/** Rules are opaque, so a quorum is recognised by its name, or as one of the `thresholds`. */
const isQuorum = (model: Model, parameter: string): boolean =>
  QUORUM_NAME.test(parameter) || Object.hasOwn(model.thresholds ?? {}, parameter);

/**
 * Whether `smaller` has no larger share of faulty nodes than `original`, and keeps each quorum that
 * was given as a number. Such a quorum fits only one number of nodes, which must stay as well.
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

  return given
    .filter((name) => typeof original.parameters[name] === "number" && isQuorum(model, name))
    .every(
      (name) =>
        smaller.parameters[name] === original.parameters[name] &&
        smaller.nodes.length === original.nodes.length,
    );
};
