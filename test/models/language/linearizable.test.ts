import { Schema as S } from "@effect/schema";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  linearizable,
  type Linearizable,
  lock,
  NodeId,
  queue,
  register,
  registerOf,
  type SharedObject,
} from "../../../models/language/protocol.ts";
import { sized } from "../../support/night.ts";
import { isExplained, type Operation } from "./brute-force.ts";

const clients = ["client1", "client2", "client3"].map((name) => S.decodeSync(NodeId)(name));

/** What a client does next: it calls, or reads the answer to its open call. */
interface Move<Call, Answer> {
  readonly client: number;
  readonly call: Call;
  /** Whether the call takes effect at once, and not when it is answered. */
  readonly isEarly: boolean;
  /** Whether the client gives up its open call, and calls again. */
  readonly isImpatient: boolean;
  /** An answer that the object has not given. */
  readonly lie: { readonly answer: Answer } | null;
}

/** Plays a run of the object, and tells the history and the operations of it. */
const play = <State, Call, Answer>(
  object: SharedObject<State, Call, Answer>,
  { initial, called, answered }: Linearizable<State, Call, Answer>,
  moves: readonly Move<Call, Answer>[],
): { readonly found: boolean[]; readonly meant: boolean[] } => {
  let { initial: state } = object;
  let history = initial;
  const operations: Operation<Call, Answer>[] = [];
  const open = new Map<number, { readonly at: number; effect: { answer: Answer } | null }>();
  const take = (call: Call): { answer: Answer } | null => {
    const effect = object.apply(state, call);
    if (effect !== null) ({ state } = effect);
    return effect;
  };
  const [found, meant]: [boolean[], boolean[]] = [[], []];
  moves.forEach(({ client, call, isEarly, isImpatient, lie }, time) => {
    const own = open.get(client);
    if (own === undefined || isImpatient) {
      const at = operations.push({ call, begin: time, end: Infinity }) - 1;
      open.set(client, { at, effect: isEarly ? take(call) : null });
      history = called(history, clients[client]!, call);
    } else {
      const effect = lie ?? own.effect ?? take(operations[own.at]!.call);
      if (effect === null) return;
      open.delete(client);
      operations[own.at] = { ...operations[own.at]!, end: time, answer: effect.answer };
      history = answered(history, clients[client]!, effect.answer);
    }
    found.push(history.unexplained === null);
    meant.push(isExplained(object, operations));
  });
  return { found, meant };
};

const value = fc.integer({ min: 0, max: 2 });

/** Compares random histories with the search through all orders, after each move. */
const expectSame = <State, Call, Answer>(
  object: SharedObject<State, Call, Answer>,
  history: Linearizable<State, Call, Answer>,
  [call, answer]: readonly [fc.Arbitrary<Call>, fc.Arbitrary<Answer>],
): void => {
  const move = fc.record({
    client: fc.integer({ min: 0, max: 2 }),
    call,
    isEarly: fc.boolean(),
    isImpatient: fc.integer({ min: 0, max: 9 }).map((patience) => patience === 0),
    lie: fc.oneof(
      { weight: 6, arbitrary: fc.constant(null) },
      { weight: 1, arbitrary: fc.record({ answer }) },
    ),
  });
  const ends = { explained: 0, unexplained: 0 };
  fc.assert(
    fc.property(fc.array(move, { minLength: 5, maxLength: sized(9, 12) }), (moves) => {
      const { found, meant } = play(object, history, moves);
      expect(found).toEqual(meant);
      ends[found.at(-1) === true ? "explained" : "unexplained"]++;
    }),
    { numRuns: sized(300, 5_000) },
  );
  expect(Math.min(ends.explained, ends.unexplained)).toBeGreaterThan(10);
};

describe("the history of calls", () => {
  it("says of a register what a search through all orders says", () => {
    const object = register<number>(0);
    const call = fc.oneof(
      fc.constant({ do: "read" } as const),
      fc.record({ do: fc.constant("write" as const), value }),
      fc.record({ do: fc.constant("compare-and-set" as const), from: value, to: value }),
    );
    const answer = fc.oneof(value, fc.boolean(), fc.constant(null));
    expectSame(object, linearizable(object, registerOf(S.Int)), [call, answer]);
  });

  it("says the same of a queue", () => {
    const object = queue<number>();
    const schemas = {
      state: S.Array(S.Int),
      call: S.Union(
        S.Struct({ do: S.Literal("enqueue"), value: S.Int }),
        S.Struct({ do: S.Literal("dequeue") }),
      ),
      answer: S.NullOr(S.Int),
    };
    const call = fc.oneof(
      fc.constant({ do: "dequeue" } as const),
      fc.record({ do: fc.constant("enqueue" as const), value }),
    );
    expectSame(object, linearizable(object, schemas), [call, fc.option(value)]);
  });

  it("says the same of a lock, whose calls may have to wait", () => {
    const schemas = {
      state: S.Boolean,
      call: S.Struct({ do: S.Literal("acquire", "release") }),
      answer: S.Null,
    };
    const call = fc.record({ do: fc.constantFrom("acquire" as const, "release" as const) });
    expectSame(lock, linearizable(lock, schemas), [call, fc.constant(null)]);
  });
});
