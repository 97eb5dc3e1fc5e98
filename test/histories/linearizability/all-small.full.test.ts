/** Exhaustive test over all short histories: every interleaving of a few calls and responses. */
import { describe, expect, it } from "vitest";
import { type Call, type Operation } from "../../../checks/histories/linearizability/history.ts";
import { orderSearch, searchFor } from "../../../checks/histories/linearizability/dispatch.ts";
import type { Json } from "../../../checks/results/trace.ts";
import { runs } from "../../support/tiers.ts";
import { holdsByBruteForce, type Kind, KINDS, normalOf, ORDERS, specOf } from "./orders.ts";

const changes = (name: string, field: string, ...values: readonly Json[]) =>
  values.map((value) => [{ do: name, [field]: value }, [null]] as const);

const txn = (...value: Json[]) => [{ do: "txn", value }, [value]] as const;

const CALLS: Record<Kind, readonly (readonly [Call, answers: readonly Json[]])[]> = {
  register: [
    ...changes("write", "value", 1, 2),
    [{ do: "read" }, [0, 1, 2]],
    [{ do: "compare-and-set", from: 1, to: 2 }, [true, false]],
  ],
  store: [
    ...changes("put", "value", "a"),
    ...changes("append", "value", "a", "b"),
    [{ do: "get" }, ["", "a", "ab"]],
  ],
  queue: [...changes("enqueue", "value", 1, 2), [{ do: "dequeue" }, [null, 1, 2]]],
  lock: [
    [{ do: "acquire" }, [null]],
    [{ do: "release" }, [null]],
  ],
  mutex: [
    [{ do: "acquire" }, [null]],
    [{ do: "release" }, [null]],
  ],
  counter: [
    [{ do: "add", amount: 1 }, [null, 1]],
    [{ do: "add", amount: -1 }, [null]],
    [{ do: "read" }, [0, 1]],
  ],
  "multi-register": [
    txn(["w", "x", 1]),
    txn(["r", "x", 0], ["w", "y", 1]),
    txn(["r", "x", 1], ["r", "y", 0]),
  ],
  own: [
    [{ do: "write", value: 1 }, [1, 2]],
    [{ do: "read" }, [0, 1]],
    [{ do: "add" }, [null]],
  ],
};

const CLIENTS = 3;

/** Yields a history and all its extensions. By symmetry, clients first invoke in a fixed order. */
function* historiesFrom(
  all: readonly Operation[],
  object: Kind,
  most: number,
): Generator<readonly Operation[]> {
  yield all;
  const at = all.length + all.filter(({ end }) => end !== null).length;
  const clients = Math.min(CLIENTS, new Set(all.map(({ client }) => client)).size + 1);
  for (const client of Array.from({ length: clients }, (_, index) => `c${index}`)) {
    const open = all.findIndex(
      (operation) => operation.client === client && operation.end === null,
    );
    for (const [call, answers] of CALLS[object]) {
      const next = { client, key: "k", call, answer: undefined, start: at, end: null, line: at };
      if (open === -1 && all.length < most) yield* historiesFrom([...all, next], object, most);
      if (all[open]?.call !== call) continue;
      for (const answer of answers)
        yield* historiesFrom(all.with(open, { ...all[open], answer, end: at }), object, most);
    }
  }
}

describe.each(KINDS)("every small history of a %s", (object) => {
  it.each(ORDERS)("is %s if and only if brute force finds a valid order", (guarantee) => {
    const spec = specOf(object, guarantee);
    const verdicts = { true: 0, false: 0 };
    for (const all of historiesFrom([], object, runs({ usual: 3, nightly: 4 }))) {
      const expected = holdsByBruteForce(all, spec);
      verdicts[`${expected}`]++;
      for (const search of [searchFor, orderSearch])
        if (search(normalOf(all, spec).all, spec).advance(1e6) !== expected)
          expect.fail(`${search.name} does not say ${expected} of ${JSON.stringify(all)}`);
    }
    expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(50);
  });
});
