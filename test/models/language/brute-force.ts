/** What linearizability means, tried on a whole history in all orders of its calls. */
import type { SharedObject } from "../../../models/language/protocol.ts";

/** A call of a client, with its answer once there is one. Times are places in the history. */
export interface Operation<Call, Answer> {
  readonly call: Call;
  readonly begin: number;
  readonly end: number;
  readonly answer?: Answer;
}

/** Whether some order of the operations explains their answers. Open ones may be left out. */
export const isExplained = <State, Call, Answer>(
  object: SharedObject<State, Call, Answer>,
  operations: readonly Operation<Call, Answer>[],
  state = object.initial,
): boolean =>
  operations.every(({ end }) => end === Infinity) ||
  operations.some((first) => {
    if (operations.some(({ end }) => end < first.begin)) return false;
    const effect = object.apply(state, first.call);
    if (effect === null) return false;
    if (first.end < Infinity && effect.answer !== first.answer) return false;
    const others = operations.filter((one) => one !== first);
    return isExplained(object, others, effect.state);
  });
