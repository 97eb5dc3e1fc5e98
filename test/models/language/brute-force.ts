/** A brute-force linearizability oracle: tries every order of the calls of a whole history. */
import type { SharedObject } from "../../../models/language/protocol.ts";

/** A client call and its response, if any. `begin` and `end` are positions in the history. */
export interface Operation<Call, Answer> {
  readonly call: Call;
  readonly begin: number;
  readonly end: number;
  /** Absent if the call is pending or given up: it may then be left out. */
  readonly answer?: Answer;
}

/** Whether the operations have a linearization. One that is given up is in it by its end, or not. */
export const isLinearizable = <State, Call, Answer>(
  object: SharedObject<State, Call, Answer>,
  operations: readonly Operation<Call, Answer>[],
  state = object.initial,
): boolean =>
  operations.every(({ answer }) => answer === undefined) ||
  operations.some((first) => {
    if (operations.some(({ end, answer }) => answer !== undefined && end < first.begin))
      return false;
    const effect = object.apply(state, first.call);
    if (effect === null) return false;
    if (first.answer !== undefined && effect.answer !== first.answer) return false;
    const others = operations.filter(
      (operation) => operation !== first && operation.end >= first.begin,
    );
    return isLinearizable(object, others, effect.state);
  });
