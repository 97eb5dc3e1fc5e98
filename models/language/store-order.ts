/**
 * Keeps the late effects of an `ordered` store in order. The network orders a client's requests, but
 * an operation that outlives its `Failed` has left the network's queue.
 *
 * Such an operation need never take effect, so later requests cannot wait for it. Instead it has no
 * effect once a later request of its client has been served.
 */
import { put, remove } from "./collections.ts";
import type { NodeId } from "./protocol-values.ts";
import type { Request, Server, ServingRule } from "./store-replies.ts";
import type { LateEffect, StoreState } from "./store-state.ts";

/** A request, or the late effect of one, which has both further fields. */
interface OrderedRequest extends Request {
  readonly late?: NodeId;
  readonly serial?: number;
}

const withEffects = (
  { "~late": before = new Map(), ...rest }: StoreState,
  client: NodeId,
  effects: readonly LateEffect[],
): StoreState => {
  const late = effects.length === 0 ? remove(before, client) : put(before, client, effects);
  return late.size === 0 ? rest : { ...rest, "~late": late };
};

const overtaken = (effects: readonly LateEffect[]): readonly LateEffect[] =>
  effects.map(({ serial }) => ({ serial, isOvertaken: true }));

/** Numbers are reused, so that a client which retries forever has finitely many states. */
const freeSerial = (effects: readonly LateEffect[], serial = 1): number =>
  effects.some((effect) => effect.serial === serial) ? freeSerial(effects, serial + 1) : serial;

/** Makes a rule of an `ordered` store respect the order. Other stores keep their rule. */
export const inOrder = <R extends OrderedRequest>(
  { ordered = false }: Server,
  rule: ServingRule<R>,
): ServingRule<R> => {
  if (!ordered) return rule;
  return (state, request, context, fault, restarts) => {
    const { from, late, serial } = request;
    const client = late ?? from;
    const effects = state["~late"]?.get(client) ?? [];
    const serve = (left: readonly LateEffect[], served = request) =>
      rule(withEffects(state, client, left), served, context, fault, restarts);

    if (late !== undefined) {
      const at = effects.findIndex((effect) => effect.serial === serial);
      if (at >= 0 && !effects[at]!.isOvertaken)
        return serve([...overtaken(effects.slice(0, at)), ...effects.slice(at + 1)]);
      const others = effects.filter((effect) => effect.serial !== serial);
      return { state: withEffects(state, client, others), sends: [] };
    }

    if (fault?.lostReply === "never") return serve(effects);
    if (fault?.lostReply !== "later") return serve(overtaken(effects));
    const added = { serial: freeSerial(effects), isOvertaken: false };
    return serve([...effects, added], { ...request, serial: added.serial });
  };
};
