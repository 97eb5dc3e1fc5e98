/** The `lossy` reduction leaves lost messages in flight, where `inboxEmpty` can still see them. */
import { firstDifference } from "../../model/difference.ts";
import { propertyScope, type CheckedProperty } from "../../model/properties/checked-property.ts";
import { observe } from "../../model/properties/evaluate.ts";
import type { Interpreter } from "../interpreter/interpreter.ts";
import type { World } from "../interpreter/world.ts";

/**
 * Whether a property sees a message that may have to be lost for a run to stay in this state, or to
 * return to it forever. A violation by such a run may be spurious.
 */
export const seesLostMessages = (
  interpreter: Interpreter,
  world: World,
  property: CheckedProperty,
): boolean => {
  if (!interpreter.envelopes.isLossy) return false;
  const countsStuttering = propertyScope(property) === "deadlock";
  const canReceive = (node: number): boolean =>
    interpreter.enabled
      .all(world)
      .some(
        (action) =>
          action.kind === "deliver" &&
          action.node === node &&
          action.leaving === undefined &&
          (countsStuttering || interpreter.transition(world, action).changesState),
      );
  const now = interpreter.snapshot(world);
  const isInboxEmpty = (node: number): boolean => now.isInboxEmpty(node) || canReceive(node);
  const afterLoss = observe({ ...now, isInboxEmpty }, property);
  return firstDifference(observe(now, property), afterLoss) !== null;
};
