/**
 * A queue that leaves the order of concurrent enqueues open until a dequeue shows it, so that the
 * search need not try each order. Its state is the set of enqueues whose elements are inside. An
 * element may leave unless the enqueue of another one had ended before its own began.
 */
import type { SharedObject } from "../../../models/language/objects.ts";
import type { Operation } from "./history.ts";

/**
 * States are the ranks of enqueues by their ends, ascending, in a text: it is its own key.
 * @param operations in real time; each dequeue has an answer.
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
      // Of equal elements the one whose enqueue ended first leaves: it holds up the most others.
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

/** A rank takes two characters of 16 bits. */
const WIDTH = 2;

const rankAt = (state: string, at: number): number =>
  (state.charCodeAt(at) << 16) | state.charCodeAt(at + 1);

const withRank = (state: string, rank: number): string => {
  let at = state.length;
  while (at > 0 && rankAt(state, at - WIDTH) > rank) at -= WIDTH;
  return state.slice(0, at) + String.fromCharCode(rank >>> 16, rank & 0xffff) + state.slice(at);
};
