/** A brute-force linearizability oracle: tries every order of the calls of a whole history. */
import type { SharedObject } from "../../../models/language/protocol.ts";

/** A client call and its response, if any. `begin` and `end` are positions in the history. */
export interface Operation<Call, Answer> {
  readonly call: Call;
  readonly begin: number;
  readonly end: number;
  readonly answer?: Answer;
}

/** Whether the operations have a linearization. Pending operations may be left out of it. */
export const isLinearizable = <State, Call, Answer>(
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
    return isLinearizable(object, others, effect.state);
  });
