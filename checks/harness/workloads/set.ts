/** The workload of a grow-only set: clients add distinct integers, and read the whole set. */
import type { Workload } from "../run/workload.ts";

export interface SetOptions {
  /** With `eventual`, only the final reads must have every acknowledged add. Default: linearizable. */
  readonly guarantee?: "linearizable" | "eventual";
}

export type SetCall = { readonly do: "read" } | { readonly do: "add"; readonly value: number };

/**
 * Up to this size of the set, half of the calls are reads. Then they become rarer, since otherwise
 * the history would grow with the square of the number of calls.
 */
const SMALL = 3000;

export const set = ({ guarantee = "linearizable" }: SetOptions = {}): Workload<SetCall> => ({
  name: "set",
  check: { object: "set", guarantee },
  isEventual: guarantee === "eventual",
  start: (random) => {
    let size = 0;
    return {
      next: () =>
        random.next() < Math.min(1, SMALL / size) ** 2 / 2
          ? { do: "read" }
          : { do: "add", value: ++size },
      finalReads: () => [[{ do: "read" }]],
    };
  },
});
