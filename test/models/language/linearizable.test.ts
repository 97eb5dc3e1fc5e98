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
import { sized } from "../../support/tiers.ts";
import { isLinearizable, type Operation } from "./brute-force.ts";

const clients = ["client1", "client2", "client3"].map((name) => S.decodeSync(NodeId)(name));

/** A client's next event: it invokes a call, or receives the response to its pending call. */
interface Move<Call, Answer> {
  readonly client: number;
  readonly call: Call;
  /** Whether the call takes effect at its invocation, rather than at its response. */
  readonly isEarly: boolean;
  /** Whether the client abandons its pending call and invokes a new one. */
  readonly isImpatient: boolean;
  /** An arbitrary response that replaces the object's real one. */
  readonly lie: { readonly answer: Answer } | null;
}

/** Runs client events; after each, records the verdicts of `linearizable` and of brute force. */
const play = <State, Call, Answer>(
  object: SharedObject<State, Call, Answer>,
  { initial, called, answered }: Linearizable<State, Call, Answer>,
  moves: readonly Move<Call, Answer>[],
): { readonly actual: boolean[]; readonly expected: boolean[] } => {
  let { initial: state } = object;
  let history = initial;
  const operations: Operation<Call, Answer>[] = [];
  const open = new Map<number, { readonly at: number; effect: { answer: Answer } | null }>();
  const take = (call: Call): { answer: Answer } | null => {
    const effect = object.apply(state, call);
    if (effect !== null) ({ state } = effect);
    return effect;
  };
  const [actual, expected]: [boolean[], boolean[]] = [[], []];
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
    actual.push(history.unexplained === null);
    expected.push(isLinearizable(object, operations));
  });
  return { actual, expected };
};

const value = fc.integer({ min: 0, max: 2 });

/** Asserts that `linearizable` agrees with brute force on every prefix of random histories. */
const expectAgreesWithBruteForce = <State, Call, Answer>(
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
      const { actual, expected } = play(object, history, moves);
      expect(actual).toEqual(expected);
      ends[actual.at(-1) === true ? "explained" : "unexplained"]++;
    }),
    { numRuns: sized(300, 5_000) },
  );
  expect(Math.min(ends.explained, ends.unexplained)).toBeGreaterThan(10);
};

describe("the linearizability property", () => {
  it("agrees with a brute-force linearizability check on register histories", () => {
    const object = register<number>(0);
    const call = fc.oneof(
      fc.constant({ do: "read" } as const),
      fc.record({ do: fc.constant("write" as const), value }),
      fc.record({ do: fc.constant("compare-and-set" as const), from: value, to: value }),
    );
    const answer = fc.oneof(value, fc.boolean(), fc.constant(null));
    expectAgreesWithBruteForce(object, linearizable(object, registerOf(S.Int)), [call, answer]);
  });

  it("agrees with a brute-force linearizability check on queue histories", () => {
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
    expectAgreesWithBruteForce(object, linearizable(object, schemas), [call, fc.option(value)]);
  });

  it("agrees with a brute-force linearizability check on histories of a blocking lock", () => {
    const schemas = {
      state: S.Boolean,
      call: S.Struct({ do: S.Literal("acquire", "release") }),
      answer: S.Null,
    };
    const call = fc.record({ do: fc.constantFrom("acquire" as const, "release" as const) });
    expectAgreesWithBruteForce(lock, linearizable(lock, schemas), [call, fc.constant(null)]);
  });
});
