/**
 * A queue specification that leaves concurrent enqueues unordered until a dequeue orders them, so
 * that the search need not try every permutation. Its state is the set of enqueues whose elements
 * are still queued. An element may be dequeued unless another's enqueue precedes its own.
 */
import type { SharedObject } from "../../../models/language/objects.ts";
import type { Operation } from "./history.ts";

/**
 * A state is a string of ascending enqueue ranks (by completion time), so it is its own map key.
 * @param operations ordered by real time; no dequeue may be pending.
 */
export const partlyOrderedQueue = (
  operations: readonly Operation[],
): SharedObject<string, Operation, unknown> => {
  const enqueues = operations
    .filter(({ call }) => call.do === "enqueue")
    .toSorted((one, other) => endOf(one) - endOf(other));
  const ranks = new Map(enqueues.map((enqueue, rank) => [enqueue, rank]));
  return {
    initial: "",
    apply: (state, operation) => {
      const { call, answer } = operation;
      if (call.do === "enqueue")
        return { state: withRank(state, ranks.get(operation)!), answer: null };
      if (state === "") return { state, answer: null };
      const firstEnd = endOf(enqueues[rankAt(state, 0)]!);
      // Among equal elements, dequeue the one whose enqueue completed first: FIFO order makes the
      // most other elements wait for it.
      for (let at = 0; at < state.length; at += WIDTH) {
        const { start, call: entered } = enqueues[rankAt(state, at)]!;
        if (start <= firstEnd && entered["value"] === answer)
          return { state: state.slice(0, at) + state.slice(at + WIDTH), answer };
      }
      return null;
    },
  };
};

const endOf = ({ end }: Operation): number => end ?? Number.MAX_VALUE;

/** Each 32-bit rank is stored as two UTF-16 code units. */
const WIDTH = 2;

const rankAt = (state: string, at: number): number =>
  (state.charCodeAt(at) << 16) | state.charCodeAt(at + 1);

const withRank = (state: string, rank: number): string => {
  let at = state.length;
  while (at > 0 && rankAt(state, at - WIDTH) > rank) at -= WIDTH;
  return state.slice(0, at) + String.fromCharCode(rank >>> 16, rank & 0xffff) + state.slice(at);
};
